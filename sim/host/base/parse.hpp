// Parses lines, numbers and digests.
#pragma once

#include <wordexp.h>

#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.hpp"

namespace snowflk::host {

/// Removes the first line from `rest`, and returns it without its line break.
inline std::string_view take_line(std::string_view& rest) {
  const auto end = rest.find('\n');
  const std::string_view line = rest.substr(0, end);
  rest = end == std::string_view::npos ? std::string_view{} : rest.substr(end + 1);
  return line;
}

/// Parses an unsigned integer. Rejects signs, spaces and trailing text.
inline std::optional<u64> parse_number(std::string_view text, int base = 10) {
  u64 number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// Parses exactly 16 hexadecimal digits.
inline std::optional<u64> parse_hex(std::string_view text) {
  return text.size() == 16 ? parse_number(text, 16) : std::nullopt;
}

/// Reads what sim::digest_text() writes.
inline std::optional<Digest> parse_digest(std::string_view text) {
  if (text.size() != 32) return std::nullopt;
  const auto high = parse_hex(text.substr(0, 16));
  const auto low = parse_hex(text.substr(16));
  if (!high || !low) return std::nullopt;
  return Digest{.high = *high, .low = *low};
}

/// Splits a user's command into words, without running it.
///
/// Expands quotes, variables and patterns as the shell does. Returns no words unless `command` is a
/// simple command, without operators, redirections or command substitutions.
inline std::vector<std::string> split_shell_words(const std::string& command) {
  wordexp_t expansion{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread changes the environment.
  if (::wordexp(command.c_str(), &expansion, WRDE_NOCMD) != 0) return {};
  std::vector<std::string> words(expansion.we_wordv, expansion.we_wordv + expansion.we_wordc);
  ::wordfree(&expansion);
  return words;
}

}  // namespace snowflk::host

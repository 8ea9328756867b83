// Reads hashes and digests as the command prints them.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

#include "core/base/hash.hpp"

namespace snowflk::tools {

/// Reads exactly 16 digits.
inline std::optional<u64> parse_hex(std::string_view text) {
  u64 word = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), word, 16);
  if (error != std::errc{} || end != text.data() + text.size() || text.size() != 16) return {};
  return word;
}

/// Reads what sim::trace_file::print() writes.
inline std::optional<Digest> parse_digest(std::string_view text) {
  if (text.size() != 32) return std::nullopt;
  const auto high = parse_hex(text.substr(0, 16));
  const auto low = parse_hex(text.substr(16));
  if (!high || !low) return std::nullopt;
  return Digest{.high = *high, .low = *low};
}

}  // namespace snowflk::tools

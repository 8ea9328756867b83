#include "sim/base/text/printable.hpp"

#include <algorithm>
#include <bit>

#include <fmt/format.h>

#include "sim/base/text/json_bytes.hpp"

namespace snowflk::sim {

std::string printable(std::string_view text, std::size_t bytes_max) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    if (at >= bytes_max) return out + "...";
    const auto byte = static_cast<unsigned char>(text[at]);
    const auto character =
        text.substr(at, static_cast<std::size_t>(std::max(std::countl_one(byte), 1)));
    const bool is_printable_character =
        byte < 0x80 ? byte >= 0x20 && byte != 0x7f : character >= "\xc2\xa0" && is_utf8(character);
    if (is_printable_character) {
      out += character;
    } else {
      out += byte == '\n' || byte == '\t' ? " " : fmt::format("\\x{:02x}", byte);
    }
    at += is_printable_character ? character.size() : 1;
  }
  return out;
}

std::vector<std::string> printable_lines(std::string_view text) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    if (end != 0) lines.push_back(printable(text.substr(0, end)));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string format_stderr_tail(std::string_view stderr_text) {
  constexpr std::size_t kLinesMax = 20;
  constexpr std::size_t kLineBytesMax = 300;
  const std::vector<std::string> lines = printable_lines(stderr_text);
  std::string text = lines.empty() ? "" : "its last lines on standard error:\n";
  for (std::size_t at = lines.size() - std::min(lines.size(), kLinesMax); at < lines.size(); ++at) {
    text += "  " + printable(lines[at], kLineBytesMax) + '\n';
  }
  return text;
}

std::string digest_text(const Digest& digest) {
  return fmt::format("{:016x}{:016x}", digest.high, digest.low);
}

}  // namespace snowflk::sim

#include "core/trace/text.hpp"

#include <algorithm>

namespace snowflk::trace {
namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";

void append_escaped_char(std::string& out, char ch, std::string_view byte_prefix) {
  switch (ch) {
    case '"': out += "\\\""; return;
    case '\\': out += "\\\\"; return;
    case '\n': out += "\\n"; return;
    case '\r': out += "\\r"; return;
    case '\t': out += "\\t"; return;
  }
  const auto byte = static_cast<u8>(ch);
  if (byte >= 0x20 && byte < 0x7f) {
    out += ch;
    return;
  }
  out += byte_prefix;
  out += kHexDigits[byte >> 4];
  out += kHexDigits[byte & 0xf];
}

}  // namespace

void append_hex(std::string& out, u64 word) {
  for (int shift = 60; shift >= 0; shift -= 4) out += kHexDigits[(word >> shift) & 0xf];
}

void append_escaped(std::string& out, Bytes bytes, std::string_view byte_prefix) {
  for (const char ch : as_text(bytes)) append_escaped_char(out, ch, byte_prefix);
}

void append_quoted(std::string& out, Bytes bytes, std::size_t max_printed_bytes) {
  const std::size_t printed_bytes = std::min(bytes.size(), max_printed_bytes);
  out += '"';
  append_escaped(out, bytes.first(printed_bytes), "\\x");
  out += '"';
  if (printed_bytes == bytes.size()) return;
  out += '+';
  append_number(out, bytes.size() - printed_bytes);
}

}  // namespace snowflk::trace

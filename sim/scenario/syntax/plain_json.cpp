#include "sim/scenario/syntax/plain_json.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include "sim/base/text/encoding.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Returns the length of the first UTF-8 character of `text`, or 0 if it is invalid.
std::size_t character_size(std::string_view text) {
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  const std::size_t size = byte(0) < 0x80                      ? 1
                           : byte(0) >= 0xc2 && byte(0) < 0xe0 ? 2
                           : (byte(0) & 0xf0) == 0xe0          ? 3
                           : byte(0) >= 0xf0 && byte(0) < 0xf5 ? 4
                                                               : 0;
  if (size == 0 || text.size() < size) return 0;
  for (std::size_t at = 1; at < size; ++at) {
    if ((byte(at) & 0xc0) != 0x80) return 0;
  }
  return size;
}

std::optional<ParseError> validate_encoding(std::string_view file) {
  if (!utf8_text_of(file)) return ParseError{.path = {}, .text = kUtf16Error};
  u32 line = 1;
  for (std::string_view rest = file; !rest.empty();) {
    const std::size_t size = character_size(rest);
    if (size == 0) {
      return ParseError{
          .line = line,
          .path = {},
          .text = fmt::format("the byte 0x{:02x} is not UTF-8: the file is in another "
                              "encoding, such as a Windows code page. Save it as UTF-8",
                              static_cast<unsigned char>(rest[0]))};
    }
    if (rest[0] == '\n') line += 1;
    rest.remove_prefix(size);
  }
  return std::nullopt;
}

/// The position of the quote that closes the string at `at`, or one beyond the text.
std::size_t closing_quote(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  return at;
}

/// The length of the comment that `text` starts with; 0: there is none; npos: it is unterminated.
std::size_t comment_size(std::string_view text) {
  if (text.starts_with("//")) return std::min(text.find('\n'), text.size());
  if (!text.starts_with("/*")) return 0;
  const std::size_t end = text.find("*/", 2);
  return end == std::string_view::npos ? end : end + 2;
}

}  // namespace

std::expected<std::string, ParseError> to_strict_json(std::string_view file) {
  if (auto failure = validate_encoding(file)) return std::unexpected(*std::move(failure));
  std::string text{file};
  char* comma = nullptr;  // the previous token, if it is a comma
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t comment = comment_size(std::string_view{text}.substr(at));
    if (comment == std::string_view::npos) break;  // The parser reports the unterminated comment.
    std::replace_if(&text[at], &text[at + comment], [](char c) { return c != '\n'; }, ' ');
    if (std::string_view{" \t\r\n"}.contains(text[at])) continue;
    if ((text[at] == '}' || text[at] == ']') && comma != nullptr) *comma = ' ';
    comma = text[at] == ',' ? &text[at] : nullptr;
    if (text[at] == '"') at = closing_quote(text, at);
  }
  return text;
}

}  // namespace snowflk::sim::scenario

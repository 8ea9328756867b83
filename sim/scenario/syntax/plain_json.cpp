#include "sim/scenario/syntax/plain_json.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include "sim/base/text/encoding.hpp"

namespace snowflk::sim::scenario {
namespace {

/// How many bytes the UTF-8 character at the front of `text` has; 0: it is none.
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

std::optional<ParseError> wrong_encoding(std::string_view file) {
  if (is_utf16(file)) return ParseError{.path = {}, .text = kUtf16Refusal};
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

class Cleaner {
 public:
  explicit Cleaner(std::string_view file) : text_(file) {}

  std::string run() {
    for (at_ = 0; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '"') {
        skip_string();
      } else if (text_.compare(at_, 2, "//") == 0) {
        blank_until(text_.find('\n', at_));
        continue;
      } else if (text_.compare(at_, 2, "/*") == 0) {
        const std::size_t end = text_.find("*/", at_ + 2);
        if (end == std::string::npos) break;  // The parser says what it expects instead.
        blank_until(end + 2);
        continue;
      } else if ((c == '}' || c == ']') && comma_ != std::string::npos) {
        text_[comma_] = ' ';
      }
      if (c == ',') {
        comma_ = at_;
      } else if (c != ' ' && c != '\t' && c != '\r' && c != '\n') {
        comma_ = std::string::npos;
      }
    }
    return std::move(text_);
  }

 private:
  void skip_string() {
    for (++at_; at_ < text_.size() && text_[at_] != '"'; ++at_) {
      if (text_[at_] == '\\') ++at_;
    }
  }
  /// Leaves the line ends, and `at_` at the last byte before `end`.
  void blank_until(std::size_t end) {
    end = std::min(end, text_.size());
    for (std::size_t at = at_; at < end; ++at) {
      if (text_[at] != '\n') text_[at] = ' ';
    }
    at_ = end - 1;
  }

  std::string text_;
  std::size_t at_ = 0;
  std::size_t comma_ = std::string::npos;  // with only blanks and comments since
};

}  // namespace

std::expected<std::string, ParseError> plain_json(std::string_view file) {
  if (auto wrong = wrong_encoding(file)) return std::unexpected(*std::move(wrong));
  return Cleaner{file}.run();
}

}  // namespace snowflk::sim::scenario

// Recognises how a user's text file is encoded.
#pragma once

#include <optional>
#include <string_view>

#include "core/base/byte_order_mark.hpp"

namespace snowflk::sim {

inline constexpr const char* kUtf16Error = "the file is in UTF-16: save it as UTF-8";

/// Returns `file` without its byte order mark, or nullopt if it is in UTF-16, with or without one.
constexpr std::optional<std::string_view> utf8_text_of(std::string_view file) {
  if (file.size() > 1 && (file[0] == '\0') != (file[1] == '\0')) return std::nullopt;
  return strip_byte_order_mark(file);
}

}  // namespace snowflk::sim

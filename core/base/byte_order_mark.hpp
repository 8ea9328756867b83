// Some editors, mostly on Windows, start a text file with a byte order mark.
#pragma once

#include <optional>
#include <string_view>

namespace snowflk {

/// Returns `text` without a leading UTF-8 byte order mark, or nullopt if it has that of UTF-16.
constexpr std::optional<std::string_view> strip_byte_order_mark(std::string_view text) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) return std::nullopt;
  return text.substr(text.starts_with("\xef\xbb\xbf") ? 3 : 0);
}

}  // namespace snowflk

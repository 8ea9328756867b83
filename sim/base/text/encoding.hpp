// Recognises how a user's text file is encoded.
#pragma once

#include <string_view>

namespace snowflk::sim {

inline constexpr std::string_view kUtf8Bom = "\xef\xbb\xbf";
inline constexpr const char* kUtf16Error = "the file is in UTF-16: save it as UTF-8";

constexpr bool is_utf16(std::string_view file) {
  const bool has_bom = file.starts_with("\xff\xfe") || file.starts_with("\xfe\xff");
  return has_bom || (file.size() > 1 && (file[0] == '\0') != (file[1] == '\0'));
}

}  // namespace snowflk::sim

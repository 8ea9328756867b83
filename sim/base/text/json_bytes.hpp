// Any bytes as JSON: a string if they are UTF-8, and else {"hex": "00ff"}.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace snowflk::sim {

bool is_utf8(std::string_view text);
void put_json(std::string_view text, std::string& out);
/// Nothing unless `hex` has two hexadecimal digits for each byte.
std::optional<std::string> bytes_from_hex(const std::string& hex);

}  // namespace snowflk::sim

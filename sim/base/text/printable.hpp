// Text of a user for one line of a terminal or a page.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace snowflk::sim {

/// Line breaks and tabs become spaces. Other control characters, and bytes that are no UTF-8, are
/// written as \x1b. A text of more than `bytes_max` is cut, and ends with "...".
std::string printable(std::string_view text, std::size_t bytes_max = std::string_view::npos);

/// The lines of `text` that are not empty, each made printable.
std::vector<std::string> printable_lines(std::string_view text);

/// The last of these lines, indented under a heading; empty if there is none.
std::string last_errors(std::string_view printed);

}  // namespace snowflk::sim

// Sanitizes user-supplied text for display in a terminal or an HTML report.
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

/// Formats the last lines of a program's stderr under a heading. Empty if there are none.
std::string last_errors(std::string_view printed);

}  // namespace snowflk::sim

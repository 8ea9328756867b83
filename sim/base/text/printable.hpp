// Sanitizes user-supplied text for display in a terminal or an HTML report.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.hpp"

namespace snowflk::sim {

/// Replaces newlines and tabs with spaces, and escapes other control characters and invalid UTF-8,
/// as in \x1b. Text longer than `bytes_max` is truncated and ends with "...".
std::string printable(std::string_view text, std::size_t bytes_max = std::string_view::npos);

/// The lines of `text` that are not empty, each made printable.
std::vector<std::string> printable_lines(std::string_view text);

/// Formats the last lines of a program's stderr under a heading. Empty if there are none.
std::string format_stderr_tail(std::string_view stderr_text);

/// The digest as 32 hexadecimal digits.
std::string digest_text(const Digest& digest);

}  // namespace snowflk::sim

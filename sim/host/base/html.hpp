// Builds HTML reports.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host {

/// Escapes `text` for an element or a quoted attribute: "a &lt; b".
std::string escape_html(std::string_view text);

// The HTML report template, which is built from tools/viewer and compiled into the program.

inline constexpr std::string_view kRunPlaceholder = "<!--run-->";

/// The template without a run.
std::string_view viewer_page();

/// Returns the template `page` with `run` embedded. `run` is the output of PageData::pack(), or a
/// scenario if `page` is the playground.
std::string embed_run_in_html(const std::string& run, std::string_view page = viewer_page());

/// Returns the HTML report `page` with the run of the report `other` added for comparison.
std::string with_second_run(std::string page, std::string_view other);

}  // namespace snowflk::host

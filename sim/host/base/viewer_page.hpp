// The HTML report template of tools/viewer, which the program contains.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host {

inline constexpr std::string_view kRunPlaceholder = "<!--run-->";

/// The template without a run.
std::string_view viewer_page();

/// The HTML report with `run`, the result of PageData::pack(). The playground takes a scenario
/// instead.
std::string embed_run_in_html(const std::string& run, std::string_view page = viewer_page());

/// Returns the HTML report `page` with the run of the report `other` added for comparison.
std::string with_second_run(std::string page, std::string_view other);

}  // namespace snowflk::host

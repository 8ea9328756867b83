// The page of tools/viewer, which the program contains.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::tools {

/// The page without a run. The comment <!--run--> marks where a run is inserted.
std::string_view viewer_page();

/// The page with `run`, the result of PageData::pack().
std::string page_with(const std::string& run);

/// `page` with a second run, which is taken from the page `other`.
std::string with_second_run(std::string page, std::string_view other);

}  // namespace snowflk::tools

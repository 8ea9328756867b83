// The page of tools/viewer, which the program contains.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::tools {

/// Without a run. The comment <!--run--> is where it belongs.
std::string_view viewer_page();

/// With the run whose columns PageData::pack() gave.
std::string page_with(const std::string& run);

/// `page` with the run that is in the page `other` as its second one.
std::string with_second_run(std::string page, std::string_view other);

}  // namespace snowflk::tools

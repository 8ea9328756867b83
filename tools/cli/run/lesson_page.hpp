// The page of a run that is part of a gallery.
#pragma once

#include <memory>
#include <string>

#include "tools/cli/run/run_files.hpp"

namespace snowflk::tools {

/// Like page_file(). `lesson` is a JSON object with the page's title and links.
std::unique_ptr<RunFile> lesson_page_file(const std::string& path, std::string lesson);

}  // namespace snowflk::tools

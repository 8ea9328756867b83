// Finds the files that hold the code of a --node command, without running it.
#pragma once

#include <filesystem>
#include <set>
#include <string_view>

namespace snowflk::host {

/// Returns the canonical paths of:
/// - the files that the shell command names, and its programs on PATH other than the system's;
/// - the source files nearby whose names those mention, transitively. That approximates the imports
///   of any language;
/// - all source files below its directories, if it starts a build tool such as cargo.
std::set<std::filesystem::path> files_of_command(std::string_view command);

}  // namespace snowflk::host

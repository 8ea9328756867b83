// Turns the help of a command into its man page, so that the two never differ.
#pragma once

#include <span>
#include <string>

namespace snowflk::host::cli {

/// "snowflk-sim-run" for "snowflk sim run".
std::string man_name(std::string command);

/// The page in roff. `help` is what --help prints. The page refers to the `related` commands.
std::string man_page(const std::string& command, const std::string& help,
                     std::span<const std::string> related);

}  // namespace snowflk::host::cli

// The whole command, for any program: `snowflk`, and those that replicate a user's type.
#pragma once

#include "tools/cli/base/command_line.hpp"

namespace snowflk::host::cli {

Subcommands all_commands();

}  // namespace snowflk::host::cli

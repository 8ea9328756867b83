// The subcommand table, shared by `snowflk` and by programs built around user code.
#pragma once

#include "tools/cli/base/command_line.hpp"

namespace snowflk::host::cli {

Subcommands all_commands();

}  // namespace snowflk::host::cli

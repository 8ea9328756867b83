// The whole command, for any program: `snowflk`, and those that replicate a user's type.
#pragma once

namespace snowflk::tools {

/// Runs the subcommand that the command line names. Returns the exit code.
int run_command(int argc, char** argv);

}  // namespace snowflk::tools

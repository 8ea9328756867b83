// The whole command, for any program: `snowflk`, and those that replicate a user's type.
#pragma once

#include <expected>
#include <span>
#include <string>

#include "tools/cli/base/commands.hpp"

namespace snowflk::tools {

/// Checks the words that follow the program's name, and returns what runs their command. If they
/// are wrong or ask for --help, it prints the answer and returns the exit code.
std::expected<Action, Exit> read_command_line(std::span<const std::string> words);

/// Runs the subcommand that the command line names. Returns the exit code.
int run_command(int argc, char** argv);

}  // namespace snowflk::tools

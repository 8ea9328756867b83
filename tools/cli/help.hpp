// The help of all commands: its layout, and `snowflk help`.
#pragma once

#include <span>
#include <string>

#include "tools/cli/base/commands.hpp"

namespace snowflk::tools {

/// Adds the command `help`, and gives every command what help_table.hpp says of it.
/// REQUIRES: `root` has all other commands.
void add_help(CLI::App& root, Action& action);

/// Prints the help of `command` on standard output. Returns `verdict`, unless printing fails.
Exit print_help(const CLI::App& command, Exit verdict);

/// The complaint about the first word that is no command where one is expected, about the first
/// unknown option, or about a missing subcommand. Empty if there is none of these.
std::string wrong_word(const CLI::App& root, std::span<const std::string> words);

}  // namespace snowflk::tools

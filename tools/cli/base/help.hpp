// Help formatting, and error messages for unknown commands and options.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

std::vector<const CLI::App*> subcommands_of(const CLI::App& command);
/// Returns the subcommand called `name`, or null.
const CLI::App* subcommand_named(const CLI::App& command, std::string_view name);
/// The command with all its parents, such as "snowflk sim campaign run".
std::string full_command_name(const CLI::App& command);

/// Adds the examples, exit codes and value names of help_table.hpp. Call once, before printing
/// help.
void add_help_details(const Target& target, CLI::App& root);

std::string help_text(const CLI::App& command);
/// Prints the help of `command` on standard output. Returns `verdict`, unless printing fails.
Exit print_help(const CLI::App& command, Exit verdict);

/// The error message for an unknown subcommand of `parent`. Suggests commands of that name one
/// level down, or else the closest name.
std::string unknown_command_message(const CLI::App& parent, std::string_view word);

/// The error message for the first unknown command or option, or for a missing subcommand. Empty if
/// there is none.
std::string diagnose_arguments(const CLI::App& root, std::span<const std::string> words);

}  // namespace snowflk::host::cli

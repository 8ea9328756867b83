// The help of all commands: its layout, and the complaints about wrong words.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

std::vector<const CLI::App*> subcommands_of(const CLI::App& command);
/// Null if `command` has none of that name.
const CLI::App* subcommand_named(const CLI::App& command, std::string_view name);
/// "snowflk sim campaign run"
std::string as_typed(const CLI::App& command);

/// Gives every command what help_table.hpp says of it. Call it once, before any help is printed.
void complete_help(const Target& target, CLI::App& root);

/// Breaks the lines of `text` at the width of the help.
std::string wrapped_help(const std::string& text);
std::string help_text(const CLI::App& command);
/// Prints the help of `command` on standard output. Returns `verdict`, unless printing fails.
Exit print_help(const CLI::App& command, Exit verdict);

/// The complaint about `word`, which is no subcommand of `parent`. It suggests the commands of that
/// name one level below, or else the nearest name.
std::string unknown_command(const CLI::App& parent, std::string_view word);

/// The complaint about the first word that is no command where one is expected, about the first
/// unknown option, or about a missing subcommand. Empty if there is none of these.
std::string wrong_word(const CLI::App& root, std::span<const std::string> words);

}  // namespace snowflk::host::cli

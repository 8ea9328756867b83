// Checks the command line, then runs the subcommand that it names.
#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/help_table.hpp"

namespace snowflk::host::cli {

struct Subcommand {
  std::string_view name;  // the name that `add` gives it
  AddCommand* add = nullptr;
  RequiredTarget required_target = RequiredTarget::built_in_raft;
  bool is_sim_subcommand = false;
  bool needs_all_commands = false;   // whether it reads the options of the other commands
  bool has_verdict_options = false;  // It takes --no-strict and --junit.
  AddOptions* add_options = nullptr;
};
/// The subcommands, in the order in which --help lists them.
using Subcommands = std::span<const Subcommand>;

constexpr Subcommand sim_command(std::string_view name, AddCommand* add,
                                 RequiredTarget required_target = RequiredTarget::any_raft) {
  return {.name = name, .add = add, .required_target = required_target, .is_sim_subcommand = true};
}

/// A `sim` subcommand that accepts --node.
constexpr Subcommand sim_command_with_node_options(std::string_view name, AddCommand* add) {
  Subcommand command = sim_command(name, add);
  command.add_options = add_node_options;
  return command;
}

constexpr Subcommand with_verdict_options(Subcommand command) {
  command.has_verdict_options = true;
  return command;
}

/// Parses the arguments after the program name, and returns the action to run. For invalid
/// arguments or --help, prints the error or the help and returns the exit code.
std::expected<Action, Exit> read_command_line(const Target& target, Subcommands commands,
                                              std::span<const std::string> words);

/// Runs the subcommand that the command line names. Returns the exit code.
int run_command(const Target& target, Subcommands commands, int argc, char** argv);

}  // namespace snowflk::host::cli

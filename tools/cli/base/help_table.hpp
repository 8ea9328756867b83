// The parts of each command's help besides its options: examples, exit codes, and placeholders for
// option values. A test fails for a command or an option that is missing here.
#pragma once

#include <string_view>
#include <vector>

#include "sim/host/base/target.hpp"

namespace snowflk::host::cli {

struct Example {
  std::string_view words;  // the arguments after the program name
  std::string_view effect;
  RequiredTarget required_target = RequiredTarget::any_raft;
};

struct ExitMeaning {
  Exit code;
  std::string_view meaning = {};  // empty: exit_code_description(code)
};

struct CommandHelp {
  std::string_view command;  // "sim run"; empty: the program itself
  std::vector<Example> examples;
  std::vector<ExitMeaning> codes;
};

/// Null if the table lacks the command.
const CommandHelp* help_of(std::string_view command);

/// Returns the placeholder for an option's value, such as "FILE" for "--page". Empty for a plain
/// number, and if the command sets its own placeholder.
std::string_view value_name(std::string_view command, std::string_view option);

}  // namespace snowflk::host::cli

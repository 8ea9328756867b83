// Runs an action with a user's program in place of snowflk's own nodes.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"

namespace snowflk::host {

struct ProgramOptions {
  std::string command;             // for /bin/sh
  std::string directory;           // the working directory; empty: inherited
  std::string timeout_text;        // the value of --node-timeout, or empty
  Duration timeout = seconds(10);  // for each line, in real time
  bool process_per_start = false;
  u32 node_count = 0;                                 // --node-count
  std::string flag = "--node";                        // the option that has given the command
  std::string client;                                 // --client
  std::string disk;                                   // --disk
  std::string date;                                   // --date
  std::vector<std::string> added_faults;              // --faults
  std::vector<std::string> removed_faults;            // --no-faults
  std::map<std::string, std::string> test_arguments;  // Maelstrom's options, by their long names
};

/// Checks the options that all kinds of programs share, and sets `options.timeout`. Returns the
/// arguments that repeat them.
OrExit<std::vector<std::string>> prepare_program_options(
    const Target& target, ProgramOptions& options,
    std::span<const std::string_view> fault_names = {});

/// Formats a JSON message body for display.
std::string describe_message_body(std::string_view name, std::string_view bytes);

/// Starts the --node program and runs `action` against it. The minimal snowflk_runner executable
/// has its own definition, which rejects --node.
Exit run_with_program(const Target& target, ProgramOptions& arguments, const Action& action);

}  // namespace snowflk::host

// Runs an action with a user's program in place of snowflk's own nodes.
#pragma once

#include <string>

#include "core/base/types.hpp"
#include "sim/host/base/target.hpp"

namespace snowflk::host {

struct ProgramOptions {
  std::string command;             // for /bin/sh
  std::string directory;           // the working directory; empty: inherited
  std::string timeout_text;        // the value of --node-timeout, or empty
  Duration timeout = seconds(10);  // for each line, in real time
  bool process_per_start = false;
};

/// Starts the --node program and runs `action` against it. The minimal snowflk_runner executable
/// links a stub instead, which rejects --node.
Exit run_with_program(const Target& target, ProgramOptions& arguments, const Action& action);

}  // namespace snowflk::host

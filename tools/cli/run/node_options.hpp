// The option --node, and those that go with it.
#pragma once

#include <string>

#include "core/base/types.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::tools {

struct ProgramOptions {
  std::string command;             // for /bin/sh
  std::string directory;           // in which it runs; empty: the current one
  std::string timeout_text;        // as it was typed; empty: not given
  Duration timeout = seconds(10);  // for each line, in real time
  bool process_per_start = false;
};

/// tools/cli/node defines it. snowflk_runner lacks that folder, and has a definition that refuses.
Exit run_with_program(ProgramOptions& arguments, const Action& action);

}  // namespace snowflk::tools

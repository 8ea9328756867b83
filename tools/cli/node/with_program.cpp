// Runs a command with a user's program in place of snowflk's own nodes.
#include <fmt/format.h>

#include "sim/base/printable.hpp"
#include "sim/base/protocol_options.hpp"
#include "sim/scenario/syntax/quantity.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/node/raft_program.hpp"

namespace snowflk::tools {

Exit run_with_program(ProgramOptions& arguments, const Action& action) {
  if (tested_raft() != nullptr || served().type() != nullptr) {
    return refuse(fmt::format("--node: this program tests {}, so use snowflk itself", user_name()));
  }
  std::vector<std::string> words{"--node", arguments.command};
  if (arguments.process_per_start) words.emplace_back("--process-per-start");
  if (!arguments.timeout_text.empty()) {
    arguments.timeout = sim::scenario::parse_duration(arguments.timeout_text).value_or(Duration{0});
    if (arguments.timeout <= Duration{0}) {
      return refuse("--node-timeout: expected a duration above 0, such as 30s");
    }
    words.insert(words.end(), {"--node-timeout", arguments.timeout_text});
  }
  const auto raft = program::open_raft_program(arguments);
  if (!raft) {
    complain(fmt::format("--node: `{}` gives no valid greeting: it {}",
                         sim::printable(arguments.command), raft.error().sentence));
    fmt::print(stderr, "{}", raft.error().details);
    return Exit::usage;
  }
  if (const auto wrong = sim::invalid(*raft)) return refuse("--node: " + *wrong);
  const TestedRaft tested{*raft, std::move(words)};
  return action();
}

}  // namespace snowflk::tools

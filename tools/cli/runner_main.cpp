// The part of `snowflk` that runs scenarios and random worlds. It builds in half the time of the
// whole command, so tools/snowflk uses it for these subcommands. It is not installed.
#include "sim/host/base/output.hpp"
#include "sim/host/node/with_program.hpp"
#include "tools/cli/base/command_line.hpp"

snowflk::tools::Exit snowflk::tools::run_with_program(const Target&, ProgramOptions&,
                                                      const Action&) {
  return refuse("--node needs the whole command: tools/build snowflk");
}

int main(int argc, char** argv) {
  namespace tools = snowflk::tools;
  static constexpr tools::Subcommand kCommands[] = {
      tools::with_node("run", tools::add_sim_run), tools::with_node("swarm", tools::add_sim_swarm)};
  return tools::run_command({}, kCommands, argc, argv);
}

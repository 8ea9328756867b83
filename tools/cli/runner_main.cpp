// The part of `snowflk` that runs scenarios and random worlds. It builds in half the time of the
// whole command, so tools/snowflk uses it for these subcommands. It is not installed.
#include "tools/cli/command_line.hpp"

int main(int argc, char** argv) {
  namespace tools = snowflk::tools;
  static constexpr tools::Subcommand kCommands[] = {
      tools::sim_command("run", tools::add_sim_run),
      tools::sim_command("swarm", tools::add_sim_swarm)};
  return tools::run_command(kCommands, argc, argv);
}

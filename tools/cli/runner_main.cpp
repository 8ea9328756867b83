// The part of `snowflk` that runs scenarios and random worlds. It builds in half the time of the
// whole command, so tools/snowflk uses it for these subcommands. It is not installed.
#include "sim/host/base/output.hpp"
#include "sim/host/maelstrom/with_maelstrom.hpp"
#include "sim/host/server/with_server.hpp"
#include "tools/cli/base/command_line.hpp"
#include "tools/cli/base/example_raft.hpp"

snowflk::host::Exit snowflk::host::run_with_program(const Target&, ProgramOptions&, const Action&) {
  return fail_with("--node needs the full executable: tools/build snowflk");
}

snowflk::host::Exit snowflk::host::run_with_maelstrom(const Target&, ProgramOptions&,
                                                      const Action&) {
  return fail_with("--maelstrom needs the full executable: tools/build snowflk");
}

snowflk::host::Exit snowflk::host::run_with_server(const Target&, ProgramOptions&, const Action&) {
  return fail_with("--server needs the full executable: tools/build snowflk");
}

snowflk::host::Exit snowflk::host::cli::run_with_example_raft(const Target&, const Action&) {
  return fail_with("--example-raft needs the full executable: tools/build snowflk");
}

int main(int argc, char** argv) {
  namespace cli = snowflk::host::cli;
  static constexpr cli::Subcommand kCommands[] = {
      with_verdict_options(cli::sim_command_with_node_options("run", cli::add_sim_run)),
      with_verdict_options(cli::sim_command_with_node_options("swarm", cli::add_sim_swarm))};
  return cli::run_command({}, kCommands, argc, argv);
}

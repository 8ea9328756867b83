#include "tools/cli/program.hpp"

#include "core/typed/typed_service.hpp"
#include "sim/base/system.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host::cli {

// A subcommand with a RequiredTarget is not offered in every program. For example, a program with a
// user's Raft has no server, and the bundled scenarios expect our own Raft.
Subcommands all_commands() {
  static constexpr Subcommand kAllCommands[] = {
      sim_command("list", add_sim_list, RequiredTarget::built_in_raft),
      with_verdict_options(sim_command_with_node_options("run", add_sim_run)),
      with_verdict_options(sim_command_with_node_options("swarm", add_sim_swarm)),
      with_verdict_options(sim_command_with_node_options("hunt", add_sim_hunt)),
      with_verdict_options(sim_command_with_node_options("campaign", add_sim_campaign)),
      with_verdict_options(sim_command_with_node_options("replay", add_sim_replay)),
      sim_command_with_node_options("bisect", add_sim_bisect),
      sim_command_with_node_options("shrink", add_sim_shrink),
      sim_command_with_node_options("explain", add_sim_explain),
      with_verdict_options(sim_command("check", add_sim_check, RequiredTarget::built_in_raft)),
      sim_command("tlc", add_sim_tlc, RequiredTarget::built_in_raft),
      with_verdict_options(sim_command_with_node_options("explore", add_sim_explore)),
      sim_command_with_node_options("migrate", add_sim_migrate),
      sim_command("gallery", add_sim_gallery, RequiredTarget::built_in_raft),
      sim_command("play", add_sim_play, RequiredTarget::built_in_raft),
      sim_command("new", add_sim_new, RequiredTarget::built_in_raft),
      {.name = "serve", .add = add_serve},
      {.name = "demo", .add = add_demo},
      {.name = "status", .add = add_status},
      {.name = "member", .add = add_member},
      {.name = "merge", .add = add_merge_files},
      {.name = "inspect", .add = add_inspect},
      {.name = "backup", .add = add_backup},
      {.name = "restore", .add = add_restore},
      {.name = "config", .add = add_config},
      {.name = "password", .add = add_password},
      {.name = "certs", .add = add_certs},
      {.name = "completion",
       .add = add_completion,
       .required_target = RequiredTarget::any_raft,
       .needs_all_commands = true},
      {.name = "version", .add = add_version, .required_target = RequiredTarget::any_raft},
      {.name = "help",
       .add = add_help,
       .required_target = RequiredTarget::any_raft,
       .needs_all_commands = true},
  };
  return kAllCommands;
}

}  // namespace snowflk::host::cli

namespace snowflk {

int run_program(const AnyType& type, int argc, char** argv) {
  if (argc > 0) host::set_program_name(argv[0]);
  if (const auto problem = typed::invalid(type)) return static_cast<int>(host::fail_with(*problem));
  // Not static: one process may call run_program() for several state machine types in turn.
  const host::UserCodeGuard code{type};
  return host::cli::run_command(code.target(), host::cli::all_commands(), argc, argv);
}

int run_program(const AnyProtocol& raft, int argc, char** argv) {
  if (argc > 0) host::set_program_name(argv[0]);
  if (const auto problem = sim::invalid(raft)) return static_cast<int>(host::fail_with(*problem));
  const host::UserCodeGuard code{raft};
  return host::cli::run_command(code.target(), host::cli::all_commands(), argc, argv);
}

}  // namespace snowflk

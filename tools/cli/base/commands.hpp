// The subcommands of `snowflk`. A new one needs a file of its own, its declaration below, and a row
// in tools/cli/program.cpp. Its examples and exit codes stand in tools/cli/help_table.cpp.
//
// Each function adds its subcommand to `parent`. If the command line chooses the subcommand,
// `action` is set to what runs it. Options are checked before anything runs, so an action never
// sees wrong ones.
#pragma once

#include <functional>
#include <string>

#include "tools/cli/base/exit_codes.hpp"

namespace CLI {
class App;
}

namespace snowflk::tools {

using Action = std::function<Exit()>;
using AddCommand = void(CLI::App& parent, Action& action);

AddCommand add_sim_run, add_sim_swarm, add_sim_hunt, add_sim_campaign, add_sim_replay,
    add_sim_bisect, add_sim_shrink, add_sim_explain, add_sim_check, add_sim_tlc, add_sim_explore,
    add_sim_gallery, add_sim_list, add_sim_new, add_sim_play;
AddCommand add_config, add_password, add_certs;
AddCommand add_serve, add_demo, add_status, add_member, add_merge_files, add_inspect, add_backup,
    add_restore, add_completion, add_version, add_help;

/// Runs the action of a command, with something around it.
using Wrapper = std::function<Exit(const Action&)>;
/// Adds options that several commands share. The result does what they ask for.
using AddOptions = Wrapper(CLI::App& command);
AddOptions add_node_options;

/// "snowflk 0.2.0+0123456789ab": which build this is.
std::string version_line();

}  // namespace snowflk::tools

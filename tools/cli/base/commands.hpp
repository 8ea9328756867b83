// The subcommands of `snowflk`. To add one, write its source file, declare it below, and add
// entries to tools/cli/program.cpp and, for examples and exit codes, tools/cli/base/help_table.cpp.
//
// Each function registers its subcommand with `parent`, and sets `action` if the command line
// selects it. The action runs only after all options have been parsed.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "sim/host/base/target.hpp"

namespace CLI {
class App;
}

namespace snowflk::host::cli {

using AddCommand = void(CLI::App& parent, Action& action);

AddCommand add_sim_run, add_sim_swarm, add_sim_hunt, add_sim_campaign, add_sim_replay,
    add_sim_bisect, add_sim_shrink, add_sim_explain, add_sim_check, add_sim_tlc, add_sim_explore,
    add_sim_gallery, add_sim_list, add_sim_migrate, add_sim_new, add_sim_play;
AddCommand add_config, add_password, add_certs;
AddCommand add_serve, add_demo, add_status, add_member, add_merge_files, add_inspect, add_backup,
    add_restore, add_completion, add_version, add_help;

/// Sets `selected_action` to `action` if the command line selects `command`.
void set_action(CLI::App& command, Action& selected_action, Action action);

/// Overloads that bind the parsed arguments to `run`.
template <class Arguments>
void set_action(CLI::App& command, Action& selected_action, std::shared_ptr<Arguments> arguments,
                Exit (*run)(const Target&, const Arguments&)) {
  set_action(command, selected_action,
             [=](const Target& target) { return run(target, *arguments); });
}
template <class Arguments>
void set_action(CLI::App& command, Action& selected_action, std::shared_ptr<Arguments> arguments,
                Exit (*run)(const Arguments&)) {
  set_action(command, selected_action, [=](const Target&) { return run(*arguments); });
}

/// Middleware around a command's action.
using ActionMiddleware = std::function<Exit(const Target&, const Action&)>;
/// Registers options that several commands share, and returns the wrapper that implements them.
using AddOptions = ActionMiddleware(CLI::App& command);
AddOptions add_node_options;

/// Identifies this build, as in "snowflk 0.2.0+0123456789ab".
std::string version_line(const Target& target);

}  // namespace snowflk::host::cli

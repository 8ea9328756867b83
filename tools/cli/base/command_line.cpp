#include "tools/cli/base/command_line.hpp"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <memory>
#include <new>
#include <sstream>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "real/os/fd.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/help.hpp"
#include "tools/cli/base/verdict_options.hpp"

namespace snowflk::host::cli {
namespace {

bool is_selected_by(const Subcommand& command, std::span<const std::string> words) {
  if (!command.is_sim_subcommand) return !words.empty() && words[0] == command.name;
  return words.size() > 1 && words[0] == "sim" && words[1] == command.name;
}

void add_shared_options(const Subcommand& command, CLI::App& app,
                        std::vector<ActionMiddleware>& wrappers) {
  // The only command group with shared options is `campaign`. Its first two subcommands, `run` and
  // `merge`, take them.
  const bool is_group = app.get_require_subcommand_min() != 0;
  if (command.add_options != nullptr) {
    wrappers.push_back(command.add_options(is_group ? *app.get_subcommand(0) : app));
  }
  if (!command.has_verdict_options) return;
  if (!is_group) return wrappers.push_back(add_verdict_options(app, Exit::unfinished));
  for (const int at : {0, 1}) {
    wrappers.push_back(add_verdict_options(*app.get_subcommand(at), Exit::found));
  }
}

/// Registers only the selected subcommand if possible, because registering all takes milliseconds.
void add_commands(const Target& target, CLI::App& root, Subcommands commands,
                  std::span<const std::string> words, Action& action,
                  std::vector<ActionMiddleware>& wrappers) {
  const auto selected = std::ranges::find_if(commands, [&](const Subcommand& command) {
    return target.provides(command.required_target) && !command.needs_all_commands &&
           is_selected_by(command, words);
  });
  if (selected != commands.end()) commands = {selected, 1};
  CLI::App* sim = nullptr;
  for (const Subcommand& command : commands) {
    if (command.is_sim_subcommand && sim == nullptr) {
      sim = root.add_subcommand("sim", "Run clusters in the simulator")->require_subcommand(1);
    }
    if (!target.provides(command.required_target)) continue;
    CLI::App& parent = sim != nullptr && command.is_sim_subcommand ? *sim : root;
    command.add(parent, action);
    add_shared_options(command, *parent.get_subcommand(std::string{command.name}), wrappers);
  }
}

/// Prints help on standard output if it was asked for, else one line on standard error.
Exit report_parse_error(const Target& target, CLI::App& root, const CLI::ParseError& error,
                        std::span<const std::string> words) {
  add_help_details(target, root);
  if (words.empty()) return print_help(root, Exit::usage);
  if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::Success)) {
    std::ostringstream help;
    root.exit(error, help, help);
    return print_result(help.str());
  }
  std::string diagnosis = diagnose_arguments(root, words);
  if (diagnosis.empty()) diagnosis = fmt::format("{} (see --help)", error.what());
  const std::vector<std::string> unused = root.remaining(true);
  if (unused.size() == 1) diagnosis += unexpected_argument_hint(unused[0]);
  return fail_with(diagnosis);
}

/// Prints which assertion failed and how to repeat the run, and ends the process.
void exit_on_assertion(const AssertInfo& info) {
  if (const auto& flush_story = CurrentEventLogOutput::value()) flush_story();
  print_error(fmt::format("assertion failed: {} ({}:{})", info.expression, info.file, info.line));
  const std::string& command = CurrentReproCommand::value();
  if (!command.empty()) print_error(fmt::format("to repeat it: {}", command));
  ::_exit(static_cast<int>(Exit::assertion));
}

}  // namespace

void set_action(CLI::App& command, Action& selected_action, Action action) {
  command.callback([&selected_action, action = std::move(action)] { selected_action = action; });
}

std::expected<Action, Exit> read_command_line(const Target& target, Subcommands commands,
                                              std::span<const std::string> words) {
  // Actions may refer to their CLI::App, so the returned action keeps the whole tree alive.
  const auto root =
      std::make_shared<CLI::App>(fmt::format(fmt::runtime(target.kind->description), target.name()),
                                 std::string{program_name()});
  root->require_subcommand(1);
  root->set_version_flag("--version", [target] { return version_line(target); });
  Action action;
  std::vector<ActionMiddleware> wrappers;
  add_commands(target, *root, commands, words, action, wrappers);
  try {
    root->parse(std::vector<std::string>{words.rbegin(), words.rend()});
  } catch (const CLI::ParseError& error) {
    return std::unexpected(report_parse_error(target, *root, error, words));
  }
  SNOWFLK_ASSERT(action != nullptr);
  for (const ActionMiddleware& wrap : wrappers) {
    action = [wrap, action](const Target& run_target) { return wrap(run_target, action); };
  }
  return [root, action](const Target& run_target) {
    if (root->get_subcommands().front()->get_name() == "sim") exit_on_signals();
    return action(run_target);
  };
}

int run_command(const Target& target, Subcommands commands, int argc, char** argv) {
  const real::StandardFdGuard guard;  // for every descriptor of the process, also of libraries
  // `Output` handles a closed pipe through EPIPE.
  std::signal(SIGPIPE, SIG_IGN);
  set_assert_handler(exit_on_assertion);
  try {
    const std::vector<std::string> words{argv + std::min(argc, 1), argv + argc};
    const auto action = read_command_line(target, commands, words);
    return static_cast<int>(action ? (*action)(target) : action.error());
  } catch (const std::bad_alloc&) {
    print_error("out of memory");
    return static_cast<int>(Exit::environment);
  } catch (const std::exception& error) {
    print_error(error.what());
    return static_cast<int>(Exit::assertion);
  }
}

}  // namespace snowflk::host::cli

// `snowflk serve`: runs one node of a cluster until it is asked to stop.
//
// Settings come from the file, then the environment, then the flags; later sources win. They are
// defined in real/config/config.hpp.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/nearest.hpp"
#include "real/client/join.hpp"
#include "real/config/config.hpp"
#include "real/disk/directory.hpp"
#include "real/net/listen_addresses.hpp"
#include "real/os/log.hpp"
#include "real/os/log_writer.hpp"
#include "real/server/server.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/journal_file.hpp"
#include "tools/cli/server/server_signals.hpp"
#include "tools/cli/server/step_sampler.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::string_view kFirstStartAdvice =
    "a node of a new cluster is started with --bootstrap, once. If its cluster runs already, or "
    "its disk was lost, use --join";

struct ServeOptions {
  std::string file;
  bool bootstrap = false;
  bool clears_suspected_divergence = false;
  int sample_fd = -1;                           // the socket passed with --samples-fd, or -1
  std::map<std::size_t, std::string> settings;  // the given flags, by their index in real::keys()
};

/// Process-wide services. The signal thread may log, so `signals` is destroyed before
/// `stderr_writer`.
struct ServingProcess {
  real::LogWriter stderr_writer{STDERR_FILENO};
  ServerSignals signals;

  /// Prints a message in the configured log format, regardless of the log level.
  void log_message(const real::Config& config, real::LogLevel level, const std::string& text) {
    if (config.log_format == "json") {
      stderr_writer.write(real::json_log_line(level, config.options.self, text) + "\n");
    } else {
      stderr_writer.write(
          format_error_line(level == real::LogLevel::warn ? "warning: " + text : text));
    }
  }
};

/// Whether Kubernetes sets this variable for a service X: X_SERVICE_HOST, X_SERVICE_PORT,
/// X_SERVICE_PORT_NAME, X_PORT=tcp://..., X_PORT_6379_TCP, X_PORT_6379_TCP_ADDR and so on.
bool is_kubernetes_service_variable(std::string_view name, std::string_view value) {
  return name.ends_with("_SERVICE_HOST") || name.ends_with("_SERVICE_PORT") ||
         name.contains("_PORT_") || (name.ends_with("_PORT") && value.contains("://"));
}

/// Rejects a SNOWFLK_* environment variable that looks like a misspelled setting. Other unknown
/// ones may belong to other tools, so they are only logged.
real::Result<void> check_unknown_variables(const real::Config& config, ServingProcess& process) {
  constexpr std::string_view kPrefix = "SNOWFLK_";
  std::vector<std::string> known_variables;
  for (const auto& key : real::keys()) known_variables.push_back(real::env_variable_of(key));
  for (char** at = environ; *at != nullptr; ++at) {
    const std::string_view line = *at;
    const std::string_view name = line.substr(0, line.find('='));
    if (!name.starts_with(kPrefix) ||
        std::ranges::find(known_variables, name) != known_variables.end()) {
      continue;
    }
    if (is_kubernetes_service_variable(name, line.substr(name.size()))) continue;
    std::vector<std::string_view> words;
    for (const std::string_view variable : known_variables) {
      words.push_back(variable.substr(kPrefix.size()));
    }
    const auto closest = nearest(name.substr(kPrefix.size()), words);
    const std::string what = fmt::format("unknown variable {}", name.substr(0, 60));
    if (closest) {
      return real::fail(fmt::format("{}; did you mean '{}{}'?", what, kPrefix, *closest));
    }
    process.log_message(config, real::LogLevel::info, what + ": it is ignored");
  }
  return {};
}

real::Result<void> configure(real::Config& config, const ServeOptions& options,
                             ServingProcess& process) {
  if (!options.file.empty()) {
    if (auto result = read_config_file(config, options.file); !result) return result;
  }
  if (auto result = real::read_environment(config); !result) return result;
  for (const auto& [index, text] : options.settings) {
    const real::Key& key = real::keys()[index];
    if (auto result = real::set_with_origin(config, key, text, real::flag_of(key)); !result) {
      return result;
    }
  }
  config.options.bootstrap = options.bootstrap;
  config.options.clears_suspected_divergence = options.clears_suspected_divergence;
  return check_unknown_variables(config, process);
}

real::Result<std::unique_ptr<real::Server>> start_server(real::Config config,
                                                         ServerSignals& signals, int sample_fd) {
  const auto descriptors = real::reserve_descriptors(config);
  if (!descriptors) return std::unexpected{descriptors.error()};
  std::unique_ptr<real::StepObserver> step_observer;
  if (!config.journal.empty()) {
    step_observer =
        std::make_unique<JournalFile>(config.journal, config.journal_bytes, config.options);
  }
  if (sample_fd >= 0) {
    step_observer = std::make_unique<StepSampler>(sample_fd, std::move(step_observer));
  }
  const auto on_signal = [&signals, allows_partition = config.cut_signals](real::Server& server) {
    signals.dispatch_pending(server, allows_partition);
  };
  return real::Server::start(std::move(config), {.descriptors = *descriptors,
                                                 .control = signals.descriptor(),
                                                 .on_control_fd_readable = on_signal,
                                                 .step_observer = std::move(step_observer),
                                                 .on_loaded = [] { notify_systemd("READY=1"); }});
}

/// Runs the node until it stops. A failure is marked `permanent` if a restart would not help.
real::Result<void> run_node(real::Config& config, const ServeOptions& options,
                            ServingProcess& process) {
  using real::permanent_failure;
  const auto config_result = configure(config, options, process);
  if (!config_result) return permanent_failure(config_result.error().text);
  if (options.bootstrap && real::is_bootstrapped(config.data_dir)) {
    return permanent_failure(fmt::format(
        "{} is already bootstrapped: start the node without --bootstrap. Keep the flag out of "
        "scripts, because after the loss of a disk it would create a second, empty cluster",
        config.data_dir));
  }
  std::string warning;
  if (auto discovered = real::discover_cluster(config, warning); !discovered) return discovered;
  if (!warning.empty()) process.log_message(config, real::LogLevel::warn, warning);
  if (auto finalized = real::finalize_config(config); !finalized) {
    return permanent_failure(finalized.error().text);
  }
  std::error_code ignored;  // ignored: access errors are reported when the directory is opened
  const auto dir_status = std::filesystem::status(config.data_dir, ignored);
  if (std::filesystem::exists(dir_status) && !std::filesystem::is_directory(dir_status)) {
    return permanent_failure(fmt::format("{} is not a directory", config.data_dir));
  }
  if (!config.options.bootstrap && dir_status.type() == std::filesystem::file_type::not_found) {
    return permanent_failure(
        fmt::format("there is no directory {}; {}", config.data_dir, kFirstStartAdvice));
  }
  real::start_log(config.log_level, config.options.self, config.log_format == "json",
                  [&process](std::string_view line) { return process.stderr_writer.write(line); });
  real::await_listen_addresses(config);  // Until the next line, SIGTERM exits at once.
  process.signals.set_shutdown_timeout(node::shutdown_timeout(config.options) + seconds(1));
  const auto server = start_server(config, process.signals, options.sample_fd);
  if (!server) return std::unexpected{server.error()};
  start_user_code_watchdog();
  hide_command_arguments();
  node::Halt end = (*server)->run();
  if (end.kind == node::HaltKind::stopped) return {};
  if (end.reason.ends_with("not told to bootstrap")) {
    end.reason += fmt::format("; {}", kFirstStartAdvice);
  }
  return real::fail(end.reason, end.kind == node::HaltKind::refused);
}

Exit serve(const Target& target, const ServeOptions& options) {
  real::Config config;
  config.options.type = target.service;
  ServingProcess process;
  auto started = process.signals.start();
  if (started) started = process.stderr_writer.start();
  if (!started) return report_error(Exit::environment, started.error().text);
  const auto outcome = run_node(config, options, process);
  real::stop_logging();
  if (!outcome) process.log_message(config, real::LogLevel::error, outcome.error().text);
  process.stderr_writer.flush(seconds(1));
  if (outcome) return Exit::pass;
  return outcome.error().permanent ? Exit::usage : Exit::environment;
}

/// The value placeholder for --help. String settings get theirs from tools/cli/base/help_table.cpp.
std::string value_name_of(const real::SettingValueRef& slot) {
  return std::visit(
      Overloaded{[](std::vector<real::Member>*) { return "N=HOST:PORT,..."; },
                 [](real::Address*) { return "HOST:PORT"; }, [](std::string*) { return ""; },
                 [](Duration*) { return "DURATION"; },
                 [](real::ByteSizeValueRef) { return "SIZE"; },
                 [](real::TlsMode*) { return "MODE"; }, [](bool*) { return "on|off"; },
                 [](auto) { return "N"; }},
      slot);
}

/// A setting's help text: its description, its default if any, and its environment variable.
std::string help_of_setting(const real::Key& key, const real::Config& defaults) {
  const std::string value = real::show(defaults, key);
  const std::string default_text = value.empty() || value == "0" ? "" : " [" + value + "]";
  return fmt::format("{}{} [{}]", key.help_text, default_text, real::env_variable_of(key));
}

}  // namespace

void add_serve(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand("serve", "Run one node of a cluster");
  auto options = std::make_shared<ServeOptions>();
  command.add_option("--config", options->file,
                     "The configuration, a YAML file; see docs/node.yml");
  command.add_flag("--bootstrap", options->bootstrap,
                   "Create a new cluster; only for the first start of a node, and refused later");
  command.add_flag("--trust-state", options->clears_suspected_divergence,
                   "Trust this node's state although no majority has confirmed it, so that the "
                   "node sends its snapshot to others");
  command.add_option(kSamplesFlag, options->sample_fd)->group("");  // hidden; used by the demo
  real::Config defaults;
  for (std::size_t i = 0; i < real::keys().size(); ++i) {
    const auto& key = real::keys()[i];
    const auto store = [options, i](const std::string& text) { options->settings[i] = text; };
    command
        .add_option_function<std::string>(real::flag_of(key), store, help_of_setting(key, defaults))
        ->option_text(value_name_of(key.slot(defaults)));
  }
  set_action(command, action, options, serve);
}

}  // namespace snowflk::host::cli

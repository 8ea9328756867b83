// `snowflk serve`: one node of a cluster, until it is asked to stop.
//
// Owns the order in which the configuration is read: the file, then the environment, then the
// flags. real/config/config.hpp owns the keys and their values.
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/nearest.hpp"
#include "real/client/join.hpp"
#include "real/config/config.hpp"
#include "real/os/log.hpp"
#include "real/server/server.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/server/ask_node.hpp"
#include "tools/cli/server/journal_file.hpp"
#include "tools/cli/server/server_signals.hpp"
#include "tools/cli/server/step_sampler.hpp"

namespace snowflk::tools {
namespace {

constexpr std::string_view kFirstStartAdvice =
    "a node of a new cluster is started with --bootstrap, once. If its cluster runs already, or "
    "its disk was lost, use --join";

struct ServeOptions {
  std::string file;
  bool bootstrap = false;
  bool trusts_state = false;
  int samples = -1;                // a descriptor
  std::vector<std::string> flags;  // one for each key, in the order of the table
  std::vector<CLI::Option*> given;
};

using Judged = std::expected<void, real::Failure>;

Judged read_config_file(real::Config& config, const std::string& path) {
  const auto text = real::read_config_file(path);
  if (!text) return std::unexpected{text.error()};
  return real::read_yaml(config, *text, path);
}

/// Refuses a variable that looks like a mistyped key. Other variables with the prefix may belong to
/// somebody else (Kubernetes sets SNOWFLK_PORT for a service named snowflk), so they only cause a
/// message.
Judged judge_unknown_variables() {
  constexpr std::string_view kPrefix = "SNOWFLK_";
  std::vector<std::string> known;
  for (const auto& key : real::keys()) known.push_back(real::variable_of(key));
  for (char** at = environ; *at != nullptr; ++at) {
    const std::string_view line = *at;
    const std::string_view name = line.substr(0, line.find('='));
    if (!name.starts_with(kPrefix) || std::ranges::find(known, name) != known.end()) continue;
    std::vector<std::string_view> words;
    for (const auto& variable : known) {
      words.push_back(std::string_view{variable}.substr(kPrefix.size()));
    }
    const auto near = nearest(name.substr(kPrefix.size()), words);
    const std::string what = fmt::format("unknown variable {}", name.substr(0, 60));
    if (near) {
      return std::unexpected{
          real::Failure{fmt::format("{}; did you mean '{}{}'?", what, kPrefix, *near)}};
    }
    complain(what + ": it is ignored");
  }
  return {};
}

Judged read_environment(real::Config& config) {
  for (const auto& key : real::keys()) {
    const std::string variable = real::variable_of(key);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets the environment.
    const char* text = std::getenv(variable.c_str());
    if (text == nullptr) continue;
    if (auto done = real::set_from(config, key, text, variable); !done) return done;
  }
  return judge_unknown_variables();
}

Judged read_flags(real::Config& config, const ServeOptions& options) {
  for (std::size_t i = 0; i < options.flags.size(); ++i) {
    if (options.given[i]->count() == 0) continue;
    const auto& key = real::keys()[i];
    auto done = real::set_from(config, key, options.flags[i], real::flag_of(key));
    if (!done) return done;
  }
  return {};
}

Judged configure(real::Config& config, const ServeOptions& options) {
  if (!options.file.empty()) {
    if (auto done = read_config_file(config, options.file); !done) return done;
    config.file = std::filesystem::absolute(options.file);
  }
  if (auto done = read_environment(config); !done) return done;
  if (auto done = read_flags(config, options); !done) return done;
  config.options.bootstrap = options.bootstrap;
  config.options.trusts_state = options.trusts_state;
  return {};
}

Exit exit_of(node::HaltKind kind) {
  switch (kind) {
    case node::HaltKind::stopped: return Exit::pass;
    case node::HaltKind::refused: return Exit::usage;
    case node::HaltKind::disk_failed: return Exit::environment;
  }
  return Exit::assertion;
}

real::Result<std::unique_ptr<real::Server>> start_server(real::Config config, int signals,
                                                         int samples) {
  const auto descriptors = real::reserve_descriptors(config.limits);
  if (!descriptors) return std::unexpected{descriptors.error()};
  std::unique_ptr<real::StepWatcher> watcher;
  if (!config.journal.empty()) {
    watcher = std::make_unique<JournalFile>(config.journal, config.journal_bytes, config.options);
  }
  if (samples >= 0) watcher = std::make_unique<StepSampler>(samples, std::move(watcher));
  const auto on_signal = [signals, may_cut = config.cut_signals](real::Server& server) {
    on_server_signal(signals, may_cut, server);
  };
  return real::Server::start(std::move(config), {.descriptors = *descriptors,
                                                 .control = signals,
                                                 .on_control = on_signal,
                                                 .watcher = std::move(watcher)});
}

Exit serve(const ServeOptions& options) {
  real::Config config;
  config.options.type = &served();
  if (auto configured = configure(config, options); !configured) {
    return refuse(configured.error().text);
  }
  std::string warning;
  const auto learned = real::learn_of_cluster(config, warning);
  if (!learned) return refuse_for(learned.error());
  if (!warning.empty()) complain("warning: " + warning);
  if (auto settled = real::settle(config); !settled) return refuse(settled.error().text);
  std::error_code missing;  // if it cannot be reached either, opening it says why
  const auto place = std::filesystem::status(config.data_dir, missing);
  if (std::filesystem::exists(place) && !std::filesystem::is_directory(place)) {
    return refuse(fmt::format("{} is not a directory", config.data_dir));
  }
  if (!config.options.bootstrap && place.type() == std::filesystem::file_type::not_found) {
    complain(fmt::format("there is no directory {}; {}", config.data_dir, kFirstStartAdvice));
    return Exit::usage;
  }
  real::start_log(config.log_level, config.options.self);
  const auto signals = take_server_signals();
  const auto server = signals ? start_server(std::move(config), signals->get(), options.samples)
                              : std::unexpected{signals.error()};
  if (!server) return refuse_for(server.error());
  time_user_code();
  const real::ServerEnd end = (*server)->run();
  if (end.reason.ends_with("not told to bootstrap")) {
    complain(fmt::format("{}; {}", end.reason, kFirstStartAdvice));
  } else if (end.kind != node::HaltKind::stopped) {
    complain(end.reason);
  }
  return exit_of(end.kind);
}

/// Empty for a text, which tools/cli/help_table.cpp names.
std::string value_name_of(const real::Slot& slot) {
  return std::visit(
      Overloaded{[](std::vector<real::Member>*) { return "N=HOST:PORT,..."; },
                 [](real::Address*) { return "HOST:PORT"; }, [](std::string*) { return ""; },
                 [](Duration*) { return "DURATION"; }, [](real::SizeSlot) { return "SIZE"; },
                 [](bool*) { return "on|off"; }, [](auto) { return "N"; }},
      slot);
}

}  // namespace

void add_serve(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand("serve", "Run one node of a cluster");
  auto options = std::make_shared<ServeOptions>();
  command.add_option("--config", options->file,
                     "The configuration, a YAML file; see docs/node.yml");
  command.add_flag("--bootstrap", options->bootstrap,
                   "Create a new log in an empty directory; only for the first start of a node");
  command.add_flag("--trust-state", options->trusts_state,
                   "Trust this node's state although no majority has confirmed it, so that the "
                   "node sends its snapshot to others");
  command.add_option(kSamplesFlag, options->samples)->group("");  // Only the demo gives it.
  real::Config defaults;
  options->flags.resize(real::keys().size());
  for (std::size_t i = 0; i < real::keys().size(); ++i) {
    const auto& key = real::keys()[i];
    auto* option = command.add_option(real::flag_of(key), options->flags[i],
                                      fmt::format("{} [{}]", key.meaning, real::variable_of(key)));
    options->given.push_back(option->option_text(value_name_of(key.slot(defaults))));
  }
  command.callback([options, &action] { action = [options] { return serve(*options); }; });
}

}  // namespace snowflk::tools

#include "tools/cli/explore/explore_options.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/explore/explore_runs.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {
namespace {

struct StrategyFlag {
  Strategies strategy;
  const char* flag;
  const char* help;
};
constexpr StrategyFlag kStrategyFlags[] = {
    {kExhaustiveStrategy, "--exhaustive", "Model checking: visit every state of a small cluster"},
    {kPrioritiesStrategy, "--priorities",
     "Run many seeds with random-priority scheduling (probabilistic concurrency testing, PCT)"},
    {kCrashPointsStrategy, "--crash-points",
     "Run one seed, and try every kind of crash at each I/O action"},
    {kForksStrategy, "--forks",
     "Run many seeds, and branch reseeded runs off the rare states that they reach"}};
constexpr Strategies kSamplingStrategies =
    kPrioritiesStrategy | kCrashPointsStrategy | kForksStrategy;

/// Adds options under one --help heading, and records which strategies accept each.
class OptionGroup {
 public:
  OptionGroup(CLI::App& command, ExploreOptions& options, const char* name)
      : command_(&command), strategy_options_(&options.strategy_options), name_(name) {}

  /// Adds an option whose value is stored in the checkpoint.
  CLI::Option* add(Strategies applies_to, const char* name, auto& value, const char* help) {
    return register_option(command_->add_option(name, value, help), applies_to, true);
  }
  /// Like add(), for a number with a default and a range.
  template <class N>
  void add_number(Strategies applies_to, const char* name, N& value, std::array<N, 2> range,
                  const char* help) {
    add(applies_to, name, value, help)
        ->capture_default_str()
        ->check(CLI::Range(range[0], range[1]));
  }
  /// Adds a per-invocation option, which may be combined with --resume.
  CLI::Option* add_per_invocation_option(Strategies applies_to, const char* name, auto& value,
                                         const char* help) {
    return register_option(command_->add_option(name, value, help), applies_to, false);
  }
  void add_flag(Strategies applies_to, const char* name, bool& flag, bool value, const char* help) {
    register_option(command_->add_flag_callback(
                        name, [&flag, value] { flag = value; }, help),
                    applies_to, true);
  }

 private:
  CLI::Option* register_option(CLI::Option* option, Strategies applies_to, bool is_checkpointed) {
    strategy_options_->push_back(
        {.option = option, .applies_to = applies_to, .is_checkpointed = is_checkpointed});
    return option->group(name_);
  }

  CLI::App* command_;
  std::vector<StrategyOption>* strategy_options_;
  const char* name_;
};

void add_strategies(CLI::App& command, ExploreOptions& options) {
  std::vector<CLI::Option*> flags;
  for (const auto& [strategy, flag, help] : kStrategyFlags) {
    auto* option = command.add_flag_callback(
        flag, [&options, chosen = strategy] { options.strategy = chosen; }, help);
    option->group("Strategies");
    for (CLI::Option* other : flags) option->excludes(other);
    flags.push_back(option);
  }
}

void add_search_options(CLI::App& command, SearchArguments& search) {
  add_jobs_option(command, search.jobs, "How many cores to use; the result does not depend on it",
                  64);
  command.add_option("--budget", search.budget,
                     "Stop after this much CPU time of all cores together, such as 60s");
  command.add_option(
      "--save", search.save,
      "The checkpoint file for an unfinished search, or none [the file of --resume, or "
      "snowflk-explore-STRATEGY.search]");
  command.add_option("--resume", search.resume, "Resume the search from this checkpoint file");
  command.add_flag("--json", search.json, "Print one JSON object instead of text");
}

void add_exhaustive_options(CLI::App& command, ExploreOptions& options) {
  ExhaustiveArguments& arguments = options.exhaustive;
  sim::exhaustive::Bounds& bounds = arguments.bounds;
  OptionGroup group{command, options, "With --exhaustive"};
  const auto add_bound = [&](const char* name, auto& value, const char* help) {
    group.add(kExhaustiveStrategy, name, value, help)
        ->default_str(fmt::format("{}", u32{value}));  // print u8 as a number
  };
  add_bound("--nodes", bounds.nodes, "The number of nodes");
  add_bound("--terms", bounds.terms, "The last term in which a node can start an election");
  add_bound("--entries", bounds.entries, "Maximum number of commands that clients propose");
  add_bound("--crashes", bounds.crashes, "Maximum number of crashes in total");
  add_bound("--drops", bounds.drops, "Maximum number of lost messages");
  add_bound("--duplicates", bounds.duplicates, "Maximum number of duplicated messages");
  add_bound("--overtakes", bounds.overtakes,
            "Maximum number of reordered messages, which overtake an earlier one on their link");
  add_bound("--heartbeats", bounds.heartbeats, "Maximum number of heartbeat rounds");
  add_bound("--entries-per-message", bounds.entries_per_message,
            "How many entries one AppendEntries carries at most");
  add_bound("--changes", bounds.changes, "Maximum number of membership changes");
  add_bound("--newcomers", bounds.joining_nodes,
            "The number of joining nodes, which are not initial members");
  group.add_flag(kExhaustiveStrategy, "--single-changes", bounds.joint_changes, false,
                 "Use single-server membership changes instead of joint consensus");
  group.add_flag(kExhaustiveStrategy, "--old-messages", bounds.delivers_stale_messages, true,
                 "Also deliver messages from stale terms");
  group.add_flag(kExhaustiveStrategy, "--no-symmetry", bounds.symmetry, false,
                 "Disable symmetry reduction, which merges states that differ only in node ids");
  group
      .add_per_invocation_option(kExhaustiveStrategy, "--memory", arguments.memory,
                                 "Stop when the search needs this much memory: 4GiB, 512MiB")
      ->capture_default_str();
  group.add_per_invocation_option(kExhaustiveStrategy, "--budget-states", arguments.states_max,
                                  "Stop after this many states");
  group
      .add_per_invocation_option(kExhaustiveStrategy, "--scenario", arguments.scenario,
                                 "The file for a counterexample, as a scenario")
      ->capture_default_str();
}

void add_sampling_options(CLI::App& command, ExploreOptions& options) {
  SamplingArguments& runs = options.runs;
  OptionGroup group{command, options, "With --priorities, --crash-points and --forks"};
  group
      .add(kSamplingStrategies, "SCENARIO", runs.scenario,
           "The scenario to run: a file, or swarm [short random worlds]")
      ->group("Positionals");
  group.add(kSamplingStrategies, "--seed", runs.seed, "The seed, or the first of many");
  group.add_per_invocation_option(
      kSamplingStrategies, "--budget-runs", runs.runs_max,
      "Stop after this many runs; with --crash-points: after this many points");
  group
      .add_per_invocation_option(kSamplingStrategies, "--found", runs.found,
                                 "The directory for scenarios that fail, or none")
      ->capture_default_str();
  options.strategy_options.push_back(
      {add_time_scale_option(command, runs.scope), kSamplingStrategies, true});
  PriorityArguments& priorities = options.priorities;
  group.add_number(
      kPrioritiesStrategy, "--depth", priorities.depth, {1, sim::kPriorityDepthMax},
      "With --priorities: the search depth, which is the number of priority changes plus one");
  group.add_number(kPrioritiesStrategy, "--steps", priorities.steps, {1, kPriorityStepsMax},
                   "With --priorities: how many events are ordered by priority");
  group.add(kPrioritiesStrategy, "--window", priorities.window,
            "With --priorities: how long an event may be delayed [random for each seed]");
  group.add_number(kForksStrategy, "--forks-per-seed", options.forks.forks, {1, kForksPerSeedMax},
                   "With --forks: how many runs branch off each seed");
  sim::search::CrashLimits& crashes = options.crash_points;
  group.add_number(kCrashPointsStrategy, "--choices", crashes.exhaustive_unsynced_items_max,
                   {0, kCrashChoicesMax},
                   "With --crash-points: try every combination of surviving sectors if at most "
                   "this many are unsynced");
  group.add_number(kCrashPointsStrategy, "--samples", crashes.samples, {2, kCrashSamplesMax},
                   "With --crash-points: how many combinations to sample if more than --choices "
                   "sectors are unsynced");
}

}  // namespace

void add_explore_options(CLI::App& command, ExploreOptions& options) {
  add_strategies(command, options);
  add_search_options(command, options.search);
  add_sampling_options(command, options);
  add_exhaustive_options(command, options);
}

std::string flags_of(Strategies strategies) {
  std::string flags;
  for (const auto& [strategy, flag, help] : kStrategyFlags) {
    if ((strategies & strategy) == 0) continue;
    flags += fmt::format("{}{}", flags.empty() ? "" : ", ", flag);
  }
  return flags;
}

std::string incompatible_option_error(const ExploreOptions& options) {
  for (const auto& [option, applies_to, is_checkpointed] : options.strategy_options) {
    if (option->count() == 0) continue;
    if ((applies_to & options.strategy) == 0) {
      return fmt::format("{} does not take {}: that option is for {}", flags_of(options.strategy),
                         option->get_name(), flags_of(applies_to));
    }
    if (is_checkpointed && !options.search.resume.empty()) {
      return fmt::format("--resume: {} is stored in the checkpoint, and cannot be given again",
                         option->get_name());
    }
  }
  return {};
}

}  // namespace snowflk::host::cli

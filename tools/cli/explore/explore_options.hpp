// The options of `snowflk sim explore`: all strategies, and which option belongs to which.
#pragma once

#include <string>
#include <vector>

#include "sim/host/explore/explore_checkpoint.hpp"
#include "sim/host/explore/explore_exhaustive.hpp"
#include "sim/host/explore/explore_runs.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace snowflk::host::cli {

using Strategies = unsigned;  // a bit mask
inline constexpr Strategies kExhaustiveStrategy = 1;
inline constexpr Strategies kPrioritiesStrategy = 2;
inline constexpr Strategies kCrashPointsStrategy = 4;
inline constexpr Strategies kForksStrategy = 8;

/// An option that belongs to some strategies only.
struct StrategyOption {
  const CLI::Option* option;
  Strategies applies_to;
  bool is_checkpointed;  // stored in the checkpoint, so it cannot be given with --resume
};

struct ExploreOptions {
  Strategies strategy = 0;  // 0: none was chosen
  SearchArguments search;
  SamplingArguments runs;
  ExhaustiveArguments exhaustive;
  PriorityArguments priorities;
  sim::search::CrashLimits crash_points;
  sim::search::ForkLimits forks;
  std::vector<StrategyOption> strategy_options;
};

void add_explore_options(CLI::App& command, ExploreOptions& options);

/// The comma-separated flags of `strategies`: "--priorities, --forks".
std::string flags_of(Strategies strategies);
/// Returns an error message for an option that the chosen strategy or --resume does not allow, or
/// an empty string.
std::string incompatible_option_error(const ExploreOptions& options);

}  // namespace snowflk::host::cli

// `snowflk sim explore`: searches for failures that the random worlds of `sim swarm` seldom reach.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/explore/explore_runs.hpp"
#include "snowflk/protocol.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/explore/explore_options.hpp"

namespace snowflk::host::cli {
namespace {

/// The default checkpoint path: the file being resumed, or one named after the strategy.
std::string default_checkpoint_path(const ExploreOptions& options) {
  if (!options.search.resume.empty()) return options.search.resume;
  return fmt::format("snowflk-explore-{}.search", flags_of(options.strategy).substr(2));
}

std::unique_ptr<Strategy> strategy_of(const ExploreOptions& options) {
  if (options.strategy == kPrioritiesStrategy) return explore_by_priorities(options.priorities);
  if (options.strategy == kForksStrategy) return explore_by_forks(options.forks);
  return explore_by_crash_points(options.crash_points);
}

Exit run(const Target& target, ExploreOptions options) {
  if (options.strategy == 0) {
    return fail_with(
        "choose how to explore: --exhaustive, --priorities, --crash-points or --forks (see "
        "--help)");
  }
  if (const std::string error_message = incompatible_option_error(options);
      !error_message.empty()) {
    return fail_with(error_message);
  }
  if (options.search.save.empty()) options.search.save = default_checkpoint_path(options);
  if (options.strategy == kExhaustiveStrategy) {
    const std::string unsupported_reason =
        target.error_if_unsupported(sim::WhiteBoxFeature::exhaustive_search);
    if (!unsupported_reason.empty()) return fail_with(unsupported_reason);
    return explore_exhaustive(target, options.exhaustive, options.search);
  }
  return explore_runs(target, *strategy_of(options), options.runs, options.search);
}

}  // namespace

void add_sim_explore(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("explore", "Model check Raft, or search event orders and crash points");
  const auto options = std::make_shared<ExploreOptions>();
  add_explore_options(*command, *options);
  set_action(*command, action, [options](const Target& target) { return run(target, *options); });
}

}  // namespace snowflk::host::cli

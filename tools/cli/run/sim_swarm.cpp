// `snowflk sim swarm`: random clusters and faults, each drawn from its seed.
#include <memory>

#include <CLI/CLI.hpp>

#include "sim/host/base/output.hpp"
#include "sim/host/search/time_scale.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/run/run_many.hpp"

namespace snowflk::host::cli {
namespace {

struct SimSwarmArguments : SeedsArguments {
  SwarmArguments swarm;
};

Exit run(const Target& target, const SimSwarmArguments& arguments) {
  const auto seeds = parse_seeds(arguments.seeds);
  if (!seeds) return fail_with("--seeds: " + seeds.error());
  const auto budget = parse_budget(arguments.budget);
  if (!budget) return budget.error();
  const auto loaded = with_scope_and_time_scale(
      swarm_scenario_from_options(target, arguments.swarm), arguments.scope, *budget);
  return loaded ? run_many(*loaded, *seeds, arguments) : loaded.error();
}

}  // namespace

void add_sim_swarm(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("swarm", "Run random clusters with random faults");
  command->footer("`help faults` explains the names in the line \"faults seed=N: ...\".");
  const auto arguments = std::make_shared<SimSwarmArguments>();
  command->add_option("--seeds", arguments->seeds, "The seeds to run, such as 1..5000")->required();
  add_swarm_options(*command, arguments->swarm);
  command->add_option("--budget", arguments->budget, "Stop after this time, such as 10m");
  command->add_option("--ledger", arguments->fault_coverage,
                      "Write fault coverage (counts by fault and protocol phase) to this file");
  add_seeds_options(*command, *arguments);
  command
      ->add_flag("--report", arguments->report,
                 "Print how often each fault was injected and each property was checked")
      ->excludes("--json");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli

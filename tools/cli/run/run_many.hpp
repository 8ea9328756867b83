// Runs many seeds and prints their results: `sim run --seeds` and `sim swarm`.
#pragma once

#include <string>

#include "sim/host/search/driver.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tools/cli/base/commands.hpp"

namespace CLI {
class Option;
}

namespace snowflk::host::cli {

/// The options shared by `sim run` and `sim swarm`.
struct SeedsArguments {
  std::string seeds;           // "1..50"; empty: not given
  std::string budget;          // a duration; empty: no limit
  std::string failures = ".";  // a directory, or "none"
  std::string twice = "5%";    // the fraction of seeds to run twice
  std::string fault_coverage;  // the fault coverage file; empty: none
  sim::Scope scope;
  unsigned jobs = 1;
  bool json = false;
  bool quiet = false;
  bool verbose = false;
  bool report = false;
};
/// Adds the options that `sim run` and `sim swarm` share.
void add_seeds_options(CLI::App& command, SeedsArguments& arguments);

void add_scope_options(CLI::App& command, sim::Scope& scope);
/// Adds only --time-scale, which add_scope_options() also includes.
CLI::Option* add_time_scale_option(CLI::App& command, sim::Scope& scope);

/// Which random worlds to run.
struct SwarmArguments {
  std::string mode = std::string{name_of(sim::Mode::swarm)};
};
void add_swarm_options(CLI::App& command, SwarmArguments& arguments);
/// Builds the swarm scenario, or prints a usage error.
OrExit<LoadedScenario> swarm_scenario_from_options(const Target& target,
                                                   const SwarmArguments& arguments);

/// Parses --twice into parts per million, or prints a usage error.
OrExit<u32> parse_rerun_ppm(const std::string& text);

/// Runs all seeds, and prints their results and a summary.
Exit run_many(const LoadedScenario& loaded, const sim::SeedRange& seeds,
              const SeedsArguments& arguments);

}  // namespace snowflk::host::cli

// Loads the scenario and seed of a run from a trace, a digest chain file or a scenario file.
#pragma once

#include <optional>
#include <string>

#include "sim/host/run/load_scenario.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::host {

struct LoadedRun {
  LoadedScenario loaded;
  u64 seed = 0;
  /// The recorded verdict, if the file has one.
  std::optional<sim::trace_file::TraceFooter> recorded = {};

  /// "seed 7 of swarm"
  [[nodiscard]] std::string origin() const {
    return fmt::format("seed {} of {}", seed, loaded.name);
  }
};

/// Loads the run in `file`, or prints an error. `seed` is the value of --seed, which only a
/// scenario accepts; if empty, the scenario's own seed is used.
OrExit<LoadedRun> load_run(const Target& target, const std::string& file, const std::string& seed);
/// Loads the scenario in the first line of a trace or a chain file, or prints why this build cannot
/// run it.
OrExit<LoadedScenario> load_recorded_scenario(const Target& target, const std::string& file,
                                              const sim::trace_file::Identity& identity);

}  // namespace snowflk::host

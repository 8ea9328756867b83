// The run that a file names: the file is a trace, a chain file, or a scenario with a seed.
#pragma once

#include <optional>
#include <string>

#include "sim/host/run/load_scenario.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::host {

struct FailedRun {
  Loaded loaded;
  u64 seed = 0;
  std::optional<sim::trace_file::Ending> recorded = {};  // how the run ended, if the file says so

  /// "seed 7 of swarm"
  [[nodiscard]] std::string origin() const {
    return fmt::format("seed {} of {}", seed, loaded.name);
  }
};

/// Loads the run that `file` names, or prints what is wrong. `seed` is what the command line says
/// for a scenario; if it is empty, the scenario's own seed is taken.
OrExit<FailedRun> load_failed_run(const Target& target, const std::string& file,
                                  const std::string& seed);
/// Loads the scenario in the first line of a trace or a chain file, or prints why this build cannot
/// run it.
OrExit<Loaded> load_recorded(const Target& target, const std::string& file,
                             const sim::trace_file::Identity& identity);

}  // namespace snowflk::host

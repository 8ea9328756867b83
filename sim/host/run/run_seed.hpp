// Runs one seed of a scenario in this process.
#pragma once

#include <functional>

#include "sim/host/run/run_report.hpp"

namespace snowflk::host {

/// Runs one seed. Two calls for the same seed must have the same result, or the seed fails.
using RunSeed = std::function<CompletedRun(u64 seed, const sim::scenario::RunSettings& settings)>;

/// Whether the run passed with an exemption from the convergence check, because the injected faults
/// provably made recovery impossible.
bool is_convergence_exempt(const CompletedRun& run);
/// Whether the run passed although the linearizability search hit its limit, so that the client
/// history was checked only against the log.
bool is_undecided(const CompletedRun& run);

/// Runs one seed in this process and measures the time.
CompletedRun run_timed(const LoadedScenario& loaded, u64 seed, sim::scenario::Watcher* watcher,
                       const sim::scenario::RunSettings& settings = {});
/// Like run_timed(), but recovers from a crash in user code. Only for single-run commands.
CompletedRun run_with_crash_guard(const LoadedScenario& loaded, u64 seed,
                                  sim::scenario::Watcher* watcher);

/// Whether the run has no violation, and its nodes could have shared global variables.
bool may_have_global_state(const CompletedRun& run);
/// If so, repeats it with isolated nodes, and adds any difference to `run`.
void check_global_state_in_worker(const RunSeed& run_seed, CompletedRun& run);

/// Runs seeds with run_timed(), optionally counting fault coverage. It borrows `loaded`.
RunSeed seed_runner(const LoadedScenario& loaded, bool with_fault_coverage);

}  // namespace snowflk::host

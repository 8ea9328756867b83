// Runs one seed of a scenario in this process.
#pragma once

#include <functional>

#include "sim/host/run/run_report.hpp"

namespace snowflk::host {

/// Runs one seed. Two calls for the same seed must have the same result, or the seed fails.
using RunSeed = std::function<Finished(u64 seed, const sim::scenario::RunManner& manner)>;

/// The run passed although the cluster did not converge: a certificate proves that no cluster
/// could.
bool is_excused(const Finished& run);
/// The run passed, but the search for an order of the clients' operations was cut short, so that
/// the log alone has checked them (judge_history.hpp).
bool is_undecided(const Finished& run);

/// Runs one seed in this process and measures the time.
Finished run_timed(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher,
                   const sim::scenario::RunManner& manner = {});
/// For the one run that a process shows. It also returns if a user's Raft crashes in a call.
Finished run_shown(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher);
/// Runs seeds with run_timed(), optionally counting fault coverage. It borrows `loaded`.
RunSeed seed_runner(const Loaded& loaded, bool with_fault_coverage);

}  // namespace snowflk::host

// Runs many seeds of one scenario in worker processes (sim/workers/runner.hpp) and judges each. A
// seed has the same result here as when it is run alone.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "sim/workers/runner.hpp"
#include "tools/cli/run/run_report.hpp"

namespace snowflk::tools {

/// Runs one seed. Two calls for the same seed must have the same result, or the seed fails.
using RunSeed = std::function<Finished(u64 seed, const sim::scenario::RunManner& manner)>;

struct JudgeOptions {
  sim::SeedRange seeds;
  u32 jobs = 1;
  u32 twice_ppm = 50'000;  // the share of seeds that are run twice, in millionths
  std::optional<std::chrono::nanoseconds> budget;  // after this time it ends early
  std::function<bool()> stop_asked;                // may be empty; it ends early when this is true
};

struct JudgeSummary {
  u64 passed = 0;
  u64 excused = 0;    // among those that passed
  u64 undecided = 0;  // among those that passed
  u64 failed = 0;
  u64 waived = 0;  // In so many runs a waived property did not hold.
  u64 twice = 0;   // how many were run twice
  u64 events = 0;
  u64 wall_ns = 0;
  std::vector<sim::AnswerCount> answers;  // of the runs that passed
  bool cut_short = false;                 // not every seed was run
  bool could_start = true;                // false: no process could be started
  Exit first_failure = Exit::pass;
};

/// Whether `seed` is run twice. Exactly `twice_ppm` of a million seeds in a row are, evenly spread,
/// whichever command runs them. REQUIRES: twice_ppm <= 1'000'000.
bool is_run_twice(u64 seed, u32 twice_ppm);

/// Runs all seeds and calls `report` with each result, in the order of the seeds, until it returns
/// false.
///
/// Some seeds are run twice. The second run now and then goes on from a copy of its world, and must
/// have the same digest and end in the same state as the first.
JudgeSummary judge_seeds(const RunSeed& run_seed, const JudgeOptions& options,
                         const std::function<bool(Finished&)>& report);

/// The run passed although the cluster did not converge: a certificate proves that no cluster
/// could.
bool is_excused(const Finished& run);
/// The run passed, but the search for an order of the clients' operations was cut short, so that
/// the log alone has judged them (judge_history.hpp).
bool is_undecided(const Finished& run);

/// Runs one seed in this process and measures the time.
Finished run_timed(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher,
                   const sim::scenario::RunManner& manner = {});
/// For the one run that a process shows. It also returns if a user's Raft crashes in a call.
Finished run_shown(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher);
/// The same, with a ledger.
Finished run_with_ledger(const Loaded& loaded, u64 seed, const sim::scenario::RunManner& manner);

}  // namespace snowflk::tools

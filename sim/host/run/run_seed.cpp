#include "sim/host/run/run_seed.hpp"

#include <chrono>

#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/fatal_call.hpp"
#include "sim/host/base/user_code.hpp"

namespace snowflk::host {

Finished run_timed(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher,
                   const sim::scenario::RunManner& manner) {
  const CurrentRun current{repeat_command(loaded, seed)};
  time_user_code();
  const auto begin = std::chrono::steady_clock::now();
  Finished finished;
  finished.result = sim::scenario::run(loaded.scenario, seed, watcher, manner);
  finished.wall_ns =
      static_cast<u64>((std::chrono::steady_clock::now() - begin) / std::chrono::nanoseconds{1});
  finished.usual_causes = loaded.target.system().nondeterminism_hint();
  return finished;
}

Finished run_shown(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher) {
  const FatalCall survives;
  return run_timed(loaded, seed, watcher);
}

RunSeed seed_runner(const Loaded& loaded, bool with_fault_coverage) {
  return [&loaded, with_fault_coverage](u64 seed, const sim::scenario::RunManner& manner) {
    if (!with_fault_coverage) return run_timed(loaded, seed, nullptr, manner);
    sim::scenario::Ledger ledger;
    Finished run = run_timed(loaded, seed, &ledger, manner);
    run.ledger = ledger.counts();
    return run;
  };
}

bool is_excused(const Finished& run) {
  return exit_of(run) == Exit::pass && !run.result.excuse.empty();
}

bool is_undecided(const Finished& run) {
  return exit_of(run) == Exit::pass && run.result.search_was_cut;
}

}  // namespace snowflk::host

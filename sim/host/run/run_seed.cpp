#include "sim/host/run/run_seed.hpp"

#include <chrono>

#include "sim/base/user/node_failure.hpp"
#include "sim/base/workers.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/host/base/crash_guard.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/scenario/run/twice.hpp"

namespace snowflk::host {

CompletedRun run_timed(const LoadedScenario& loaded, u64 seed, sim::scenario::Watcher* watcher,
                       const sim::scenario::RunSettings& settings) {
  const CurrentReproCommand current{repro_command(loaded, seed)};
  start_user_code_watchdog();
  const auto begin = std::chrono::steady_clock::now();
  CompletedRun completed_run;
  completed_run.result = sim::scenario::run(loaded.scenario, seed, watcher, settings);
  completed_run.wall_ns =
      static_cast<u64>((std::chrono::steady_clock::now() - begin) / std::chrono::nanoseconds{1});
  completed_run.nondeterminism_causes_hint = loaded.target.system().traits.nondeterminism_hint;
  return completed_run;
}

CompletedRun run_with_crash_guard(const LoadedScenario& loaded, u64 seed,
                                  sim::scenario::Watcher* watcher) {
  const CrashGuard crash_guard;
  return run_timed(loaded, seed, watcher);
}

bool may_have_global_state(const CompletedRun& run) {
  return exit_code_for(run) == Exit::pass && run.result.isolation != sim::Isolation::none;
}

void check_global_state_in_worker(const RunSeed& run_seed, CompletedRun& run) {
  if (!may_have_global_state(run)) return;
  const auto repeat = [&] {
    sim::discard_stderr();
    return pack(run_seed(run.result.seed, sim::scenario::kIsolatedRunSettings).result);
  };
  const auto isolated = sim::run_isolated(repeat, [] { return !StopSignals::was_requested(); });
  if (!isolated) return;
  if (isolated->status != sim::RunStatus::finished) {
    run.crash = isolated->text;
    return;
  }
  run.rerun_mismatch =
      check_global_state(run.result, unpack<sim::scenario::RunResult>(isolated->text));
}

RunSeed seed_runner(const LoadedScenario& loaded, bool with_fault_coverage) {
  return [&loaded, with_fault_coverage](u64 seed, const sim::scenario::RunSettings& settings) {
    if (!with_fault_coverage) return run_timed(loaded, seed, nullptr, settings);
    sim::scenario::FaultCoverageCollector fault_coverage;
    CompletedRun run = run_timed(loaded, seed, &fault_coverage, settings);
    run.fault_coverage = fault_coverage.counts();
    return run;
  };
}

bool is_convergence_exempt(const CompletedRun& run) {
  return exit_code_for(run) == Exit::pass && !run.result.convergence_skip_reason.empty();
}

bool is_undecided(const CompletedRun& run) {
  return exit_code_for(run) == Exit::pass && run.result.search_hit_limit;
}

}  // namespace snowflk::host

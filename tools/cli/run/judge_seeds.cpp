#include "tools/cli/run/judge_seeds.hpp"

#include "core/base/assert.hpp"
#include "sim/protocol/node_failure.hpp"
#include "sim/scenario/run/twice.hpp"
#include "tools/cli/base/current_run.hpp"
#include "tools/cli/base/fatal_call.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/run/pack_run.hpp"

namespace snowflk::tools {
namespace {

using Clock = std::chrono::steady_clock;

constexpr u64 kMillion = 1'000'000;

u64 nanoseconds_since(Clock::time_point begin) {
  return static_cast<u64>((Clock::now() - begin) / std::chrono::nanoseconds{1});
}

Finished finished_of(const sim::SeedResult& result) {
  if (result.status == sim::RunStatus::finished) return unpack(result.text);
  Finished run;
  run.result.seed = result.seed;
  run.crash = result.text;
  return run;
}

void count(const Finished& run, JudgeSummary& summary) {
  const Exit exit = exit_of(run);
  summary.events += run.result.events;
  (exit == Exit::pass ? summary.passed : summary.failed) += 1;
  if (exit == Exit::pass) sim::add_answers(run.result.answers, summary.answers);
  if (is_excused(run)) summary.excused += 1;
  if (is_undecided(run)) summary.undecided += 1;
  if (!run.result.waived.empty()) summary.waived += 1;
  if (run.twice) summary.twice += 1;
  if (summary.first_failure == Exit::pass) summary.first_failure = exit;
}

}  // namespace

Finished run_timed(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher,
                   const sim::scenario::RunManner& manner) {
  const CurrentRun current{repeat_command(loaded, seed)};
  time_user_code();
  const Clock::time_point begin = Clock::now();
  Finished finished;
  finished.result = sim::scenario::run(loaded.scenario, seed, watcher, manner);
  finished.wall_ns = nanoseconds_since(begin);
  return finished;
}

Finished run_shown(const Loaded& loaded, u64 seed, sim::scenario::Watcher* watcher) {
  const FatalCall survives;
  return run_timed(loaded, seed, watcher);
}

Finished run_with_ledger(const Loaded& loaded, u64 seed, const sim::scenario::RunManner& manner) {
  sim::scenario::Ledger ledger;
  Finished run = run_timed(loaded, seed, &ledger, manner);
  run.ledger = ledger.counts();
  return run;
}

bool is_excused(const Finished& run) {
  return exit_of(run) == Exit::pass && !run.result.excuse.empty();
}

bool is_undecided(const Finished& run) {
  return exit_of(run) == Exit::pass && run.result.search_was_cut;
}

bool is_run_twice(u64 seed, u32 twice_ppm) {
  SNOWFLK_ASSERT(twice_ppm <= kMillion);
  return (seed % kMillion) * twice_ppm % kMillion + twice_ppm >= kMillion;
}

JudgeSummary judge_seeds(const RunSeed& run_seed, const JudgeOptions& options,
                         const std::function<bool(Finished&)>& report) {
  const Clock::time_point begin = Clock::now();
  const auto work = [&](u64 seed) {
    if (!is_run_twice(seed, options.twice_ppm)) return pack(run_seed(seed, {}));
    Finished run = run_seed(seed, sim::scenario::kFirstOfTwo);
    const Finished again = run_seed(seed, sim::scenario::kSecondOfTwo);
    run.difference = sim::scenario::difference_of(run.result, again.result);
    return pack(run);
  };
  JudgeSummary summary;
  const auto emit = [&](const sim::SeedResult& result) {
    Finished run = finished_of(result);
    run.twice = is_run_twice(run.result.seed, options.twice_ppm);
    const bool more = report(run);
    count(run, summary);
    // Each further seed may wait as long.
    return more && (!run.result.violation || run.result.violation->rule != sim::kHangs);
  };
  const auto goes_on = [&] {
    if (options.stop_asked && options.stop_asked()) return false;
    return !options.budget || Clock::now() - begin < *options.budget;
  };
  summary.could_start = sim::run_seeds(options.seeds, options.jobs, work, emit, goes_on);
  summary.wall_ns = nanoseconds_since(begin);
  summary.cut_short =
      summary.passed + summary.failed < options.seeds.last - options.seeds.first + 1;
  return summary;
}

}  // namespace snowflk::tools

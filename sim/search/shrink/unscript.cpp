// Shrinker passes that replace scripted events with the simulator's automatic scheduling.
//
// A recording scripts every message, timer, read and disk operation, and each step depends on those
// before it. Few of them can be removed until their order is left to the simulator.
#include <algorithm>
#include <utility>

#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {
namespace {

/// The order of a disk's operations usually matters only within some interval. Lets them complete
/// automatically before and after it.
void unscript_disk_partly(ShrinkState& best, u32 node) {
  constexpr u64 kFinishStepsMin = 8;
  constexpr std::size_t kPositionsMax = 64;
  if (count_disk_completions(*best, node) < kFinishStepsMin) return;
  constexpr std::size_t kStepBudget = 32'000;  // Long schedules try fewer positions.
  const std::size_t position_count =
      std::clamp<std::size_t>(kStepBudget / best.size(), 4, kPositionsMax);
  const std::size_t stride = best.size() / position_count + 1;
  std::vector<RecordedRun> hold_candidates;
  for (std::size_t from = best.size(); from > stride; from -= stride) {
    hold_candidates.push_back(with_disk_held_from(*best, node, from - 1));
  }
  best.try_shorter_candidates("partly unscripted disk operations", std::move(hold_candidates));
  if (best.is_budget_exhausted()) return;
  std::vector<RecordedRun> release_candidates;
  for (std::size_t from = 1; from < best.size(); from += stride) {
    release_candidates.push_back(with_disk_released_from(*best, node, from));
  }
  best.try_shorter_candidates("partly unscripted disk operations", std::move(release_candidates));
}

bool can_unscript(const ShrinkState& best) {
  if (best.size() <= kReadableStepsMax) return false;
  if (!best->options.system->tuning.shrinks_event_order) return false;
  return !best->scenario.manual_scheduling.empty() ||
         count_steps(*best, scenario::Verb::manual_scheduling) != 0;
}

}  // namespace

void unscript_reads(ShrinkState& best) {
  if (!is_scripted_from_start(*best, "reads")) return;
  best.try_candidates("unscripted disk reads", {with_automatic_reads(*best)});
}

void unscript_streams(ShrinkState& best) {
  if (!is_scripted_from_start(*best, "streams")) return;
  best.try_candidates("unscripted peer connections", {with_automatic_streams(*best)});
}

void unscript_disks(ShrinkState& best) {
  if (!has_scripted_disk_steps(*best)) return;
  if (best.try_candidates("unscripted disk operations", {with_automatic_disks(*best, false),
                                                         with_automatic_disks(*best, true)})) {
    return;
  }
  for (u32 node = 1; node <= best->scenario.nodes && !best.is_budget_exhausted(); ++node) {
    if (count_disk_completions(*best, node) == 0) continue;
    if (best.try_candidates(
            "unscripted disk operations",
            {with_automatic_disk(*best, node, false), with_automatic_disk(*best, node, true)})) {
      continue;
    }
    unscript_disk_partly(best, node);
  }
}

void unscript_timers(ShrinkState& best) {
  constexpr u64 kWakeStepsMin = 16;
  const bool is_liveness_failure = best.failure().kind == ViolationKind::liveness;
  if (!is_liveness_failure && !best->options.system->tuning.shrinks_timers) return;
  if (count_steps(*best, scenario::Verb::wake) < kWakeStepsMin) return;
  std::vector<RecordedRun> candidates{with_automatic_timers_from(*best, 0)};
  for (std::size_t from = 1; from < best.size(); from *= 2) {
    candidates.push_back(with_automatic_timers_from(*best, from));
  }
  best.try_shorter_candidates("unscripted timers", std::move(candidates));
}

void unscript_polling(ShrinkState& best) {
  constexpr u64 kWakeStepsMin = 300;
  const u64 wakes = count_steps(*best, scenario::Verb::wake);
  if (wakes < kWakeStepsMin || wakes < best.size() / 3) return;
  // The failure may happen in the last timer, so the run must still last that long.
  RecordedRun candidate = *best;
  scenario::Step end{scenario::Verb::run};
  end.args<scenario::IntervalArgs>().interval = milliseconds(100);
  end.not_before = candidate.scenario.script.back().not_before;
  candidate.scenario.script.push_back(end);
  best.try_candidates("unscripted timers", {with_automatic_timers_from(candidate, 0)});
}

// Without scripted elections the seed decides who becomes leader, so try several seeds.
bool unscript_all(ShrinkState& best) {
  constexpr u64 kSeedsPerCandidate = 8;
  if (!can_unscript(best)) return false;
  best.begin("keeping only commands and faults");
  const RecordedRun run_with_all_nodes_up = with_only_commands_and_faults(*best);
  const RecordedRun run_with_silent_nodes_down =
      with_only_commands_and_faults(with_silent_nodes_down(*best));
  const bool has_silent_nodes = run_with_silent_nodes_down.scenario.script.size() !=
                                run_with_all_nodes_up.scenario.script.size();
  const auto make_candidate = [&](u64 index) {
    RecordedRun candidate = without_sessions(
        index < 2 * kSeedsPerCandidate ? run_with_all_nodes_up : run_with_silent_nodes_down);
    if (index >= kSeedsPerCandidate) {
      candidate = with_requests_to_leader(candidate, 0, candidate.scenario.script.size());
    }
    if (index % kSeedsPerCandidate != 0) candidate.options.seed = candidate.scenario.seed = index;
    return candidate;
  };
  return best
      .adopt_first_reproducing((has_silent_nodes ? 3 : 2) * kSeedsPerCandidate, make_candidate)
      .has_value();
}

void unscript_prefix(ShrinkState& best) {
  for (const std::string_view event_kind : {"messages", "reads"}) {
    if (!can_unscript(best)) return;
    std::vector<RecordedRun> candidates;
    for (std::size_t scripted_steps = 0; scripted_steps < best.size() * 3 / 4;
         scripted_steps = std::max(scripted_steps * 3 / 2, scripted_steps + 2)) {
      candidates.push_back(with_unscripted_prefix(*best, event_kind, best.size() - scripted_steps));
    }
    best.try_shorter_candidates("unscripted first steps", std::move(candidates));
  }
}

void unscript_suffix(ShrinkState& best) {
  if (!can_unscript(best)) return;
  const std::size_t suffix_min = std::max<std::size_t>(best.size() / 32, 4);
  std::vector<RecordedRun> candidates;
  for (std::size_t unscripted_steps = best.size() * 7 / 8; unscripted_steps > suffix_min;
       unscripted_steps = unscripted_steps * 2 / 3) {
    candidates.push_back(with_unscripted_suffix(*best, best.size() - unscripted_steps));
  }
  best.try_shorter_candidates("unscripted last steps", std::move(candidates));
}

// Tries each of the last few positions, because the failure may need a fault during compaction.
void insert_compaction(ShrinkState& best) {
  constexpr u64 kCompactionPositionsTried = 8;
  const NodeSettings& node = best->options.node;
  if (best.size() <= kReadableStepsMax || node.compacts_on_request) return;
  best.begin("forced compaction");
  best.adopt_first_reproducing(kCompactionPositionsTried, [&](u64 index) {
    return with_compaction(*best, best.size() - index);
  });
}

}  // namespace snowflk::sim::search

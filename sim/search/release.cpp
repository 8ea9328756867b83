#include "sim/search/release.hpp"

#include <algorithm>
#include <utility>

#include "sim/search/rewrites.hpp"
#include "sim/search/step_parts.hpp"

namespace snowflk::sim::search {
namespace {

/// The order of a disk's operations usually matters only within some interval. Lets them complete
/// automatically before and after it.
void release_disk_partly(Smallest& best, u32 node) {
  constexpr u64 kFinishesMany = 8;
  constexpr std::size_t kPlacesMax = 64;
  if (count_finishes(*best, node) < kFinishesMany) return;
  constexpr std::size_t kStepsRunMax = 32'000;  // step budget: long schedules try fewer positions
  const std::size_t places = std::clamp<std::size_t>(kStepsRunMax / best.size(), 4, kPlacesMax);
  const std::size_t stride = best.size() / places + 1;
  std::vector<Recording> later;
  for (std::size_t from = best.size(); from > stride; from -= stride) {
    later.push_back(with_disk_held_from(*best, node, from - 1));
  }
  best.attempt_smaller("partly unscripted disk operations", std::move(later));
  if (best.exhausted()) return;
  std::vector<Recording> sooner;
  for (std::size_t from = 1; from < best.size(); from += stride) {
    sooner.push_back(with_disk_released_from(*best, node, from));
  }
  best.attempt_smaller("partly unscripted disk operations", std::move(sooner));
}

bool may_lose_order(const Smallest& best) {
  if (best.size() <= kStepsFew) return false;
  if (!best->options.system->tuning().shrinks_order) return false;
  return !best->scenario.by_hand.empty() || count_steps(*best, scenario::Verb::by_hand) != 0;
}

}  // namespace

void release_reads(Smallest& best) {
  if (!has_by_hand(*best, "reads")) return;
  best.attempt("unscripted disk reads", {with_reads_by_themselves(*best)});
}

void release_streams(Smallest& best) {
  if (!has_by_hand(*best, "streams")) return;
  best.attempt("unscripted peer connections", {with_streams_by_themselves(*best)});
}

void release_disks(Smallest& best) {
  if (!drives_disks(*best)) return;
  if (best.attempt("disks", {with_disks_by_themselves(*best, false),
                             with_disks_by_themselves(*best, true)})) {
    return;
  }
  for (u32 node = 1; node <= best->scenario.nodes && !best.exhausted(); ++node) {
    if (count_finishes(*best, node) == 0) continue;
    if (best.attempt("disks", {with_disk_by_itself(*best, node, false),
                               with_disk_by_itself(*best, node, true)})) {
      continue;
    }
    release_disk_partly(best, node);
  }
}

void release_timers(Smallest& best) {
  constexpr u64 kWakesMany = 16;
  const bool is_stuck = best.failure().kind == ViolationKind::liveness;
  if (!is_stuck && !best->options.system->tuning().shrinks_timers) return;
  if (count_steps(*best, scenario::Verb::wake) < kWakesMany) return;
  std::vector<Recording> candidates{with_timers_from(*best, 0)};
  for (std::size_t from = 1; from < best.size(); from *= 2) {
    candidates.push_back(with_timers_from(*best, from));
  }
  best.attempt_smaller("timers", std::move(candidates));
}

// Without scripted elections the seed decides who becomes leader, so try several seeds.
bool release_everything(Smallest& best) {
  constexpr u64 kSeeds = 8;
  if (!may_lose_order(best)) return false;
  best.begin("only commands and faults");
  const Recording all_up = with_nothing_by_hand(*best);
  const Recording some_down = with_nothing_by_hand(with_silent_nodes_down(*best));
  const bool differ = some_down.scenario.script.size() != all_up.scenario.script.size();
  const auto make = [&](u64 index) {
    Recording drawn = without_sessions(index < 2 * kSeeds ? all_up : some_down);
    if (index >= kSeeds) drawn = with_leader_asked(drawn, 0, drawn.scenario.script.size());
    if (index % kSeeds != 0) drawn.options.seed = drawn.scenario.seed = index;
    return drawn;
  };
  return best.adopt_first((differ ? 3 : 2) * kSeeds, make).has_value();
}

void release_start(Smallest& best) {
  for (const std::string_view what : {"messages", "reads"}) {
    if (!may_lose_order(best)) return;
    std::vector<Recording> candidates;
    for (std::size_t exact = 0; exact < best.size() * 3 / 4;
         exact = std::max(exact * 3 / 2, exact + 2)) {
      candidates.push_back(with_free_start(*best, what, best.size() - exact));
    }
    best.attempt_smaller("unscripted first steps", std::move(candidates));
  }
}

void release_end(Smallest& best) {
  if (!may_lose_order(best)) return;
  const std::size_t least = std::max<std::size_t>(best.size() / 32, 4);
  std::vector<Recording> candidates;
  for (std::size_t freed = best.size() * 7 / 8; freed > least; freed = freed * 2 / 3) {
    candidates.push_back(with_free_end(*best, best.size() - freed));
  }
  best.attempt_smaller("unscripted last steps", std::move(candidates));
}

// Try the last few positions: a fault may have to interrupt the compaction.
void compact_by_hand(Smallest& best) {
  constexpr u64 kPlaces = 8;
  const NodeTimes& node = best->options.node;
  if (best.size() <= kStepsFew || !node.compacts || node.compacts_on_request) return;
  best.begin("forced compaction");
  best.adopt_first(kPlaces, [&](u64 index) { return with_compaction(*best, best.size() - index); });
}

}  // namespace snowflk::sim::search

#include "sim/search/smaller_world.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/base/pinned_bounds.hpp"
#include "sim/search/simpler_options.hpp"

namespace snowflk::sim::search {
namespace {

constexpr u64 kSeedsPerCut = 24;
constexpr u64 kSeedsPerQuickCut = 3;
constexpr u64 kProtocolSeedsPerCut = 400;  // Their runs are that much cheaper.
constexpr int kRoundsMax = 3;

template <class Number>
bool halve(Number& number, Number least) {
  if (number <= least) return false;
  number = std::max(number / 2, least);
  return true;
}

/// Each makes a world smaller. False: it cannot.
using Cut = bool (*)(WorldOptions&);
constexpr std::array<Cut, 9> kCuts{
    [](WorldOptions& world) { return std::exchange(world.workload.session_ppm, 0U) != 0; },
    [](WorldOptions& world) {
      world.faults.change_every = Duration{0};
      return std::exchange(world.node.founders, 0U) != 0;
    },
    [](WorldOptions& world) { return halve(world.chaos, milliseconds(250)); },
    [](WorldOptions& world) { return halve(world.workload.operations, 0U); },
    [](WorldOptions& world) {
      if (world.nodes <= 3) return false;
      world.nodes = 3;
      world.node.founders = std::min(world.node.founders, 3U);
      if (world.versions.size() > 3) world.versions.resize(3);
      for (u32* minority : {&world.faults.left_out_max, &world.disk.weak_nodes}) {
        *minority = std::min(*minority, 1U);
      }
      world.faults.rot_nodes_max =
          std::min(world.faults.rot_nodes_max, world.safety_only ? 3U : 1U);
      return true;
    },
    [](WorldOptions& world) { return halve(world.workload.clients, world.workload.readers + 1); },
    [](WorldOptions& world) { return halve(world.workload.pipeline, 1U); },
    [](WorldOptions& world) { return halve(world.workload.keys, 1U); },
    [](WorldOptions& world) { return halve(world.workload.value_bytes, 8U); },
};

class WorldShrinker {
 public:
  WorldShrinker(const scenario::Scenario& scenario, const Failure& failure, u64 runs_max,
                Effort& effort)
      : scenario_(scenario), failure_(failure), runs_max_(runs_max), effort_(effort) {}

  /// False: `best` has not changed.
  bool cut(WorldOptions& best, u64 seeds_max) {
    const u64 seeds = std::min(seeds_max, seeds_allowed());
    bool changed = false;
    for (const Cut make_smaller : kCuts) {
      for (WorldOptions next = best; make_smaller(next) && take(next, seeds, best); next = best) {
        changed = true;
      }
    }
    return changed;
  }

  void ship_bounds(WorldOptions& best) {
    for (const BoundRow& row : kBoundRows) {
      // NOLINTNEXTLINE(misc-const-correctness): the check overlooks pointers to members.
      WorldOptions next = best;
      u64& bound = next.node.*row.field.member;
      const u64 usual = kUsualBounds.*row.field.member;
      if (std::exchange(bound, usual) != usual) take(next, 1, best);
    }
  }

  [[nodiscard]] u64 runs_left() const { return runs_max_ - std::min(runs_max_, effort_.runs); }

 private:
  /// Forks and crash points name events of one run, and so belong to its seed.
  [[nodiscard]] u64 seeds_allowed() const {
    const scenario::Deviations& deviations = scenario_.deviations;
    if (!deviations.forks.empty() || deviations.crash_point) return 1;
    return scenario_.mode == Mode::protocol ? kProtocolSeedsPerCut : kSeedsPerCut;
  }

  bool take(const WorldOptions& next, u64 seeds, WorldOptions& best) {
    // A script may name any node of the cluster.
    if (invalid(next) || (next.nodes != best.nodes && !scenario_.script.empty())) return false;
    const auto make = [&](u64 index) {
      Recording tried{.scenario = scenario_, .options = next};
      if (index != 0) tried.options.seed = index;
      return tried;
    };
    const auto found = first_like(failure_, std::min(seeds, runs_left()), make, effort_);
    if (found) best = make(found->index).options;
    return found.has_value();
  }

  const scenario::Scenario& scenario_;
  const Failure& failure_;
  u64 runs_max_;
  Effort& effort_;
};

}  // namespace

WorldOptions smaller_world(const scenario::Scenario& scenario, const WorldOptions& options,
                           const Failure& failure, u64 runs_max, Effort& effort) {
  // Most runs pass, and most of their time goes into the healing and the trials at rest.
  Recording unhealed{.scenario = scenario, .options = options};
  unhealed.scenario.heal = false;
  const bool needs_healing = !try_out(unhealed, effort).failure.is_like(failure);
  const scenario::Scenario& tried = needs_healing ? scenario : unhealed.scenario;
  WorldShrinker shrinker{tried, failure, runs_max, effort};
  WorldOptions best = options;
  // A common failure survives most cuts, and then all later runs are cheap.
  effort.pass = "a smaller world";
  shrinker.cut(best, kSeedsPerQuickCut);
  for (int round = 0; round < kRoundsMax && shrinker.runs_left() != 0; ++round) {
    best = simpler_options(tried, best, failure, effort);
    effort.pass = "a smaller world";
    shrinker.ship_bounds(best);
    const bool is_thorough = round == 0 || scenario.mode == Mode::protocol;
    if (!shrinker.cut(best, is_thorough ? UINT64_MAX : kSeedsPerQuickCut)) break;
  }
  const bool fails =
      try_out({.scenario = scenario, .options = best}, effort).failure.is_like(failure);
  return fails || effort.stopped() ? best : options;
}

}  // namespace snowflk::sim::search

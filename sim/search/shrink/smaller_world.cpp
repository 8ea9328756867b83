#include "sim/search/shrink/smaller_world.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>
#include <vector>

#include "core/base/prng.hpp"
#include "sim/base/options.hpp"
#include "sim/search/recording/attempt.hpp"
#include "sim/search/shrink/simpler_options.hpp"

namespace snowflk::sim::search {
namespace {

// Changes to a world's options that may make a failure occur sooner.

/// Reduces one aspect of the options. Returns false if it cannot be reduced further.
using Reduction = bool (*)(WorldOptions&);

constexpr Duration kFaultPhaseMin = milliseconds(250);

template <class Number>
bool halve(Number& number, Number minimum) {
  if (number <= minimum) return false;
  number = std::max(number / 2, minimum);
  return true;
}

bool reduce_nodes(WorldOptions& world, u32 nodes) {
  if (world.nodes <= nodes) return false;
  world.nodes = nodes;
  world.node.initial_members = std::min(world.node.initial_members, nodes);
  if (world.versions.size() > nodes) world.versions.resize(nodes);
  const u32 minority = (nodes - 1) / 2;
  for (u32* count : {&world.faults.permanent_faults_max, &world.disk.weak_nodes}) {
    *count = std::min(*count, minority);
  }
  world.faults.corruptible_nodes_max =
      std::min(world.faults.corruptible_nodes_max, world.safety_only ? nodes : minority);
  return true;
}

constexpr std::array<Reduction, 10> kReductions{
    [](WorldOptions& world) { return std::exchange(world.workload.session_ppm, 0U) != 0; },
    [](WorldOptions& world) {
      world.faults.membership_change_every = Duration{0};
      return std::exchange(world.node.initial_members, 0U) != 0;
    },
    [](WorldOptions& world) { return halve(world.chaos, kFaultPhaseMin); },
    [](WorldOptions& world) { return halve(world.workload.operations, 0U); },
    [](WorldOptions& world) { return reduce_nodes(world, 3); },
    [](WorldOptions& world) { return halve(world.workload.clients, world.workload.readers + 1); },
    [](WorldOptions& world) { return halve(world.workload.pipeline, 1U); },
    [](WorldOptions& world) { return halve(world.workload.keys, 1U); },
    [](WorldOptions& world) { return halve(world.workload.value_bytes, 8U); },
    [](WorldOptions& world) { return std::exchange(world.workload.long_value_bytes, 0U) != 0; },
};

/// Disables a random fault class or doubles its rate. More than one fault per election timeout adds
/// little, so that is the cap.
void vary_faults(WorldOptions& world, Prng& random) {
  std::vector<Duration*> intervals;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (world.faults.*spec.every != Duration{0}) intervals.push_back(&(world.faults.*spec.every));
  }
  if (intervals.empty()) return;
  Duration& every = *intervals[random.below(intervals.size())];
  if (random.chance({1, 2})) {
    halve(every, world.node.election_timeout_min);
  } else {
    every = Duration{0};
  }
}

/// Halves the fault injection phase and doubles the fault rates, and optionally the request rate.
void compress_time(WorldOptions& world, bool with_requests) {
  if (!halve(world.chaos, kFaultPhaseMin)) return;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    halve(world.faults.*spec.every, world.node.election_timeout_min);
  }
  for (Duration* mean_duration : {&world.faults.down_mean, &world.faults.cut_mean}) {
    halve(*mean_duration, world.node.election_timeout_max);
  }
  if (with_requests) halve(world.workload.think_mean, microseconds(100));
}

/// All reductions: of the fault injection phase, the cluster size and the workload.
std::span<const Reduction> world_reductions() { return kReductions; }

/// Returns `world` with a new seed and a few random changes: reductions, a disabled fault class, or
/// more frequent faults and requests. The result is valid if `world` is.
WorldOptions random_variant(const WorldOptions& world, u64 seed) {
  Prng random{seed, 0, 0};
  WorldOptions variant_options = world;
  for (u64 compression_count = random.below(4); compression_count > 0; --compression_count) {
    compress_time(variant_options, random.chance({1, 2}));
  }
  while (random.chance({1, 3})) variant_options.workload.operations /= 4;
  if (random.chance({1, 2})) reduce_nodes(variant_options, 3 + static_cast<u32>(random.below(3)));
  while (random.chance({1, 2})) vary_faults(variant_options, random);
  for (const Reduction reduction : kReductions) {
    if (random.chance({1, 8})) reduction(variant_options);
  }
  if (invalid(variant_options)) variant_options = world;
  variant_options.seed = seed;
  return variant_options;
}

constexpr u64 kSeedsPerQuickReduction = 3;
constexpr u64 kEventsPerReduction = 60'000;  // A budget: long runs try fewer seeds.
constexpr int kRoundsMax = 3;
constexpr u64 kShortScheduleSteps = 400;  // short enough for delta debugging to work well
constexpr u64 kVariantsPerBatch = 16;
constexpr u64 kVariantsWithoutProgressMax = 600;
constexpr u64 kVariantEventBudget = 1'500'000;  // event budget for all variants together
constexpr u64 kEndProbeEvents = 4'000;          // approximate cost of the end-of-run probes
constexpr Duration kExtraTimeWithoutProbe = seconds(5);

class WorldShrinker {
 public:
  WorldShrinker(const scenario::Scenario& scenario, const Failure& failure, u64 runs_max,
                SearchContext& context)
      : scenario_(scenario), failure_(failure), runs_max_(runs_max), context_(context) {}

  /// Applies each reduction repeatedly while the failure reproduces. Returns true if `best`
  /// changed.
  bool apply_reductions(WorldOptions& best, u64 seeds_max) {
    bool changed = false;
    for (const Reduction reduction : world_reductions()) {
      const u64 seeds_in_budget = std::max(kEventsPerReduction / std::max<u64>(events_per_run_, 1),
                                           kSeedsPerQuickReduction);
      const u64 seeds = std::min({seeds_max, seeds_allowed(), seeds_in_budget});
      for (WorldOptions next = best; reduction(next) && try_adopt(next, seeds, best); next = best) {
        changed = true;
      }
    }
    return changed;
  }

  /// Faults continue during the connection probe, so any failure can occur there, but its events
  /// cannot be recorded. Looks for the same failure in a longer run without the probe.
  void drop_connection_probe(WorldOptions& best) {
    WorldOptions next = best;
    next.chaos = best.chaos + kExtraTimeWithoutProbe;
    if (std::exchange(next.node.runs_connection_probe, false)) {
      try_adopt(next, seeds_allowed(), best);
    }
  }

  void reset_limits(WorldOptions& best) {
    for (const BoundRow& spec : kBoundRows) {
      // NOLINTNEXTLINE(misc-const-correctness): the check overlooks pointers to members.
      WorldOptions next = best;
      u64& bound = next.node.*spec.field.member;
      const u64 default_limit = kProductionBounds.*spec.field.member;
      if (std::exchange(bound, default_limit) != default_limit) try_adopt(next, 1, best);
    }
  }

  /// Repeatedly replaces `best` with a random variant that fails in fewer steps. The budget counts
  /// events, so short runs get more attempts.
  void find_earlier_failure(WorldOptions& best) {
    // Scripts, forks and crash points refer to times and events of this exact run.
    if (seeds_allowed() == 1 || !scenario_.script.empty()) return;
    u64 steps = end_at_failure(best);
    const u64 events_before = context_.events;
    u64 next = 0;
    for (u64 end = kVariantsWithoutProgressMax; steps > kShortScheduleSteps;) {
      const u64 events =
          context_.events - events_before + (scenario_.heal ? next * kEndProbeEvents : 0);
      const u64 attempt_count = std::min(kVariantsPerBatch, runs_left());
      if (next >= end || events >= kVariantEventBudget || attempt_count == 0 ||
          context_.stopped()) {
        return;
      }
      const auto make_candidate = [&](u64 index) {
        return RecordedRun{.scenario = scenario_, .options = random_variant(best, next + index)};
      };
      const auto found =
          first_reproducing_candidate(failure_, attempt_count, make_candidate, context_);
      if (!found) {
        next += attempt_count;
        continue;
      }
      WorldOptions variant_options = make_candidate(found->index).options;
      next += found->index + 1;
      const u64 variant_steps = end_at_failure(variant_options);
      if (variant_steps >= steps) continue;
      steps = variant_steps;
      best = std::move(variant_options);
      end = next + kVariantsWithoutProgressMax;
    }
  }

  [[nodiscard]] u64 runs_left() const { return runs_max_ - std::min(runs_max_, context_.runs); }

 private:
  /// Forks and crash points refer to events of one run, so they rule out trying other seeds.
  [[nodiscard]] u64 seeds_allowed() const {
    const scenario::Deviations& deviations = scenario_.deviations;
    if (!deviations.forks.empty() || deviations.crash_point) return 1;
    return scenario_.system().tuning.seeds_per_reduction;
  }

  /// Ends the fault injection phase at the time of the failure. Returns the number of steps up to
  /// the failure, or up to the end of that phase.
  u64 end_at_failure(WorldOptions& world) {
    scenario::Scenario scenario_without_healing = scenario_;
    scenario_without_healing.heal = false;
    Recorder recorder{ReadScheduling::automatic};
    run_guarded(scenario_without_healing, world, &recorder, context_);
    const auto script = recorder.recording(scenario_without_healing, world, false).scenario.script;
    if (script.empty()) return 0;
    WorldOptions shorter = world;
    shorter.chaos = Duration{script.back().not_before.value} + milliseconds(1);
    if (shorter.chaos < world.chaos) try_adopt(shorter, 1, world);
    return script.size();
  }

  bool try_adopt(const WorldOptions& next, u64 seeds, WorldOptions& best) {
    // A script may refer to any node, so its cluster size must not change.
    if (invalid(next) || (next.nodes != best.nodes && !scenario_.script.empty())) return false;
    const auto make_candidate = [&](u64 index) {
      RecordedRun candidate{.scenario = scenario_, .options = next};
      if (index != 0) candidate.options.seed = index;
      return candidate;
    };
    const u64 runs = context_.runs;
    const u64 events = context_.events;
    const auto found = first_reproducing_candidate(failure_, std::min(seeds, runs_left()),
                                                   make_candidate, context_);
    const u64 probe_events = scenario_.heal ? kEndProbeEvents : 0;
    if (context_.runs > runs) {
      events_per_run_ = (context_.events - events) / (context_.runs - runs) + probe_events;
    }
    if (found) best = make_candidate(found->index).options;
    return found.has_value();
  }

  const scenario::Scenario& scenario_;
  const Failure& failure_;
  u64 runs_max_;
  SearchContext& context_;
  u64 events_per_run_ = 0;  // mean events per run in the latest attempts
};

}  // namespace

WorldOptions smaller_world(const scenario::Scenario& scenario, const WorldOptions& options,
                           const Failure& failure, u64 runs_max, SearchContext& context) {
  // Skip healing and the end-of-run probes if possible: they dominate the cost of passing runs.
  RecordedRun scenario_without_healing{.scenario = scenario, .options = options};
  scenario_without_healing.scenario.heal = false;
  const bool needs_healing =
      !run_candidate(scenario_without_healing, context).failure.is_same_failure(failure);
  const scenario::Scenario& candidate =
      needs_healing ? scenario : scenario_without_healing.scenario;
  WorldShrinker shrinker{candidate, failure, runs_max, context};
  WorldOptions best = options;
  // Try few seeds first: a frequent failure survives most reductions, which makes later runs cheap.
  context.pass = "reducing the cluster and workload";
  shrinker.apply_reductions(best, kSeedsPerQuickReduction);
  for (int round = 0; round < kRoundsMax && shrinker.runs_left() != 0; ++round) {
    best = simpler_options(candidate, best, failure, context);
    context.pass = "reducing the cluster and workload";
    shrinker.drop_connection_probe(best);
    shrinker.reset_limits(best);
    const u64 seeds = round == 0 ? UINT64_MAX : scenario.system().tuning.seeds_per_later_reduction;
    const bool was_reduced = shrinker.apply_reductions(best, seeds);
    if (round == 0) shrinker.find_earlier_failure(best);
    if (round > 0 && !was_reduced) break;
  }
  const bool still_fails = run_candidate({.scenario = scenario, .options = best}, context)
                               .failure.is_same_failure(failure);
  return still_fails || context.stopped() ? best : options;
}

}  // namespace snowflk::sim::search

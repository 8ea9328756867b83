#include "sim/search/shrink/world_reductions.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "core/base/prng.hpp"

namespace snowflk::sim::search {
namespace {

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

}  // namespace

std::span<const Reduction> world_reductions() { return kReductions; }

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

}  // namespace snowflk::sim::search

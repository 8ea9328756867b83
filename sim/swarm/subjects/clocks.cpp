// Generates clock faults and clock-dependent features such as leases.
#include "sim/base/log_uniform.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

constexpr u32 kLargestDrift = 50'000;  // in parts per million

/// Lease bugs are most likely to show with maximum clock drift and the earliest possible elections.
void use_leases(Prng prng, WorldOptions& options) {
  NodeSettings& node = options.node;
  node.leases = true;
  if (prng.chance({1, 2})) options.clock.drift_ppm_max = kLargestDrift;
  const bool drift_changes = options.faults.drift_change_every != Duration{0};
  node.lease_drift_ppm = drift_changes ? kLargestDrift : options.clock.drift_ppm_max;
  if (prng.chance({1, 3}) && node.check_quorum && !needs_steady_leader(options)) {
    node.leader_stickiness = false;
  }
}

}  // namespace

void draw_clock_errors(GeneratorState& draft) {
  const u32 drift = draft.maybe(200, kLargestDrift);
  if (drift != 0) draft.options.clock.drift_ppm_max = drift;
  if (draft.sample_enabled()) draft.options.clock.wall_offset_max = seconds(10);
}

void draw_drift_changes(GeneratorState& draft) {
  draft.options.faults.drift_change_every = draft.maybe(seconds(1), seconds(30));
}

void draw_clock_jumps(GeneratorState& draft) {
  draft.options.faults.clock_jump_every = draft.maybe(seconds(1), seconds(30));
}

void draw_clock_leaps(GeneratorState& draft) {
  if (!draft.sample_enabled()) return;
  draft.options.faults.clock_jump_every = log_uniform(draft.prng, milliseconds(250), seconds(8));
  draft.options.faults.clock_leap = log_uniform(draft.prng, seconds(60), seconds(36'000'000));
}

/// Keeps most clocks accurate. Log timestamps then lag and jump only after restarts or clock skew.
void draw_accurate_clocks(GeneratorState& draft) {
  if (!draft.sample_enabled()) return;
  ClockOptions& clock = draft.options.clock;
  clock.synchronized = clock.majority_right = true;
  clock.wall_offset_max = draft.maybe(milliseconds(250), seconds(4000));
  if (draft.options.node.leases) clock.majority_right = draft.prng.chance({1, 2});
}

void enable_majority_clock(GeneratorState& draft) { draft.options.node.agrees_on_time = true; }

void draw_leases(GeneratorState& draft) {
  if (draft.sample_enabled()) use_leases(draft.side_stream(3), draft.options);
}

/// Rounds event times and disables drift, so that timeouts coincide with other events.
void draw_time_rounding(GeneratorState& draft) {
  if (!draft.sample_enabled() || needs_steady_leader(draft.options)) return;
  draft.options.clock.tick = milliseconds(1);
  draft.options.clock.drift_ppm_max = 0;
}

}  // namespace snowflk::sim::swarm

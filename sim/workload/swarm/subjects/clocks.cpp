// Generates clock faults and clock-dependent features such as leases.
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

constexpr u32 kGeneratedDriftPpmMax = 50'000;  // in parts per million

/// Lease bugs are most likely to show with maximum clock drift and the earliest possible elections.
void use_leases(Prng prng, WorldOptions& options) {
  NodeSettings& node = options.node;
  node.leases = true;
  if (prng.chance({1, 2})) options.clock.drift_ppm_max = kGeneratedDriftPpmMax;
  const bool drift_changes = options.faults.drift_change_every != Duration{0};
  node.lease_drift_ppm = drift_changes ? kGeneratedDriftPpmMax : options.clock.drift_ppm_max;
  if (prng.chance({1, 3}) && node.check_quorum && !needs_stable_leader(options)) {
    node.leader_stickiness = false;
  }
}

}  // namespace

void draw_clock_errors(GeneratorState& state) {
  const u32 drift = state.sample_or_zero(200, kGeneratedDriftPpmMax);
  if (drift != 0) state.options.clock.drift_ppm_max = drift;
  if (state.sample_enabled()) state.options.clock.wall_offset_max = seconds(10);
}

void draw_drift_changes(GeneratorState& state) {
  state.options.faults.drift_change_every = state.sample_or_zero(seconds(1), seconds(30));
}

void draw_clock_jumps(GeneratorState& state) {
  state.options.faults.clock_jump_every = state.sample_or_zero(seconds(1), seconds(30));
}

void draw_large_clock_jumps(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  state.options.faults.clock_jump_every = log_uniform(state.prng, milliseconds(250), seconds(8));
  state.options.faults.clock_leap = log_uniform(state.prng, seconds(60), seconds(36'000'000));
}

/// Keeps most clocks accurate. Log timestamps then lag and jump only after restarts or clock skew.
void draw_accurate_clocks(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  ClockOptions& clock = state.options.clock;
  clock.synchronized = clock.majority_is_accurate = true;
  clock.wall_offset_max = state.sample_or_zero(milliseconds(250), seconds(4000));
  if (state.options.node.leases) clock.majority_is_accurate = state.prng.chance({1, 2});
}

void draw_leases(GeneratorState& state) {
  if (state.sample_enabled()) use_leases(state.prng, state.options);
}

/// Rounds event times and disables drift, so that timeouts coincide with other events.
void draw_time_rounding(GeneratorState& state) {
  if (!state.sample_enabled() || needs_stable_leader(state.options)) return;
  state.options.clock.tick = milliseconds(1);
  state.options.clock.drift_ppm_max = 0;
}

}  // namespace snowflk::sim::swarm

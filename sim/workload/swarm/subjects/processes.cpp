// Generator steps and stress profiles for crashes, pauses and permanent node failures.
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_crashes_and_pauses(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  faults.process_crash_every = state.sample_or_zero(seconds(1), seconds(60));
  faults.machine_crash_every = state.sample_or_zero(seconds(1), seconds(60));
  faults.power_cut_every = state.sample_or_zero(seconds(1), seconds(20));
  faults.down_mean = log_uniform(state.prng, milliseconds(20), seconds(2));
  faults.pause_every = state.sample_or_zero(seconds(3), seconds(60));
  faults.pause_mean = log_uniform(state.prng, milliseconds(20), seconds(2));
}

void draw_crashes_at_effects(GeneratorState& state) {
  state.options.faults.effect_crash_every = state.sample_or_zero(seconds(1), seconds(30));
}

void draw_crash_loops(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  faults.crash_loop_every = state.sample_or_zero(seconds(1), seconds(8));
  const Duration uptime = log_uniform(state.prng, milliseconds(30), milliseconds(500));
  if (faults.crash_loop_every != Duration{0}) faults.crash_loop_uptime_mean = uptime;
}

void draw_permanent_faults(GeneratorState& state) {
  const u32 minority = minority_of(state.options.nodes);
  const bool enabled = state.sample_enabled();
  const u32 faulty_count = minority == 0 ? 0 : static_cast<u32>(1 + state.prng.below(minority));
  if (enabled) state.options.faults.permanent_faults_max = faulty_count;
}

/// Crash loops with delayed replies, so that a restarted node gets replies meant for its previous
/// process.
void crash_with_late_replies(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.crash_loop_every = log_uniform(prng, milliseconds(100), milliseconds(400));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(50), milliseconds(300));
  options.network.delay_min = microseconds(100);
  options.network.delay_mean = log_uniform(prng, milliseconds(1), milliseconds(8));
  options.network.late_answer_ppm = 1'000'000;
  options.network.late_answer_delay = log_uniform(prng, milliseconds(50), milliseconds(300));
  options.workload.pinned_client_ppm = 1'000'000;
  use_read_heavy_workload(prng, options.workload);
}

/// Crash loops with slow disks and some power failures, to catch metadata that is overwritten
/// before it is durable.
void crash_while_writing(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  faults.crash_loop_every = log_uniform(prng, milliseconds(100), milliseconds(400));
  faults.crash_loop_uptime_mean = log_uniform(prng, milliseconds(50), milliseconds(300));
  faults.crash_loop_power_loss_ppm = 300'000;
  options.disk.write_mean = log_uniform(prng, milliseconds(2), milliseconds(20));
  options.disk.sync_mean = log_uniform(prng, milliseconds(2), milliseconds(20));
  options.network.delay_min = options.network.delay_mean = microseconds(200);
  options.workload.clients = 1;
  options.workload.operations = 60;
}

/// Silently corrupts the state machines of a minority during crashes and leader changes.
void inject_state_divergence(Prng prng, WorldOptions& options) {
  use_steady_write_workload(prng, options);
  FaultOptions& faults = options.faults;
  faults.corruptible_nodes_max = minority_of(options.nodes);
  faults.diverge_every = log_uniform(prng, milliseconds(200), seconds(2));
  faults.process_crash_every = random_interval_or_zero(prng, seconds(2), seconds(16));
  faults.machine_crash_every = random_interval_or_zero(prng, seconds(2), seconds(16));
  faults.effect_crash_every = random_interval_or_zero(prng, seconds(1), seconds(8));
  faults.partition_every = random_interval_or_zero(prng, seconds(2), seconds(8));
  options.converge_within = seconds(60);
}

}  // namespace snowflk::sim::swarm

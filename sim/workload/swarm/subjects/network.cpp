// Generates network options: delays, per-message faults and partitions.
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_delays(GeneratorState& state) {
  state.options.network.delay_min = log_uniform(state.prng, microseconds(20), milliseconds(30));
  state.options.network.delay_mean = log_uniform(state.prng, microseconds(50), milliseconds(100));
}

void draw_message_faults(GeneratorState& state) {
  NetworkOptions& network = state.options.network;
  network.loss_ppm = state.sample_or_zero(1'000, 300'000);
  network.duplicate_ppm = state.sample_or_zero(1'000, 200'000);
  network.reorder_ppm = state.sample_or_zero(1'000, 500'000);
  network.tail_ppm = state.sample_or_zero(1'000, 20'000);
  network.flip_ppm = state.sample_or_zero(1'000, 10'000);
}

void draw_long_message_delays(GeneratorState& state) {
  state.options.network.straggler_ppm = state.sample_or_zero(2'000, 100'000);
  state.options.network.straggler_delay = log_uniform(state.prng, milliseconds(200), seconds(4));
}

/// Delayed duplicate replies matter most when nodes restart quickly after a crash.
void draw_late_replies(GeneratorState& state) {
  NetworkOptions& network = state.options.network;
  network.late_answer_ppm = state.sample_or_zero(20'000, 400'000);
  const Duration delay = log_uniform(state.prng, milliseconds(20), milliseconds(1'000));
  if (network.late_answer_ppm != 0) network.late_answer_delay = delay;
}

void draw_forged_messages(GeneratorState& state) {
  state.options.network.forged_message_ppm = state.sample_or_zero(500, 20'000);
}

void draw_bandwidth_limit(GeneratorState& state) {
  state.options.network.bytes_per_second = state.sample_or_zero(32'000, 128'000);
}

void draw_short_queues(GeneratorState& state) {
  state.options.network.queue_max = state.sample_or_zero(2, 6);
  state.options.network.drop_oldest = state.prng.chance({1, 2});
}

void draw_partitions(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  faults.partition_every = state.sample_or_zero(milliseconds(500), seconds(10));
  faults.one_way_every = state.sample_or_zero(seconds(1), seconds(20));
  faults.jam_every = state.sample_or_zero(seconds(1), seconds(20));
  faults.client_cut_every = state.sample_or_zero(seconds(1), seconds(20));
  faults.cut_mean = log_uniform(state.prng, milliseconds(100), seconds(4));
  faults.reset_every = state.sample_or_zero(milliseconds(500), seconds(20));
}

void draw_partial_partitions(GeneratorState& state) {
  state.options.faults.partial_partition_every = state.sample_or_zero(seconds(1), seconds(10));
  state.options.faults.swizzle_every = state.sample_or_zero(seconds(1), seconds(16));
}

void draw_leader_changes(GeneratorState& state) {
  state.options.faults.forced_leader_change_every = state.sample_or_zero(seconds(1), seconds(8));
}

/// Leaders are deposed often, and the election timeouts lie so close together that many votes
/// split.
void draw_election_storms(GeneratorState& state) {
  WorldOptions& options = state.options;
  const Duration every = log_uniform(state.prng, milliseconds(200), seconds(1));
  if (!state.sample_enabled()) return;
  options.faults.forced_leader_change_every = every;
  const Duration vote_request_time = options.network.delay_min + options.network.delay_mean +
                                     options.disk.sync_mean + options.clock.tick;
  NodeSettings& node = options.node;
  node.election_timeout_min =
      std::max(node.election_timeout_min,
               node.election_timeout_max - std::max(vote_request_time * 8, milliseconds(3)));
}

void draw_message_type_loss(GeneratorState& state) {
  state.options.faults.message_type_loss_every = state.sample_or_zero(seconds(1), seconds(8));
}

}  // namespace snowflk::sim::swarm

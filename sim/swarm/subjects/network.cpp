// Generates network options: delays, per-message faults and partitions.
#include "sim/base/log_uniform.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_delays(GeneratorState& draft) {
  draft.options.network.delay_min = log_uniform(draft.prng, microseconds(20), milliseconds(30));
  draft.options.network.delay_mean = log_uniform(draft.prng, microseconds(50), milliseconds(100));
}

void draw_message_faults(GeneratorState& draft) {
  NetworkOptions& network = draft.options.network;
  network.loss_ppm = draft.maybe(1'000, 300'000);
  network.duplicate_ppm = draft.maybe(1'000, 200'000);
  network.reorder_ppm = draft.maybe(1'000, 500'000);
  network.tail_ppm = draft.maybe(100, 2'000);
  network.flip_ppm = draft.maybe(100, 1'000);
}

void draw_stragglers(GeneratorState& draft) {
  draft.options.network.straggler_ppm = draft.maybe(2'000, 100'000);
  draft.options.network.straggler_delay = log_uniform(draft.prng, milliseconds(200), seconds(4));
}

/// Delayed duplicate replies matter most when nodes restart quickly after a crash.
void draw_late_replies(GeneratorState& draft) {
  NetworkOptions& network = draft.options.network;
  network.late_answer_ppm = draft.maybe(20'000, 400'000);
  const Duration delay = log_uniform(draft.prng, milliseconds(20), milliseconds(1'000));
  if (network.late_answer_ppm != 0) network.late_answer_delay = delay;
}

void draw_forged_messages(GeneratorState& draft) {
  draft.options.network.impossible_ppm = draft.maybe(500, 20'000);
}

void draw_bandwidth_limit(GeneratorState& draft) {
  draft.options.network.bytes_per_second = draft.maybe(64'000, 256'000);
}

/// The full command mix writes less data, but should still saturate a bandwidth-limited link.
void halve_bandwidth(GeneratorState& draft) { draft.options.network.bytes_per_second /= 2; }

void draw_short_queues(GeneratorState& draft) {
  draft.options.network.queue_max = draft.maybe(2, 16);
  draft.options.network.drop_oldest = draft.prng.chance({1, 2});
}

void draw_partitions(GeneratorState& draft) {
  FaultOptions& faults = draft.options.faults;
  faults.partition_every = draft.maybe(milliseconds(500), seconds(10));
  faults.one_way_every = draft.maybe(seconds(1), seconds(20));
  faults.jam_every = draft.maybe(seconds(1), seconds(20));
  faults.client_cut_every = draft.maybe(seconds(1), seconds(20));
  faults.cut_mean = log_uniform(draft.prng, milliseconds(100), seconds(4));
  faults.reset_every = draft.maybe(milliseconds(500), seconds(20));
}

void draw_partial_partitions(GeneratorState& draft) {
  draft.options.faults.shape_every = draft.maybe(seconds(1), seconds(10));
  draft.options.faults.swizzle_every = draft.maybe(seconds(1), seconds(16));
}

void draw_leader_changes(GeneratorState& draft) {
  draft.options.faults.coup_every = draft.maybe(seconds(1), seconds(8));
}

void draw_message_type_loss(GeneratorState& draft) {
  draft.options.faults.kind_loss_every = draft.maybe(seconds(1), seconds(8));
}

}  // namespace snowflk::sim::swarm

// Generates the node configuration.
#include <algorithm>
#include <bit>
#include <iterator>

#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

/// Keeps "broadcastTime << electionTimeout" (§5.6): a timeout covers at least three round trips.
void draw_timeouts_and_sizes(GeneratorState& state) {
  Prng& prng = state.prng;
  NodeSettings& node = state.options.node;
  const Duration one_way_delay = state.options.network.delay_min + state.options.network.delay_mean;
  const i64 sampled_factor = static_cast<i64>(1 + prng.below(3));
  const i64 timeout_factor =
      std::max(sampled_factor, 1 + one_way_delay.value * 6 / milliseconds(150).value);
  node.election_timeout_min = milliseconds(150) * timeout_factor;
  node.election_timeout_max = milliseconds(300) * timeout_factor;
  node.heartbeat_interval = milliseconds(50) * timeout_factor;
  node.park_timeout = log_uniform(prng, milliseconds(100), milliseconds(900));
  node.request_timeout = log_uniform(prng, milliseconds(500), seconds(4));
  node.segment_bytes = 64ULL << (10 + prng.below(4));
  node.batch_bytes_max = node.segment_bytes / 4;
  node.value_cache_bytes = log_uniform(prng, 1 << 10, 256 << 10);
}

/// Shortens the time for which a node queues a request while it knows no leader, so that some
/// queued requests time out during an election and others do not.
void draw_short_leader_wait(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  state.options.node.park_timeout = log_uniform(state.prng, milliseconds(4), milliseconds(100));
}

/// With small segments, nodes soon take snapshots and merge files.
void draw_small_segments(GeneratorState& state) {
  if (!state.sample_enabled()) return;
  state.options.node.segment_bytes = 64 << 10;
  state.options.node.batch_bytes_max = log_uniform(state.prng, 1 << 10, 16 << 10);
}

void draw_step_work_limits(GeneratorState& state) {
  const u32 applies_per_step = state.sample_or_zero(1, 32);
  const u64 reply_bytes = log_uniform(state.prng, 4 << 10, 64 << 10);  // fits many error replies
  if (applies_per_step == 0) return;
  state.options.node.applies_per_step_max = applies_per_step;
  state.options.node.reply_bytes_per_step_max = reply_bytes;
}

/// Lowers up to half of the node limits, to at most about 4 * sqrt(default).
void draw_small_limits(GeneratorState& state) {
  Prng& prng = state.prng;
  constexpr Ratio kLoweringProbabilities[] = {{0, 1}, {1, 8}, {1, 4}, {1, 2}};
  const Ratio probability = kLoweringProbabilities[prng.below(std::size(kLoweringProbabilities))];
  for (const BoundRow& row : kBoundRows) {
    if (row.field.member == &NodeBounds::sessions_max) break;  // Later limits are set elsewhere.
    // Smaller merges take so many steps that they would dominate the run.
    const u64 least =
        row.field.member == &NodeBounds::merge_records_max ? 64 : std::max<u64>(row.least, 1);
    const u64 approximate_sqrt = u64{1} << (std::bit_width(row.shipped) / 2);
    const u64 most = std::min(row.shipped, 4 * std::max(least, approximate_sqrt));
    if (prng.chance(probability)) {
      state.options.node.*row.field.member = log_uniform(prng, least, most);
    }
  }
}

void draw_watch_and_fetch_limits(GeneratorState& state) {
  NodeSettings& node = state.options.node;
  if (state.sample_enabled()) node.changed_keys_max = log_uniform(state.prng, u64{1}, u64{16});
  if (state.sample_enabled()) {
    node.fetched_bytes_max = log_uniform(state.prng, u64{1}, u64{512} << 10);
  }
  if (state.sample_enabled()) node.held_answers_max = log_uniform(state.prng, u64{4}, u64{64});
}

void draw_scrub_interval(GeneratorState& state) {
  state.options.node.scrub_interval = state.sample_or_zero(seconds(1), seconds(8));
}

void draw_request_batching(GeneratorState& state) {
  state.options.node.batches_requests = state.sample_enabled();
}

/// Disables check-quorum and leader stickiness, which safety must not depend on. A leader that
/// receives nothing then never steps down, so permanent faults are disabled too.
void draw_no_check_quorum(GeneratorState& state) {
  FaultOptions& faults = state.options.faults;
  const bool enabled = state.sample_enabled();
  const Duration partition_interval = log_uniform(state.prng, seconds(2), seconds(6));
  const Duration mean_partition_duration = log_uniform(state.prng, seconds(2), seconds(6));
  if (!enabled) return;
  state.options.node.check_quorum = state.options.node.leader_stickiness = false;
  state.options.workload.readers = state.readers;
  faults.permanent_faults_max = 0;
  faults.partition_every = partition_interval;
  faults.cut_mean = mean_partition_duration;
}

void draw_randomized_settings(GeneratorState& state) {
  if (state.sample_enabled() && !needs_stable_leader(state.options)) {
    state.options.node.randomized_settings_ppm = kMillion / 2;
  }
}

}  // namespace snowflk::sim::swarm

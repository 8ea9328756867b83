// Generates client options, and defines the workloads shared by several stress profiles.
#include <algorithm>

#include "sim/base/log_uniform.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

void use_sessions(Prng prng, WorldOptions& options) {
  options.workload.session_ppm = prng.chance({1, 2}) ? kMillion : kMillion / 2;
  if (prng.chance({1, 3})) options.node.sessions_max = log_uniform(prng, u64{1}, u64{16});
  if (prng.chance({1, 3})) options.node.session_ms_max = log_uniform(prng, u64{2}, u64{8000});
  // On a corrupted single node, reply sizes differ from the model's, so keep the default limit.
  const u64 bytes = log_uniform(prng, u64{1}, u64{4096});
  if (prng.chance({1, 4}) && options.nodes > 1) options.node.session_bytes_max = bytes;
}

}  // namespace

/// Keeps clients busy for most of the fault phase, because an idle cluster exposes few bugs.
void draw_workload(GeneratorState& draft) {
  Prng& prng = draft.prng;
  WorkloadOptions& workload = draft.options.workload;
  const Duration chaos = draft.options.chaos;
  workload.clients = static_cast<u32>(1 + prng.below(8));
  workload.operations = static_cast<u32>(log_uniform(prng, 120, 960));
  workload.keys = static_cast<u32>(1 + prng.below(10));
  const bool large = prng.chance({1, 6});
  const u64 small_value = log_uniform(prng, 4, 200);
  const u64 large_value = log_uniform(prng, 500, 4'000);
  const u64 wide_value = log_uniform(prng, 2'000, 12'000);  // saturates bandwidth-limited links
  workload.value_bytes = static_cast<u32>(large ? large_value : small_value);
  if (draft.options.network.bytes_per_second != 0) {
    workload.value_bytes = static_cast<u32>(wide_value);
  }
  const i64 each = std::max<i64>(1, workload.operations / workload.clients);
  workload.think_mean = log_uniform(prng, chaos / (each * 4), chaos / each);
  workload.timeout = log_uniform(prng, milliseconds(500), seconds(4));
}

void draw_more_keys(GeneratorState& draft) {
  const u32 keys = draft.maybe(8, 128);
  draft.options.workload.keys = std::max(draft.options.workload.keys, keys);
}

void draw_empty_values(GeneratorState& draft) {
  draft.options.workload.empty_ppm = draft.maybe(10'000, 200'000);
}

void draw_long_values(GeneratorState& draft) {
  draft.options.workload.long_value_bytes = draft.maybe(4 << 10, 256 << 10);
}

/// Clients write so much that a node which was away is thousands of entries behind.
void draw_long_logs(GeneratorState& draft) {
  Prng& prng = draft.prng;
  WorkloadOptions& workload = draft.options.workload;
  const bool on = draft.sample_enabled();
  const u32 operations = static_cast<u32>(log_uniform(prng, 2'000, 8'000));
  const u32 keys = static_cast<u32>(log_uniform(prng, 1, 4'000));
  const u32 deep = static_cast<u32>(log_uniform(prng, 64, 1'000));
  if (!on) return;
  workload.operations = operations;
  workload.keys = keys;
  workload.pipeline = deep;
}

void draw_all_commands(GeneratorState& draft) {
  draft.options.workload.newest_ppm = draft.maybe(200'000, 1'000'000);
  draft.options.workload.any_ppm = draft.maybe(20'000, 1'000'000);
}

void draw_colliding_keys(GeneratorState& draft) {
  WorkloadOptions& workload = draft.options.workload;
  if (!draft.sample_enabled() || draft.options.type != &kv::key_value_type()) return;
  workload.colliding_keys =
      std::min(workload.keys, static_cast<u32>(log_uniform(draft.prng, 4, 256)));
  draft.options.node.table_keys_max = log_uniform(draft.prng, 4, 16);  // forces hash table splits
}

/// Enables commands with key expiry, transactions and scans.
void draw_keyspace_commands(GeneratorState& draft) {
  WorldOptions& options = draft.options;
  WorkloadOptions& workload = options.workload;
  if (options.type != &kv::key_value_type() || !draft.sample_enabled_high()) return;
  // Commands that count or list all keys would expose the injected divergence to clients.
  if (options.faults.diverge_every != Duration{0}) return;
  workload.keyspace_ppm = static_cast<u32>(log_uniform(draft.prng, u64{62'500}, u64{kMillion}));
  // Stay below the transaction size limits, which the reference model does not implement.
  workload.long_value_bytes = std::min(workload.long_value_bytes, 100'000U);
  avoid_indeterminate_keys(options);
}

void draw_read_only_transactions(GeneratorState& draft) {
  WorldOptions& options = draft.options;
  if (!draft.sample_enabled() || options.workload.keyspace_ppm == 0) return;
  if (i64{options.node.minor} + first_version(options) >= 6) options.workload.exec_ro_ppm = 125'000;
}

/// Runs again after the stress profiles, because most of them disable pipelining.
void draw_pipelines(GeneratorState& draft) {
  const u32 pipeline = draft.maybe(2, 64);
  if (pipeline != 0 && !draft.options.faults.stop_one_by_one) {
    draft.options.workload.pipeline = pipeline;
  }
}

void draw_readers(GeneratorState& draft) {
  const bool on = draft.sample_enabled();
  draft.readers = static_cast<u32>(draft.prng.below(draft.options.workload.clients));
  if (on) draft.options.workload.readers = draft.readers;
}

void draw_pinned_clients(GeneratorState& draft) {
  draft.options.workload.loyal_ppm = draft.maybe(250'000, 1'000'000);
}

void draw_sessions(GeneratorState& draft) {
  if (draft.sample_enabled()) use_sessions(draft.side_stream(2), draft.options);
}

void read_often(Prng& prng, WorkloadOptions& workload) {
  workload.clients = 8;
  workload.readers = 7;
  workload.operations = 900;
  workload.keys = static_cast<u32>(1 + prng.below(2));
  workload.value_bytes = static_cast<u32>(log_uniform(prng, 16, 1'000));
  workload.any_ppm = workload.empty_ppm = 0;
  workload.pipeline = 1;
  workload.think_mean = log_uniform(prng, milliseconds(5), milliseconds(50));
}

void write_steadily(Prng& prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 3}) ? 5 : 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, microseconds(200), milliseconds(2));
  options.network.duplicate_ppm = maybe_ppm(prng, 10'000, 200'000);
  options.network.reorder_ppm = maybe_ppm(prng, 10'000, 200'000);
  options.network.late_answer_ppm = maybe_ppm(prng, 10'000, 500'000);
  options.network.straggler_ppm = maybe_ppm(prng, 1'000, 50'000);
  options.disk = DiskOptions{};
  options.workload = {.clients = 3, .operations = 400, .think_mean = milliseconds(50)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 4, 400));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 16, 4'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(500));
}

void draw_workload_bias(GeneratorState& draft) {
  const u32 edges = draft.maybe(20'000, 500'000);
  if (draft.options.network.bytes_per_second == 0) draft.options.workload.edge_ppm = edges;
  draft.options.workload.favourites = draft.maybe(1 << 16, 1 << 17);
}

}  // namespace snowflk::sim::swarm

// Generates client options, and defines the workloads shared by several stress profiles.
#include <algorithm>

#include "core/kv/service.hpp"
#include "sim/base/random.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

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
void draw_workload(GeneratorState& state) {
  Prng& prng = state.prng;
  WorkloadOptions& workload = state.options.workload;
  const Duration chaos = state.options.chaos;
  workload.clients = static_cast<u32>(1 + prng.below(8));
  workload.operations = static_cast<u32>(log_uniform(prng, 120, 960));
  workload.keys = static_cast<u32>(1 + prng.below(10));
  const bool uses_large_values = prng.chance({1, 6});
  const u64 small_value_bytes = log_uniform(prng, 4, 200);
  const u64 large_value_bytes = log_uniform(prng, 500, 4'000);
  const u64 link_saturating_bytes = log_uniform(prng, 2'000, 12'000);
  workload.value_bytes =
      static_cast<u32>(uses_large_values ? large_value_bytes : small_value_bytes);
  if (state.options.network.bytes_per_second != 0) {
    workload.value_bytes = static_cast<u32>(link_saturating_bytes);
  }
  const i64 operations_per_client = std::max<i64>(1, workload.operations / workload.clients);
  workload.think_mean =
      log_uniform(prng, chaos / (operations_per_client * 4), chaos / operations_per_client);
  workload.timeout = log_uniform(prng, milliseconds(500), seconds(4));
}

void draw_more_keys(GeneratorState& state) {
  const u32 keys = state.sample_or_zero(8, 128);
  state.options.workload.keys = std::max(state.options.workload.keys, keys);
}

void draw_empty_values(GeneratorState& state) {
  state.options.workload.empty_ppm = state.sample_or_zero(10'000, 200'000);
}

void draw_long_values(GeneratorState& state) {
  state.options.workload.long_value_bytes = state.sample_or_zero(4 << 10, 256 << 10);
}

/// Clients write so much that a node that was down falls thousands of entries behind.
void draw_long_logs(GeneratorState& state) {
  Prng& prng = state.prng;
  WorkloadOptions& workload = state.options.workload;
  const bool enabled = state.sample_enabled();
  const u32 operations = static_cast<u32>(log_uniform(prng, 2'000, 8'000));
  const u32 keys = static_cast<u32>(log_uniform(prng, 1, 4'000));
  const u32 pipeline_depth = static_cast<u32>(log_uniform(prng, 64, 1'000));
  if (!enabled) return;
  workload.operations = operations;
  workload.keys = keys;
  workload.pipeline = pipeline_depth;
}

void draw_full_command_mix(GeneratorState& state) {
  state.options.workload.msetnx_ppm = state.sample_or_zero(200'000, 1'000'000);
  state.options.workload.any_command_ppm = state.sample_or_zero(20'000, 1'000'000);
}

void draw_colliding_keys(GeneratorState& state) {
  WorkloadOptions& workload = state.options.workload;
  if (!state.sample_enabled() || state.options.type != &kv::key_value_type()) return;
  workload.colliding_keys =
      std::min(workload.keys, static_cast<u32>(log_uniform(state.prng, 4, 256)));
  state.options.node.table_keys_max = log_uniform(state.prng, 4, 16);  // forces hash table splits
}

/// Enables commands with key expiry, transactions and scans.
void draw_keyspace_commands(GeneratorState& state) {
  WorldOptions& options = state.options;
  WorkloadOptions& workload = options.workload;
  if (options.type != &kv::key_value_type() || !state.sample_enabled()) return;
  // Commands that count or list all keys would expose the injected divergence to clients.
  if (options.faults.diverge_every != Duration{0}) return;
  workload.keyspace_ppm = static_cast<u32>(log_uniform(state.prng, u64{62'500}, u64{kMillion}));
  // Stay below the transaction size limits, which the reference model does not implement.
  workload.long_value_bytes = std::min(workload.long_value_bytes, 100'000U);
  avoid_indeterminate_keys(options);
}

void draw_read_only_transactions(GeneratorState& state) {
  WorldOptions& options = state.options;
  if (!state.sample_enabled() || options.workload.keyspace_ppm == 0) return;
  options.workload.exec_ro_ppm = 125'000;
}

/// Runs again after the stress profiles, because most of them disable pipelining.
void draw_pipelines(GeneratorState& state) {
  const u32 pipeline = state.sample_or_zero(2, 64);
  if (pipeline != 0 && !state.options.faults.stop_one_by_one) {
    state.options.workload.pipeline = pipeline;
  }
}

void draw_read_only_clients(GeneratorState& state) {
  const bool enabled = state.sample_enabled();
  state.readers = static_cast<u32>(state.prng.below(state.options.workload.clients));
  if (enabled) state.options.workload.readers = state.readers;
}

void draw_pinned_clients(GeneratorState& state) {
  state.options.workload.pinned_client_ppm = state.sample_or_zero(250'000, 1'000'000);
}

void draw_sessions(GeneratorState& state) {
  if (state.sample_enabled()) use_sessions(state.prng, state.options);
}

void use_read_heavy_workload(Prng& prng, WorkloadOptions& workload) {
  workload.clients = 8;
  workload.readers = 7;
  workload.operations = 900;
  workload.keys = static_cast<u32>(1 + prng.below(2));
  workload.value_bytes = static_cast<u32>(log_uniform(prng, 16, 1'000));
  workload.any_command_ppm = workload.empty_ppm = 0;
  workload.pipeline = 1;
  workload.think_mean = log_uniform(prng, milliseconds(5), milliseconds(50));
}

void use_steady_write_workload(Prng& prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 3}) ? 5 : 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean =
      log_uniform(prng, microseconds(200), milliseconds(2));
  options.network.duplicate_ppm = random_ppm_or_zero(prng, 10'000, 200'000);
  options.network.reorder_ppm = random_ppm_or_zero(prng, 10'000, 200'000);
  options.network.late_answer_ppm = random_ppm_or_zero(prng, 10'000, 500'000);
  options.network.straggler_ppm = random_ppm_or_zero(prng, 1'000, 50'000);
  options.disk = DiskOptions{};
  options.workload = {.clients = 3, .operations = 400, .think_mean = milliseconds(50)};
  options.workload.keys = static_cast<u32>(log_uniform(prng, 4, 400));
  options.workload.value_bytes = static_cast<u32>(log_uniform(prng, 16, 4'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.faults.down_mean = log_uniform(prng, milliseconds(20), milliseconds(500));
}

void draw_workload_bias(GeneratorState& state) {
  const u32 edge_case_ppm = state.sample_or_zero(20'000, 500'000);
  if (state.options.network.bytes_per_second == 0) state.options.workload.edge_ppm = edge_case_ppm;
  state.options.workload.command_bias_seed = state.sample_or_zero(1 << 16, 1 << 17);
}

}  // namespace snowflk::sim::swarm

#include "sim/workload/swarm/fit.hpp"

#include <algorithm>

#include "core/base/hash.hpp"
#include "core/kv/service.hpp"
#include "sim/base/system.hpp"
#include "sim/base/time/clock.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

void constrain_storage_options(WorldOptions& options) {
  NodeSettings& node = options.node;
  DiskOptions& disk = options.disk;
  node.segment_bytes -= node.segment_bytes % bitcask::kBlockBytes;
  node.batch_bytes_max = std::min(node.batch_bytes_max, node.segment_bytes / 4);
  if (disk.weak_nodes == 0) disk.weak_capacity_bytes = 0;
}

void constrain_client_options(WorldOptions& options) {
  constexpr u32 kWrittenBytesMax = 12 << 20;
  constexpr u64 kTransferSecondsMax = 4;
  WorkloadOptions& workload = options.workload;
  workload.operations =
      std::min(workload.operations, kWrittenBytesMax / (workload.value_bytes + 1));
  const u64 stored_bytes =
      u64{workload.keys} * (workload.value_bytes + (workload.edge_ppm == 0 ? 0 : 8'000));
  if (stored_bytes > options.network.bytes_per_second * kTransferSecondsMax ||
      workload.long_value_bytes != 0 || workload.operations > 1'000) {
    options.network.bytes_per_second = 0;
  }
  avoid_indeterminate_keys(options);
  const bool is_kv_store = options.type == &kv::key_value_type();
  if (!is_kv_store) workload.keyspace_ppm = 0;
  // Commands that count or list all keys would expose the injected divergence to clients.
  if (options.faults.diverge_every != Duration{0}) {
    workload.keyspace_ppm = workload.any_command_ppm = 0;
  }
  if (workload.keyspace_ppm != 0) {
    workload.long_value_bytes = std::min(workload.long_value_bytes, 100'000U);
  }
  if (options.nodes == 1) options.node.session_bytes_max = kProductionBounds.session_bytes_max;
}

}  // namespace

void fit_to_fault_model(const WorldOptions& unmutated, WorldOptions& options) {
  NodeSettings& node = options.node;
  FaultOptions& faults = options.faults;
  // A rolled-back data directory is detected only if the leader stays the same. The mutation might
  // add faults that depose the leader, so discard it.
  if (unmutated.faults.roll_back_every != Duration{0} || faults.roll_back_every != Duration{0}) {
    options = unmutated;
    return;
  }
  if (options.nodes == 1 && !corrupts_sole_node(unmutated)) faults.corruptible_nodes_max = 0;
  faults.corruptible_nodes_max = std::min(faults.corruptible_nodes_max, options.nodes);
  faults.stop_one_by_one = false;
  node.initial_members = std::min(node.initial_members, options.nodes);
  node.leader_stickiness = node.leader_stickiness && node.check_quorum;
  const bool has_drift_changes = faults.drift_change_every != Duration{0};
  node.lease_drift_ppm = std::max(
      node.lease_drift_ppm, has_drift_changes ? u32{kDriftPpmMax} : options.clock.drift_ppm_max);
  options.system->worlds->repair_mutated_options(unmutated, options);
  GeneratorState state;
  state.options = options;
  enforce_fault_model(state);
  options = state.options;
  constrain_storage_options(options);
  constrain_client_options(options);
}

namespace {

Stage first_stage_of(FaultClass kind) {
  using enum FaultClass;
  if (kind == partition || kind == one_way_partition || kind == shape) return Stage::elections;
  const bool is_crash = kind == process_crash || kind == machine_crash || kind == power_cut ||
                        kind == crash_at_io || kind == crash_loop;
  return is_crash ? Stage::crashes : Stage::everything;
}

void limit_faults(Stage stage, FaultOptions& faults) {
  for (const FaultClassSpec& fault_spec : kFaultClassSpecs) {
    if (first_stage_of(fault_spec.kind) > stage) faults.*fault_spec.every = Duration{0};
  }
  faults.permanent_faults_max = faults.fault_after_request_ppm = 0;
  if (stage < Stage::crashes) faults.partial_step_ppm = faults.crash_at_partition_ppm = 0;
  // Always enable the stage's main fault: power failures or partitions.
  Duration& every = stage == Stage::crashes ? faults.machine_crash_every : faults.partition_every;
  if (every == Duration{0}) every = seconds(2);
}

void limit_to_stage(Stage stage, WorldOptions& options) {
  limit_faults(stage, options.faults);
  NetworkOptions network;
  network.delay_min = options.network.delay_min;
  network.delay_mean = options.network.delay_mean;
  network.loss_ppm = options.network.loss_ppm;
  options.network = network;
  if (stage != Stage::elections) return;
  options.workload.clients = options.workload.readers = options.workload.operations = 0;
}

}  // namespace

void limit_to_scope(const Scope& scope, WorldOptions& options) {
  options.scope = scope;
  if (!scope.allows_cluster_size(options.nodes)) {
    const u32 sizes = scope.nodes_max - scope.nodes_min + 1;
    options.nodes = scope.nodes_min + static_cast<u32>(mix64(options.seed) % sizes);
    options.faults.permanent_faults_max =
        std::min(options.faults.permanent_faults_max, minority_of(options.nodes));
  }
  if (scope.stage != Stage::everything) limit_to_stage(scope.stage, options);
  options.system->worlds->apply_time_scale(options);
  options.system->faults->limit_to_fault_model(options);
}

}  // namespace snowflk::sim::swarm

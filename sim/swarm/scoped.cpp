#include "sim/swarm/scoped.hpp"

#include "core/base/hash.hpp"
#include "sim/base/system.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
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
  faults.permanent_faults_max = 0;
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

// Rules out option combinations that a cluster cannot survive or the checkers cannot verify.
#include <algorithm>

#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

namespace {

/// Nodes run the previous release only in worlds that upgrade them, and only initial members do.
void fit_versions_to_upgrades(WorldOptions& options) {
  if (options.faults.upgrade_every == Duration{0}) return options.versions.clear();
  options.versions.resize(initial_member_count(options), wire::kPreviousProtocolVersion);
}

}  // namespace

/// Keeps the world within the fault model (docs/test/SEARCH.md).
void enforce_fault_model(GeneratorState& state) {
  WorldOptions& options = state.options;
  FaultOptions& faults = options.faults;
  const u32 minority = minority_of(options.nodes);
  if (corrupts_sole_node(options)) {  // A single node has no peer to repair data from.
    faults.wipe_every = faults.lost_file_every = faults.lost_vote_every = Duration{0};
    faults.diverge_every = Duration{0};
  } else {
    faults.corruptible_nodes_max = std::min(faults.corruptible_nodes_max, minority);
  }
  faults.permanent_faults_max =
      options.node.check_quorum ? std::min(faults.permanent_faults_max, minority) : 0;
  faults.waits_for_bootstrap = options.node.bootstraps;
  options.disk.weak_nodes = std::min(options.disk.weak_nodes, minority);
  options.workload.readers = std::min(options.workload.readers, options.workload.clients - 1);
  fit_versions_to_upgrades(options);
  // Allow time for random restart delays, and for each client to time out on a connection that a
  // power failure has silently broken.
  const Duration recovery_time =
      faults.down_mean * 20 + options.workload.timeout * options.workload.clients;
  // Also allow for up to 100 final reads of up to six messages each, shared among the clients.
  const Duration one_way_delay = options.network.delay_min + options.network.delay_mean;
  const Duration final_read_time =
      one_way_delay * (6 * std::min(options.workload.keys, 100U) / options.workload.clients);
  options.converge_within =
      std::max(options.converge_within, seconds(10) + recovery_time + final_read_time);
  if (faults.diverge_every == Duration{0}) return;
  faults.permanent_faults_max = 0;  // Resolving a divergence needs a majority of correct replicas.
  // An unreadable value blocks the state comparison until the scrubber finds it.
  if (options.node.scrub_interval == Duration{0}) options.node.scrub_interval = seconds(8);
  // Replicas compare one slice of the keys every ten election timeouts.
  constexpr i64 kComparedKeySlicesMax = 16;
  u64& keys_per_slice = options.node.slice_keys;
  keys_per_slice = std::min(
      std::max<u64>(keys_per_slice, 1 + options.workload.keys / u64{kComparedKeySlicesMax / 4}),
      kProductionBounds.slice_keys);
  const Duration comparison_time =
      options.node.election_timeout_max * (3 * 10 * kComparedKeySlicesMax);
  options.converge_within = std::max(
      options.converge_within, seconds(60) + recovery_time + final_read_time + comparison_time);
}

void avoid_indeterminate_keys(WorldOptions& options) {
  const bool may_have_sole_voter =
      options.nodes == 1 || options.faults.membership_change_every != Duration{0};
  if (may_have_sole_voter && options.faults.corruptible_nodes_max != 0) {
    options.workload.keyspace_ppm = 0;
  }
}

bool needs_stable_leader(const WorldOptions& options) {
  return options.faults.roll_back_every != Duration{0} || options.faults.stop_one_by_one;
}

bool corrupts_sole_node(const WorldOptions& options) {
  return options.nodes == 1 && options.faults.corruptible_nodes_max != 0;
}

}  // namespace snowflk::sim::swarm

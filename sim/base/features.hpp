// Predicates that test whether a world's options enable a feature. Each property in properties.hpp
// uses one to select the worlds to which it applies.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::with {

using O = const WorldOptions&;
inline bool is_enabled(Duration interval) { return interval != Duration{0}; }
inline bool any(O) { return true; }
inline bool kv_store(O world) { return world.type == &built_in_state_machine(); }
inline bool type(O world) { return !kv_store(world); }
bool user_invariant(O world);
bool type_versions(O world);
inline bool stickiness(O world) { return world.node.leader_stickiness; }
inline bool forged_messages(O world) { return world.network.forged_message_ppm != 0; }
inline bool bit_flips(O world) { return world.network.flip_ppm != 0; }
inline bool leases(O world) { return world.node.leases; }
inline bool changes(O world) { return members_may_change(world); }
inline bool transfers(O world) { return is_enabled(world.faults.transfer_every); }
inline bool graceful_stops(O world) { return is_enabled(world.faults.stop_every); }
inline bool upgrades(O world) { return is_enabled(world.faults.upgrade_every); }
inline bool damage(O world) {
  return world.faults.corruptible_nodes_max != 0 && is_enabled(world.faults.bit_rot_every);
}
inline bool divergence(O world) { return is_enabled(world.faults.diverge_every); }
inline bool weak_disks(O world) { return world.disk.weak_capacity_bytes != 0; }
inline bool small_disks(O world) { return world.disk.capacity_bytes != 0 || weak_disks(world); }
inline bool full_disks(O world) {
  return small_disks(world) || is_enabled(world.faults.disk_full_every);
}
inline bool key_expiry(O world) { return world.workload.keyspace_ppm != 0; }
inline bool connections(O world) { return world.node.runs_connection_probe; }
inline bool sessions(O world) { return world.workload.session_ppm != 0; }
inline bool pipelines(O world) { return world.workload.pipeline > 1; }
inline bool crash_probes(O world) { return world.node.crash_probe_budget_ppm != 0; }

}  // namespace snowflk::sim::with

// The fault model that a user's store or Raft declares (stores::Survives), and what it allows.
#pragma once

#include "sim/base/options.hpp"
#include "sim/engine/world/world.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

/// A Raft without a declared fault model gets every fault that in-memory nodes support.
inline bool has_fault_model(const AnyProtocol& code) {
  return code.store != nullptr || code.survives != nullptr;
}
stores::Survives fault_model_of(const AnyProtocol& code);
inline stores::Survives fault_model_of(const WorldOptions& options) {
  return fault_model_of(*options.user_code);
}

inline bool has_recovery_time_bound(const stores::Survives& fault_model) {
  return fault_model.served_within != stores::Survives{}.served_within;
}

u32 nodes_down_max(const stores::Survives& fault_model, u32 nodes);
u32 permanently_down_max(const stores::Survives& fault_model, u32 nodes);
inline bool has_delay_bound(const stores::Survives& fault_model) {
  return fault_model.delay.count() != 0;
}
inline bool may_pause(const stores::Survives& fault_model) {
  return fault_model.pauses && !has_delay_bound(fault_model);
}
/// Whether the fault model allows this fault class.
bool fault_model_allows(FaultClass kind, const stores::Survives& fault_model, u32 nodes);

/// The warning for nodes that write to a disk which they will never read.
inline constexpr const char* kNoRestartsWarning =
    "the nodes never restart, so recovery was not tested; allow \"restarts\" in "
    "\"survives\"";

/// Returns an error message if the fault model is invalid.
std::optional<std::string> invalid(const stores::Survives& fault_model);

/// Disables the faults in the randomly generated `options` that the fault model excludes.
void remove_excluded_faults(const stores::Survives& fault_model, WorldOptions& options);

// Keeps random crashes within the user's declared fault model.

/// A bitmask (bit id - 1) of the nodes that have crashed and are still down or recovering.
u32 down_node_mask(const World& world);
/// Whether crashing `node` now stays within the fault model's limit of down nodes.
bool may_crash(const World& world, NodeId node);
/// Randomly picks the nodes that stay down permanently, within the fault model's limits.
std::vector<FaultyNode> draw_permanent_crashes(World& world);

}  // namespace snowflk::sim

// Injectors for the faults that are specific to full nodes.
#pragma once

#include "sim/engine/world/fault_effect.hpp"

namespace snowflk::sim {

std::span<const FaultEffect> disk_faults();
/// Upgrades, restarts, replaced directories and administrative commands.
std::span<const FaultEffect> operator_faults();

/// Returns true if the node has been idle long enough to have written a sync marker.
bool had_time_for_sync_marker(const Host& host, VirtualTime now);

/// Returns true if the node is required to handle this corruption regardless of later faults.
bool is_in_fault_model(const Host& host, const RangeDamaged& range);

}  // namespace snowflk::sim

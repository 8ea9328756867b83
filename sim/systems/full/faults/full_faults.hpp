// The effects of the faults that only full nodes have.
#pragma once

#include "sim/world/fault_effect.hpp"

namespace snowflk::sim {

std::span<const FaultEffect> disk_faults();
/// Upgrades, restarts, replaced directories and administrative commands.
std::span<const FaultEffect> operator_faults();

/// Whether the node was idle for so long that it has written a sync marker, if it ever will.
bool had_time_for_sync_marker(const Host& host, VirtualTime now);

/// Whether the node must cope with this damage, whatever other faults follow.
bool is_in_fault_model(const Host& host, const RangeDamaged& range);

}  // namespace snowflk::sim

// Property "true_alarms": a node reports divergence, corruption or a rolled-back data directory
// only if the simulator injected such a fault. Delayed, duplicated or reordered messages must not
// cause a false alarm. Does not verify that injected faults are detected.
#pragma once

#include "sim/systems/full/check/causes/damage_record.hpp"

namespace snowflk::sim {

Finding check_alarms(const World& world, const DamageRecord& damage, const StepView& view);

/// Checks that a node halts with a disk error only if its disk actually failed.
Finding check_halt_justified(const Host& host, const StepRecord& record);

}  // namespace snowflk::sim

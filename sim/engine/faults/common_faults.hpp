// Fault handlers that apply to every system under test.
#pragma once

#include "sim/engine/world/fault_effect.hpp"

namespace snowflk::sim {

std::span<const FaultEffect> network_faults();
/// Faults of processes and clocks, and disk stalls.
std::span<const FaultEffect> host_faults();

}  // namespace snowflk::sim

// Random worlds for Maelstrom programs. Such a program manages only a few runs per second, so most
// worlds are short and concentrate on one kind of bug.
#pragma once

#include "sim/base/options.hpp"

namespace snowflk::sim::swarm {

/// Replaces the faults, network and workload by those of a profile that `number` chooses. It draws
/// only among the faults that --faults allows.
void apply_maelstrom_profile(u32 number, WorldOptions& options);

}  // namespace snowflk::sim::swarm

// The swarm draws a run's options from its seed: which faults happen, how often, and how large
// everything is. table.cpp lists the draws.
//
// Each class of faults is off in most seeds. Rates are drawn evenly over octaves. Only a minority
// of the nodes gets damaged disks, so the others must converge after the faults; `beyond` has no
// such limit. No disk lies about a sync. In some worlds, a minority stays faulty when the others
// are healed.
#pragma once

#include "sim/base/modes.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim {

/// Whether that generator version has the mode.
bool draws(u32 generator, Mode mode);

/// Returns valid options. Equal arguments give equal options, also in every later build. REQUIRES:
/// draws(generator, mode).
WorldOptions swarm_options(u64 seed, u32 generator = kGeneratorVersion, Mode mode = Mode::swarm,
                           const machine::Type& type = kv::key_value_type());

}  // namespace snowflk::sim

// Swarm testing: derives a run's options from its seed, including which faults occur, their rates,
// and all sizes. table.cpp lists the generator steps.
//
// Each fault class is disabled in most seeds, so that faults do not always mask one another. Rates
// are log-uniform. Except in the mode `beyond`, only a minority of nodes gets corrupt disks, so the
// rest must converge once faults stop. A successful sync is always durable. In some worlds, a
// minority stays faulty permanently.
#pragma once

#include "core/kv/service.hpp"
#include "sim/base/modes.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim {

/// Returns valid options. Equal arguments give equal options in one build; a saved failure
/// therefore spells out its world.
WorldOptions swarm_options(u64 seed, Mode mode = Mode::swarm,
                           const machine::Type& type = kv::key_value_type());

}  // namespace snowflk::sim

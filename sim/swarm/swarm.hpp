// The swarm draws a run's options from its seed: which faults happen, how often, and how large
// everything is. table.cpp lists the draws.
//
// Each class of faults is off in most seeds. Rates are drawn evenly over octaves. Only a minority
// of the nodes gets damaged disks, so the others must converge after the faults; `beyond` has no
// such limit. No disk lies about a sync. In some worlds, a minority stays faulty when the others
// are healed.
#pragma once

#include <array>

#include "core/base/describe.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(Mode,
             lite,     // small worlds, few and mild faults: 100,000 seeds are cheap
             swarm,    // every fault, within the bounds that a cluster must recover from
             beyond,   // beyond those bounds: the cluster must stay safe, but need not recover
             protocol  // protocol nodes in place of whole ones, with many elections
);
inline constexpr std::array kModes{Mode::lite, Mode::swarm, Mode::beyond, Mode::protocol};

/// Whether that generator version has the mode: `swarm` exists since version 1, `protocol`
/// since 11, and the others since 2.
bool draws(u32 generator, Mode mode);

/// Returns valid options. Equal arguments give equal options, also in every later build. REQUIRES:
/// draws(generator, mode).
WorldOptions swarm_options(u64 seed, u32 generator = kGeneratorVersion, Mode mode = Mode::swarm,
                           const machine::Type& type = kv::key_value_type());

}  // namespace snowflk::sim

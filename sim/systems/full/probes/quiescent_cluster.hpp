// What a healthy cluster uses when nobody asks it for anything, and what one request costs it.
//
// docs/test/CHECKS.md lists the bounds. They are far above what a run needs, but far below what a
// leak, a lost wake-up or an endless repetition uses.
#pragma once

#include "sim/base/step_view.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::sim {

class Checks;
class World;

/// Tries it on a copy of `world`, whose own run does not change. REQUIRES: the world is healed, all
/// nodes take part, their logs are equal, and all clients have their answers.
Finding probe_quiescent_cluster(const World& world, Checks& checks);
/// Says why none of these probes was made.
void skip_quiescent_probes(SkipReason why, CheckedProperties& checked);

}  // namespace snowflk::sim

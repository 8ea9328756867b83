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
Finding judge_rest(const World& world, Checks& checks);
/// Says why none of these trials was made.
void excuse_rest(SkipReason why, Judged& judged);

}  // namespace snowflk::sim

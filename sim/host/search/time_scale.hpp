// Measures the time scale of a user's nodes before a search of random worlds.
#pragma once

#include "sim/host/search/driver.hpp"

namespace snowflk::host {

/// Returns `scope` with the measured time scale, unless it has one already. The measurement is
/// deterministic. It is abandoned with a warning if it takes much longer than `budget`.
sim::Scope with_time_scale(const Target& target, sim::Scope scope, Budget budget);

/// Applies with_scope() and with_time_scale() to the built-in swarm scenario. User-written
/// scenarios are never rescaled automatically, since that would change their meaning.
OrExit<LoadedScenario> with_scope_and_time_scale(OrExit<LoadedScenario> swarm,
                                                 const sim::Scope& scope, Budget budget);

}  // namespace snowflk::host

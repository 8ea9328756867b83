// Generated worlds. Their options are drawn with RapidCheck, so that a failure shrinks to a small
// world. They are written as a scenario file, so that the world can run again without a generator.
//
// Owns what is drawn. judged.hpp says how a world is run and judged.
#pragma once

#include <rapidcheck.h>

#include <iosfwd>
#include <string>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// Any world that the swarm might draw. It shrinks to fewer nodes, clients and operations, to rare
/// faults, and then to no faults, but never to another seed.
rc::Gen<WorldOptions> worlds();

/// A scenario of exactly this world. Fields with their default value are left out. REQUIRES: no
/// starting logs.
std::string scenario_text(const WorldOptions& options);

/// For RapidCheck: prints a counterexample as a scenario.
void showValue(const WorldOptions& options, std::ostream& out);

}  // namespace snowflk::sim

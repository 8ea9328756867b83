// The generated worlds of snowflk/rapidcheck.hpp as options, for properties that look into the
// simulator. judged.hpp says how such a world is run and judged.
#pragma once

#include <rapidcheck.h>

#include <iosfwd>
#include <string>

#include "sim/base/options.hpp"

namespace snowflk::sim {

rc::Gen<WorldOptions> worlds();

/// A scenario of exactly this world. Fields with their default value are left out. REQUIRES: no
/// starting logs.
std::string scenario_text(const WorldOptions& options);

/// For RapidCheck: prints a counterexample as a scenario.
void showValue(const WorldOptions& options, std::ostream& out);

}  // namespace snowflk::sim

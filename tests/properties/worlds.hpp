// Generates the worlds of snowflk/rapidcheck.hpp as `WorldOptions`, for properties that inspect
// simulator internals. See judged.hpp for how they are run and checked.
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

// Applies --nodes, --stage, --waive and --time-scale. They are written into the scenario, so that
// its traces and shrunk files replay without them.
#pragma once

#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host {

/// Adds `scope` and the name of the program under test to the scenario, or prints an error.
OrExit<LoadedScenario> with_scope(OrExit<LoadedScenario> loaded, const sim::Scope& scope);

/// Formats `scope` as command-line options, each with a leading space.
std::string scope_flags(const sim::Scope& scope);
/// Formats `scope` for the summary line: " stage=crashes waived=vote_once".
std::string scope_summary(const sim::Scope& scope);

}  // namespace snowflk::host

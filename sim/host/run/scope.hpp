// The options --nodes, --stage and --waive. They become keys of the scenario, so that its traces
// and shrunk files need them no more.
#pragma once

#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host {

/// The scenario with `scope`, and with the name of the program under test. Prints what is wrong.
OrExit<Loaded> with_scope(OrExit<Loaded> loaded, const sim::Scope& scope);

/// The options as they are typed, each after a space.
std::string scope_words(const sim::Scope& scope);
/// The same for a summary: " stage=crashes waived=vote_once".
std::string scope_summary(const sim::Scope& scope);

/// The scenario with this generator version; unchanged for 0. Prints what is wrong.
OrExit<Loaded> with_generator(OrExit<Loaded> loaded, u32 generator);

}  // namespace snowflk::host

// Shrinks a scenario that fails one of its own expectations (an `expect` or an `until`), or whose
// run cannot be recorded as a schedule.
//
// A recorded schedule has neither the script's names nor its expectations, so it cannot reproduce
// such a failure. Instead, this edits the scenario itself, removing the faults, steps and
// expectations that the failure does not need.
#pragma once

#include "sim/search/shrink.hpp"

namespace snowflk::sim::search {

bool is_of_claim(const Failure& failure);
/// Returns the failed expectation's location, such as "$.script[3] (line 7)". REQUIRES:
/// `is_of_claim(failure)`.
std::string place_of_claim(const Failure& failure);

/// For a failed expectation in a scripted scenario, makes `failure` match only the same message.
/// Almost any expectation fails in some way once the steps before it are removed.
Failure with_finding(Failure failure, const scenario::Scenario& scenario);

/// Write the result with scenario::write_world().
/// REQUIRES: `original` fails like `failure`.
Shrunk shrink_script(const Recording& original, Failure failure, const ShrinkOptions& options,
                     Effort& effort);

}  // namespace snowflk::sim::search

// Shrinks a scenario that fails one of its own expectations (an `expect` or an `until`), or whose
// run cannot be recorded as a schedule.
//
// A recorded schedule has neither the script's names nor its expectations, so it cannot reproduce
// such a failure. Instead, this edits the scenario itself, removing the faults, steps and
// expectations that the failure does not need.
#pragma once

#include "sim/search/shrink/shrink.hpp"

namespace snowflk::sim::search {

bool is_expectation_failure(const Failure& failure);
/// Returns the failed expectation's location, such as "$.script[3] (line 7)". REQUIRES:
/// `is_expectation_failure(failure)`.
std::string expectation_location(const Failure& failure);

/// For a failed expectation in a scripted scenario, makes `failure` match only the same message.
/// Almost any expectation fails in some way once the steps before it are removed.
Failure require_same_message(Failure failure, const scenario::Scenario& scenario);

/// Minimizes the scenario's options, script and expectations. Serialize the result with
/// scenario::write_with_options().
/// REQUIRES: `original` fails like `failure`.
ShrinkResult shrink_script(const RecordedRun& original, Failure failure,
                           const ShrinkOptions& options, SearchContext& context);

}  // namespace snowflk::sim::search

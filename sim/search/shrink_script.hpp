// Shrinks a scenario that fails by a claim of its own: an `expect` or an `until`. It also shrinks
// a script whose run cannot be recorded.
//
// A schedule has neither the names nor the claims of a script, so it cannot fail in this way. The
// scenario keeps its form, and loses the faults, steps and claims that the failure does not need.
#pragma once

#include "sim/search/shrink.hpp"

namespace snowflk::sim::search {

bool is_of_claim(const Failure& failure);
/// Where the claim stands in its file: "$.script[3] (line 7)". REQUIRES: is_of_claim(failure).
std::string place_of_claim(const Failure& failure);

/// In a scenario with a script, a claim must go on finding the same: nearly every claim fails
/// somehow once the steps before it are gone.
Failure with_finding(Failure failure, const scenario::Scenario& scenario);

/// The result is for scenario::write_world().
/// REQUIRES: `original` fails like `failure`.
Shrunk shrink_script(const Recording& original, Failure failure, const ShrinkOptions& options,
                     Effort& effort);

}  // namespace snowflk::sim::search

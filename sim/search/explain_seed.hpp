// Explains why a seed fails: which fault classes are necessary, and when the failure becomes
// inevitable.
#pragma once

#include <string_view>
#include <vector>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

/// The result of a run with one fault class disabled.
struct FaultRemovalResult {
  std::string_view name;
  Failure failure;  // empty if the run passes without the fault class
};

struct SeedExplanation {
  std::vector<FaultRemovalResult> without;  // one result per enabled fault class
  /// Fault classes that together suffice to reproduce the failure.
  std::vector<std::string_view> sufficient_faults;
  /// The failure occurs if faults are injected for this long, but not for a millisecond less. 0 if
  /// it occurs even without a fault injection phase.
  Duration failure_inevitable_from;
};

/// Reruns the seed without each fault class, and with shorter fault injection. If the search is
/// stopped, only the first classes have a result.
/// REQUIRES: running `scenario` with `options` reproduces `failure`.
SeedExplanation explain_seed_failure(const scenario::Scenario& scenario,
                                     const WorldOptions& options, const Failure& failure,
                                     SearchContext& context);

}  // namespace snowflk::sim::search

// Explains a failure by what it needs, and by the point from which it is inevitable.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

// Explains why a schedule fails: which steps are necessary, and from which step on the failure is
// certain.

/// The result of a run without one of its steps.
struct StepRemovalResult {
  std::size_t step = 0;
  Failure failure;  // empty if the run passes without the step
};

struct Explanation {
  std::vector<StepRemovalResult> without;  // one result per step, in order
  /// The step at which the failure becomes inevitable: it still occurs if the script stops after
  /// this step and all faults are healed. SIZE_MAX if healing after any step prevents it.
  std::size_t failure_inevitable_from = SIZE_MAX;
};

/// Reruns `recording` without each step, and with healing after each step. If the search is
/// stopped, only the first steps have a result.
/// REQUIRES: `recording` fails like `failure`.
Explanation explain(const RecordedRun& recording, const Failure& failure, SearchContext& context);

// Explains why a seed fails: which fault classes are necessary, and when the failure becomes
// inevitable.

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

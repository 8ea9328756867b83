// Explains why a schedule fails: which steps are necessary, and from which step on the failure is
// certain.
#pragma once

#include <string>
#include <vector>

#include "sim/search/recording/attempt.hpp"

namespace snowflk::sim::search {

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

}  // namespace snowflk::sim::search

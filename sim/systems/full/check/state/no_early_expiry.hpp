// Once a key has got a span, the time of the log runs no faster than docs/run/KEYS.md allows. It is
// measured by the true time, from the client's request on.
//
// The allowance includes how wrong the best majority of the wall clocks has been. So the check
// holds in every world, and is sharp where a majority is right.
#pragma once

#include <array>

#include "sim/check/clients/plain_run.hpp"

namespace snowflk::sim {

class NoEarlyExpiry {
 public:
  void observe(const StepView& view);
  /// `leaps`: the time that a script has let pass on single nodes.
  [[nodiscard]] Finding check(const PlainRun& run, const NodeTimes& options, Duration leaps,
                              CheckedProperties& checked) const;

 private:
  std::array<i64, kNodesMax> errors_{};  // the largest of each wall clock, in ms, by id - 1
  i64 majority_error_ = 0;
  bool has_deadlines_ = false;
};

}  // namespace snowflk::sim

// Lets a signal handler see whether a node is still in the step in which it was last time.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::sim {

/// Rises when a step of a node begins and when it ends, so it is odd within a step.
inline volatile u64& step_marks() {
  static volatile u64 marks = 0;
  return marks;
}

}  // namespace snowflk::sim

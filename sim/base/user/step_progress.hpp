// A progress counter that lets a watchdog signal handler detect a hung node step.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::sim {

/// Incremented at the start and end of each node step, so it is odd during a step.
inline volatile u64& step_progress_counter() {
  static volatile u64 counter = 0;
  return counter;
}

}  // namespace snowflk::sim

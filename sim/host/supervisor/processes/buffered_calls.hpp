// The lock library answers two frequent calls itself, and only records them: writes to a node's
// output, and wake-ups on private futexes. Neither can block, and no other thread runs before the
// next trapped call, so nothing can tell that they take effect late.
#pragma once

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Lets the thread buffer up to `count` calls in its next run.
void allow_buffered_calls(const Thread& thread, i64 count);

struct BufferedRun {
  i64 calls = 0;
  bool has_progressed = false;  // It has written something, or woken a thread.
  bool is_used_up = false;      // The thread's current call was one too many.
};
/// Call after each run, however it has ended.
BufferedRun apply_buffered_calls(Thread& thread);

}  // namespace snowflk::supervisor

// Which thread of a machine runs, and how virtual time passes while it does.
//
// Computing takes no time. Each system call takes a microsecond, so that faults can fall between
// any two, and longer after a burst. A call that must wait returns kBlocked, and its handler runs
// again when the thread wakes, which may be early.
#pragma once

#include <optional>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

inline constexpr Duration kCallTime = microseconds(1);

/// Lets the machine's runnable threads run, unless it is paused.
void schedule_step(Machine& machine);

/// The deadline of the current call, which later attempts do not move. Unset means none.
Deadline deadline_after(Thread& thread, std::optional<Duration> timeout);

/// Returns kBlocked, or -ETIMEDOUT once the deadline has passed, or `if_interrupted`. The caller
/// has added the thread to the queues that should wake it.
Result wait_until(Thread& thread, Deadline deadline, Result if_interrupted);
/// Like wait_until(), for a change of the call's file. A timeout of zero means none, and gives
/// EAGAIN.
Result wait_for_file(Thread& thread, Duration timeout);

/// Returns true once the thread has spent `span` in this phase of its call, and moves to the next
/// phase. Until then, the handler must return kBlocked. No signal interrupts it.
bool has_spent(Thread& thread, u32 phase, const std::function<Duration()>& span);

/// Call when the thread has found nothing to do. One that keeps polling is slowed down.
inline void note_idle_call(Thread& thread) { thread.idle_calls += 1; }
inline void note_progress(Thread& thread) {
  thread.idle_calls = 0;
  thread.back_off = {};
}

/// Ends those pauses, so that the threads notice new input.
void wake_polling_threads(Machine& machine);

/// The clock of the current thread, which never runs backwards.
Instant read_clock(Machine& machine, bool is_wall);

}  // namespace snowflk::supervisor

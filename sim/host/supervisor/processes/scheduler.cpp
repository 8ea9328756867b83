#include "sim/host/supervisor/processes/scheduler.hpp"

#include <algorithm>

#include "sim/host/supervisor/processes/futexes.hpp"
#include "sim/host/supervisor/processes/interleaver.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

constexpr i64 kClockReadsPerCall = 1000;
constexpr Ratio kPreemptionShare{1, 16};
constexpr u32 kIdleCallsAtFullSpeed = 32;

void wake_at(Thread& thread, VirtualTime time) {
  Timeline& timeline = thread.machine().hardware.timeline;
  timeline.cancel(thread.wake_up);
  thread.wake_up = timeline.at(time, [&thread] { thread.on_change(0); });
}

void block(Thread& thread) {
  thread.is_blocked = true;
  std::erase(thread.machine().runnable, thread.shared_from_this());
}

void raise_pending_signals(Thread& thread) {
  for (SignalSet signals = pending_signals(thread) & ~thread.raised_signals; signals != 0;
       signals &= signals - 1) {
    thread.tracee.raise(std::countr_zero(signals) + 1);
    thread.raised_signals |= signals & (~signals + 1);
  }
}

void collect_buffered_calls(Thread& thread) {
  Interleaver* const interleaver = thread.machine().interleaver;
  if (interleaver != nullptr) interleaver->collect_buffered_calls(thread);
}

/// Continues a thread that is about to receive a real signal. Returns nullopt if that has killed
/// it.
std::optional<Trap> handle_signal(Thread& thread, std::optional<i64>& interrupted_call) {
  collect_buffered_calls(thread);
  Tracee& tracee = thread.tracee;
  std::optional<siginfo_t> signal = tracee.signal();
  const int number = signal->si_signo;
  if (signal->si_code > 0) {  // a fault of the thread itself
    const Interleaver* const interleaver = thread.machine().interleaver;
    if (number == SIGTRAP && interleaver != nullptr && interleaver->removes_breakpoint(thread)) {
      return Trap::breakpoint;
    }
    SharedPage& page = thread.machine().tracer.page();
    const auto time = static_cast<u64>(page.monotonic += kClockReadNanoseconds);
    if (const auto next = cpu::after_counter_read(tracee.registers(), tracee.next_code(), time)) {
      tracee.registers() = *next;
      return tracee.resume(0);
    }
  } else {
    thread.raised_signals &= ~signal_bit(number);
    signal = take_signal(thread, signal_bit(number));
    if (!signal) return tracee.resume(0);
    raise_pending_signals(thread);
  }
  const SignalMasks masks = tracee.signal_masks();
  if ((masks.caught & signal_bit(number)) != 0) {
    return tracee.deliver(*signal, std::exchange(interrupted_call, {}));
  }
  const bool is_terminal_stop = number == SIGTSTP || number == SIGTTIN || number == SIGTTOU;
  if ((ignored_signals(masks) & signal_bit(number)) != 0 || is_terminal_stop) {
    return tracee.resume(0);
  }
  end_process(*thread.process, number);
  return std::nullopt;
}

/// Holds a thread that keeps polling, for ever longer.
void back_off(Thread& thread) {
  constexpr u32 kCallsBetweenLongPauses = 4;
  if (thread.idle_calls <= kIdleCallsAtFullSpeed) return;
  const Machine& machine = thread.machine();
  // A program may measure time by counting its sleeps.
  const Duration longest = thread.has_short_waits ? std::min(machine.back_off_max, milliseconds(16))
                                                  : machine.back_off_max;
  thread.back_off = std::clamp(thread.back_off * 2, kCallTime * 2, longest);
  thread.held_until = machine.hardware.timeline.now + thread.back_off;
  thread.idle_calls = kIdleCallsAtFullSpeed;
  if (thread.back_off > milliseconds(1)) thread.idle_calls -= kCallsBetweenLongPauses;
}

/// Ends the thread's call, and runs it until its next one. Returns how long that takes.
Duration run_to_next_call(Thread& thread, Result result) {
  Machine& machine = thread.machine();
  SharedPage& page = machine.tracer.page();
  const Instant start = read_clock(machine, false);
  page.monotonic = start.value;
  page.wall_offset = (machine.hardware.offset(true) - machine.hardware.offset(false)).value;
  page.clock_reads_left = kClockReadsPerCall;
  page.thread_id = thread.id;
  std::optional<i64> interrupted_call;
  if (result == kRestartable) {
    interrupted_call = thread.tracee.call().number;
    result = -EINTR;
  }
  const std::optional<SignalSet> mask = std::exchange(thread.call, {}).signal_mask;
  raise_pending_signals(thread);
  if (machine.interleaver != nullptr) machine.interleaver->before_run(thread);
  std::optional<Trap> trap = mask && result == -EINTR
                                 ? thread.tracee.resume_with_mask(result, *mask)
                                 : thread.tracee.resume(result);
  // Like anonymous mappings, the heap takes no part in a run. Its size depends on trifles, such as
  // an unrelated file in a directory that Python lists.
  while (trap == Trap::signal || (trap == Trap::call && thread.tracee.call().number == SYS_brk)) {
    trap = trap == Trap::signal ? handle_signal(thread, interrupted_call)
                                : thread.tracee.resume(machine.handle_call(thread));
  }
  if (trap) collect_buffered_calls(thread);
  machine.last_clock_reading = Instant{page.monotonic};
  const Duration spent = kCallTime + (machine.last_clock_reading - start);
  if (!trap) return spent;
  thread.is_spinning = trap == Trap::spin;
  if (thread.is_spinning) {
    thread.idle_calls = kIdleCallsAtFullSpeed + 1;
    thread.back_off = std::max(thread.back_off, kCallTime * 16);
  }
  if (page.clock_reads_left == 0) thread.idle_calls += kIdleCallsAtFullSpeed / 4;
  if (machine.interleaver != nullptr) machine.interleaver->after_run(thread, *trap);
  back_off(thread);
  thread.cpu_time = thread.cpu_time + spent;
  thread.process->cpu_time = thread.process->cpu_time + spent;
  return spent;
}

Duration step(Thread& thread) {
  Machine& machine = thread.machine();
  const bool is_held = machine.hardware.timeline.now < thread.held_until;
  if (is_held) wake_at(thread, thread.held_until);
  if (is_held || thread.process->is_stopped) {
    block(thread);
    return {};
  }
  Result result = 0;
  if (thread.tracee.is_in_call()) {
    const i64 number = thread.tracee.call().number;
    const u32 idle_calls = thread.idle_calls;
    result = machine.handle_call(thread);
    if (thread.has_exited) return kCallTime;
    if (result == kBlocked) {
      thread.call.attempts += 1;
      block(thread);
      return {};
    }
    if (result == -EAGAIN) note_idle_call(thread);
    // A loop that polls may make other calls too, but none that waits or transfers data.
    const bool has_progressed = thread.idle_calls == idle_calls && number != SYS_clock_gettime &&
                                (thread.call.attempts != 0 || result > 0);
    if (has_progressed) note_progress(thread);
    Timeline& timeline = machine.hardware.timeline;
    timeline.digest.add(static_cast<u64>(timeline.now.value));
    timeline.digest.add(u64{machine.hardware.id} << 48 | static_cast<u64>(thread.id) << 16 |
                        static_cast<u64>(number));
    // The size of a listing changes with any file that is added to the user's directory.
    if (number != SYS_getdents64) timeline.digest.add(static_cast<u64>(result));
  }
  return run_to_next_call(thread, result);
}

/// A loop that makes calls for ever, such as one that ignores the end of a stream, would take
/// twenty real seconds for each virtual one. So a machine becomes slow after a long burst of calls.
Duration throttled(Machine& machine, Duration spent) {
  constexpr Duration kSustainedCallTime = microseconds(200);
  constexpr i64 kBurstCalls = 100'000;
  if (spent == Duration{}) return spent;
  const VirtualTime now = machine.hardware.timeline.now;
  machine.calls_paid_until = std::max(machine.calls_paid_until, now) + kSustainedCallTime;
  const bool is_burst_over = machine.calls_paid_until - now > kSustainedCallTime * kBurstCalls;
  return is_burst_over ? std::max(spent, kSustainedCallTime) : spent;
}

void run_step(Machine& machine) {
  if (machine.runnable.empty() || machine.hardware.conditions.is_paused) {
    machine.is_step_scheduled = false;
    return;
  }
  Prng& prng = machine.hardware.scheduling;
  const bool can_continue =
      machine.current && !machine.current->is_blocked && !machine.current->has_exited;
  if (machine.runnable.size() == 1) {
    machine.current = machine.runnable[0];
  } else if (!can_continue || prng.chance(kPreemptionShare)) {
    machine.current = machine.runnable[prng.below(machine.runnable.size())];
  }
  if (machine.interleaver != nullptr) machine.interleaver->revise_choice(machine);
  const ThreadPtr thread = machine.current;
  const ProcessPtr process = thread->process->shared_from_this();
  try {
    const Duration spent = throttled(machine, step(*thread));
    machine.hardware.timeline.after(spent, [&machine] { run_step(machine); });
  } catch (const Limit& limit) {
    collect_buffered_calls(*thread);
    thread->is_spinning = dynamic_cast<const Hang*>(&limit) != nullptr;
    machine.is_step_scheduled = false;
    machine.hardware.report(Report::Kind::limit, thread->name + ": " + limit.what());
  }
}

}  // namespace

bool Thread::on_change(u32 /*events*/) {
  if (has_exited || !std::exchange(is_blocked, false)) return false;
  machine().hardware.timeline.cancel(wake_up);
  machine().runnable.push_back(shared_from_this());
  schedule_step(machine());
  return false;
}

void schedule_step(Machine& machine) {
  if (machine.runnable.empty() || std::exchange(machine.is_step_scheduled, true)) return;
  machine.hardware.timeline.after(kCallTime, [&machine] { run_step(machine); });
}

void wake_polling_threads(Machine& machine) {
  for (const auto& [id, process] : machine.processes) {
    for (const ThreadPtr& thread : process->threads) {
      if (thread->back_off == Duration{} || thread->is_spinning) continue;
      thread->idle_calls = kIdleCallsAtFullSpeed / 2;
      if (std::exchange(thread->held_until, {}) > machine.hardware.timeline.now) {
        thread->on_change(0);
      }
    }
  }
}

Deadline deadline_after(Thread& thread, std::optional<Duration> timeout) {
  if (!thread.call.deadline) {
    thread.call.deadline =
        timeout ? thread.machine().hardware.deadline_after(*timeout) : Deadline{};
  }
  return *thread.call.deadline;
}

Result wait_until(Thread& thread, Deadline deadline, Result if_interrupted) {
  Hardware& hardware = thread.machine().hardware;
  thread.call.deadline = deadline;
  const VirtualTime end = hardware.when(deadline);
  if (end <= hardware.timeline.now) {
    if (thread.call.attempts == 0) note_idle_call(thread);
    if (thread.call.is_short_wait) {
      thread.idle_calls += kIdleCallsAtFullSpeed / 4;
      thread.has_short_waits = true;
    }
    return -ETIMEDOUT;
  }
  if (thread.call.attempts == 0) {
    thread.call.is_short_wait = end - hardware.timeline.now <= milliseconds(1);
  }
  if (is_interrupted(thread)) return if_interrupted;
  if (thread.call.signal_mask) thread.process->signal_waiters.add(thread.shared_from_this());
  if (end != sim::kEndOfTime) wake_at(thread, hardware.with_slack(end));
  return kBlocked;
}

Result wait_for_file(Thread& thread, Duration timeout) {
  const bool has_timeout = timeout != Duration{};
  thread.call.file->waiters().add(thread.shared_from_this());
  const Deadline deadline =
      deadline_after(thread, has_timeout ? std::optional{timeout} : std::nullopt);
  const Result result = wait_until(thread, deadline, has_timeout ? -EINTR : kRestartable);
  return result == -ETIMEDOUT ? -EAGAIN : result;
}

bool has_spent(Thread& thread, u32 phase, const std::function<Duration()>& span) {
  CallState& call = thread.call;
  const VirtualTime now = thread.machine().hardware.timeline.now;
  if (call.phase == 2 * phase) {
    call.busy_until = now + span();
    call.phase += 1;
  }
  if (call.phase == 2 * phase + 1 && now < call.busy_until) {
    wake_at(thread, call.busy_until);
    return false;
  }
  call.phase = std::max(call.phase, 2 * phase + 2);
  return true;
}

Instant read_clock(Machine& machine, bool is_wall) {
  const Hardware& hardware = machine.hardware;
  machine.last_clock_reading = std::max(machine.last_clock_reading, hardware.clock_reading(false));
  return machine.last_clock_reading + (hardware.offset(is_wall) - hardware.offset(false));
}

}  // namespace snowflk::supervisor

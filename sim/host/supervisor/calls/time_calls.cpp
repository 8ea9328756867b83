// Clocks, sleeps and timers.
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

/// Throws EINVAL for a clock on which a thread cannot wait.
bool is_wall_clock(clockid_t clock) {
  const bool is_wall =
      clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  require(is_wall || clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ||
              clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME,
          EINVAL);
  return is_wall;
}

/// A negative number names the processor time of a thread or process. It gets that of the caller.
i64 clock_nanoseconds(Thread& thread, clockid_t clock) {
  constexpr clockid_t kThreadClockBit = 4;
  if (clock == CLOCK_THREAD_CPUTIME_ID || (clock < 0 && (clock & kThreadClockBit) != 0)) {
    return thread.cpu_time.value;
  }
  if (clock == CLOCK_PROCESS_CPUTIME_ID || clock < 0) return thread.process->cpu_time.value;
  return read_clock(thread.machine(), is_wall_clock(clock)).value;
}

Result sys_clock_gettime(Thread& thread, clockid_t clock, Address time) {
  thread.store(time, timespec_of(clock_nanoseconds(thread, clock)));
  return 0;
}

Result sys_clock_getres(Thread& thread, clockid_t clock, Address resolution) {
  clock_nanoseconds(thread, clock);
  thread.store_unless_null(resolution, timespec_of(1));
  return 0;
}

Result sys_gettimeofday(Thread& thread, Address time, Address zone) {
  thread.store_unless_null(time, timeval_of(clock_nanoseconds(thread, CLOCK_REALTIME)));
  thread.store_unless_null(zone, u64{});
  return 0;
}

Result sys_time(Thread& thread, Address time) {
  const time_t now = timespec_of(clock_nanoseconds(thread, CLOCK_REALTIME)).tv_sec;
  thread.store_unless_null(time, now);
  return now;
}

Result sys_times(Thread& thread, Address buffer) {
  constexpr i64 kTick = milliseconds(10).value;
  thread.store_unless_null(buffer, tms{thread.process->cpu_time.value / kTick, 0, 0, 0});
  return clock_nanoseconds(thread, CLOCK_MONOTONIC) / kTick;
}

Result sys_getrusage(Thread& thread, int who, Address buffer) {
  require(who == RUSAGE_SELF || who == RUSAGE_CHILDREN || who == RUSAGE_THREAD, EINVAL);
  rusage usage{};
  if (who != RUSAGE_CHILDREN) {
    usage.ru_utime =
        timeval_of((who == RUSAGE_SELF ? thread.process->cpu_time : thread.cpu_time).value);
  }
  thread.store(buffer, usage);
  return 0;
}

// ---- Sleeping -------------------------------------------------------------------------------

/// A sleep may last longer than asked. Go's monitor thread sleeps for 20 microseconds at a time,
/// and would otherwise make most of all calls.
Duration stretched(Thread& thread, Duration span) {
  constexpr u32 kDoublingsMax = 5;
  if (span >= milliseconds(1) || span == Duration{}) {
    thread.short_sleeps = 0;
    return span;
  }
  return std::max(span,
                  microseconds(250) * (i64{1} << std::min(thread.short_sleeps++, kDoublingsMax)));
}

Result sys_clock_nanosleep(Thread& thread, clockid_t clock, int flags, Address time,
                           Address remaining) {
  const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
  if (!thread.call.deadline) {
    const bool is_wall = is_wall_clock(clock);
    const Duration span = duration_of(thread.load<timespec>(time));
    if (is_absolute) thread.call.deadline = Deadline{Instant{span.value}, is_wall};
    deadline_after(thread, stretched(thread, span));
  }
  const Result result = wait_until(thread, *thread.call.deadline, -EINTR);
  if (result == -EINTR && !is_absolute) {
    thread.store_unless_null(
        remaining, timespec_of(thread.machine().hardware.time_until(*thread.call.deadline).value));
  }
  return result == -ETIMEDOUT ? 0 : result;
}

Result sys_nanosleep(Thread& thread, Address time, Address remaining) {
  return sys_clock_nanosleep(thread, CLOCK_MONOTONIC, 0, time, remaining);
}

Result sys_sched_yield(Thread& thread, u64 marker) {
  if (marker == kLockMarker) return 0;
  note_idle_call(thread);
  thread.machine().current = nullptr;
  return 0;
}

// ---- Timers ---------------------------------------------------------------------------------

constexpr int kAlarmTimer = -1;  // the key in Process::timers

void store_timer(const Thread& thread, Address address, const Timer& timer) {
  thread.store_unless_null(address, itimerspec{timespec_of(timer.interval().value),
                                               timespec_of(timer.remaining().value)});
}

Result set_timer(Thread& thread, Timer& timer, int flags, Address setting, Address old) {
  const auto wanted = thread.load<itimerspec>(setting);
  const Duration value = duration_of(wanted.it_value);
  const Duration interval = duration_of(wanted.it_interval);
  store_timer(thread, old, timer);
  timer.set(value, (flags & TIMER_ABSTIME) != 0, interval);
  return 0;
}

Result sys_timerfd_create(Thread& thread, clockid_t clock, int flags) {
  require((flags & ~(TFD_CLOEXEC | TFD_NONBLOCK)) == 0, EINVAL);
  return add_descriptor(
      *thread.process, std::make_shared<TimerFile>(thread.machine().hardware, is_wall_clock(clock)),
      flags);
}

Result sys_timerfd_settime(Thread& thread, int descriptor, int flags, Address setting,
                           Address old) {
  require((flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) == 0, EINVAL);
  return set_timer(thread, *held_file<TimerFile>(thread, descriptor, EINVAL).timer, flags, setting,
                   old);
}

Result sys_timerfd_gettime(Thread& thread, int descriptor, Address setting) {
  store_timer(thread, setting, *held_file<TimerFile>(thread, descriptor, EINVAL).timer);
  return 0;
}

/// The timers on processor time never expire, since computing takes none.
Timer& interval_timer(Thread& thread, int which) {
  require(which == ITIMER_REAL || which == ITIMER_VIRTUAL || which == ITIMER_PROF, EINVAL);
  Process& process = *thread.process;
  auto& timer = process.timers[kAlarmTimer - which];
  if (timer) return *timer;
  timer = std::make_shared<Timer>(process.machine->hardware, false, [&process, which] {
    if (which == ITIMER_REAL) send_signal(process, make_signal(SIGALRM, SI_KERNEL, 0));
  });
  return *timer;
}

Result sys_getitimer(Thread& thread, int which, Address setting) {
  const Timer& timer = interval_timer(thread, which);
  thread.store_unless_null(
      setting, itimerval{timeval_of(timer.interval().value), timeval_of(timer.remaining().value)});
  return 0;
}

Result sys_setitimer(Thread& thread, int which, Address setting, Address old) {
  const auto wanted = setting == 0 ? itimerval{} : thread.load<itimerval>(setting);
  sys_getitimer(thread, which, old);
  interval_timer(thread, which)
      .set(duration_of(wanted.it_value), false, duration_of(wanted.it_interval));
  return 0;
}

Result sys_alarm(Thread& thread, u32 whole_seconds) {
  Timer& timer = interval_timer(thread, ITIMER_REAL);
  const Duration left = timer.remaining();
  timer.set(seconds(whole_seconds), false, {});
  return left == Duration{} ? 0
                            : std::max<i64>(1, (left + milliseconds(500)).value / seconds(1).value);
}

/// The kernel's struct sigevent.
struct TimerEvent {
  u64 value = 0;
  int signal = SIGALRM;
  int kind = SIGEV_SIGNAL;
  int thread = 0;
};

void notify_of_timer(Process& process, int id, const TimerEvent& event) {
  siginfo_t signal = make_signal(event.signal, SI_TIMER, 0);
  signal.si_timerid = id;
  signal.si_overrun = 0;
  signal.si_value = std::bit_cast<sigval>(event.value);
  if (event.kind == SIGEV_SIGNAL) send_signal(process, signal);
  for (const ThreadPtr& thread : process.threads) {
    if (event.kind == SIGEV_THREAD_ID && thread->id == event.thread) send_signal(*thread, signal);
  }
}

Result sys_timer_create(Thread& thread, clockid_t clock, Address event_address,
                        Address id_address) {
  Process& process = *thread.process;
  int id = 0;
  while (process.timers.contains(id)) ++id;
  auto event = event_address == 0 ? TimerEvent{.value = static_cast<u64>(id)}
                                  : thread.load<TimerEvent>(event_address);
  require(event.kind == SIGEV_NONE || (event.signal > 0 && event.signal < NSIG), EINVAL);
  const bool counts_processor_time =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  if (counts_processor_time) event.kind = SIGEV_NONE;
  const bool is_wall = !counts_processor_time && is_wall_clock(clock);
  thread.store(id_address, id);
  process.timer_factories[id] = [id, event, is_wall](Process& owner) {
    return std::make_shared<Timer>(owner.machine->hardware, is_wall,
                                   [&owner, id, event] { notify_of_timer(owner, id, event); });
  };
  process.timers[id] = process.timer_factories[id](process);
  return 0;
}

Timer& timer_with_id(const Thread& thread, int id) {
  require(id >= 0 && thread.process->timers.contains(id), EINVAL);
  return *thread.process->timers[id];
}

Result sys_timer_settime(Thread& thread, int id, int flags, Address setting, Address old) {
  return set_timer(thread, timer_with_id(thread, id), flags, setting, old);
}

Result sys_timer_gettime(Thread& thread, int id, Address setting) {
  store_timer(thread, setting, timer_with_id(thread, id));
  return 0;
}

Result sys_timer_getoverrun(Thread& thread, int id) {
  timer_with_id(thread, id);
  return thread.timer_overruns;
}

Result sys_timer_delete(Thread& thread, int id) {
  timer_with_id(thread, id);
  thread.process->timers.erase(id);
  return 0;
}

}  // namespace

std::span<const CallSpec> time_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_clock_gettime>(SYS_clock_gettime, "clock_gettime"),
      handled_by<sys_clock_getres>(SYS_clock_getres, "clock_getres"),
      handled_by<sys_gettimeofday>(SYS_gettimeofday, "gettimeofday"),
      handled_by<sys_time>(SYS_time, "time"),
      handled_by<sys_times>(SYS_times, "times"),
      handled_by<sys_getrusage>(SYS_getrusage, "getrusage"),
      handled_by<sys_clock_nanosleep>(SYS_clock_nanosleep, "sleep"),
      handled_by<sys_nanosleep>(SYS_nanosleep, "sleep"),
      handled_by<sys_sched_yield>(SYS_sched_yield, "sched_yield"),
      handled_by<sys_timerfd_create>(SYS_timerfd_create, "timerfd_create"),
      handled_by<sys_timerfd_settime>(SYS_timerfd_settime, "timerfd_settime"),
      handled_by<sys_timerfd_gettime>(SYS_timerfd_gettime, "timerfd_gettime"),
      handled_by<sys_getitimer>(SYS_getitimer, "getitimer"),
      handled_by<sys_setitimer>(SYS_setitimer, "setitimer"),
      handled_by<sys_alarm>(SYS_alarm, "alarm"),
      handled_by<sys_timer_create>(SYS_timer_create, "timer_create"),
      handled_by<sys_timer_settime>(SYS_timer_settime, "timer_settime"),
      handled_by<sys_timer_gettime>(SYS_timer_gettime, "timer_gettime"),
      handled_by<sys_timer_delete>(SYS_timer_delete, "timer_delete"),
      handled_by<sys_timer_getoverrun>(SYS_timer_getoverrun, "timer_getoverrun")};
  return kCalls;
}

}  // namespace snowflk::supervisor

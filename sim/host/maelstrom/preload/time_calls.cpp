// Clocks, sleeps and timers.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

/// What the clocks show when a run begins. Programs subtract timeouts from the uptime.
constexpr Time kWallClockOrigin = 1'700'000'000 * kSecond;
constexpr Time kUptimeOrigin = 100'000 * kSecond;
constexpr long kSecondsMax = 4'000'000'000;

Time origin_of(clockid_t clock) {
  const bool is_wall_clock =
      clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  return is_wall_clock ? kWallClockOrigin : kUptimeOrigin;
}

Time nanoseconds_of(const timespec& time) { return time.tv_sec * kSecond + time.tv_nsec; }
timespec timespec_of(Time time) { return {time / kSecond, time % kSecond}; }

long sleep_until(Time deadline, timespec* remaining) {
  const WaitResult result = wait_for({.kind = Wait::Kind::sleep, .deadline = deadline});
  if (result != WaitResult::interrupted) return 0;
  if (remaining != nullptr) *remaining = timespec_of(std::max<Time>(0, deadline - current_time()));
  return -EINTR;
}

/// A timerfd is an eventfd that the scheduler writes to.
struct TimerFile {
  int file = 0;  // 0: the slot is free
  clockid_t clock = 0;
  Time deadline = 0;  // 0: not armed
  Time interval = 0;
};

std::span<TimerFile> timer_files() {
  static constinit std::array<TimerFile, 16> timers{};
  return timers;
}

long create_timer_file(clockid_t clock, int flags) {
  enter_run();
  const auto timer = std::ranges::find(timer_files(), 0, &TimerFile::file);
  if (timer == timer_files().end()) refuse({"has more than 16 timer files"});
  const long file = call_kernel(SYS_eventfd2, 0, flags);
  if (file > 0) *timer = {.file = static_cast<int>(file), .clock = clock};
  return file;
}

long set_timer_file(int file, int flags, const itimerspec& setting, itimerspec* old_setting) {
  const auto timer = std::ranges::find(timer_files(), file, &TimerFile::file);
  if (timer == timer_files().end()) return -EINVAL;
  if (old_setting != nullptr) {
    *old_setting = {timespec_of(timer->interval),
                    timespec_of(std::max<Time>(0, timer->deadline - current_time()))};
  }
  pollfd expired{.fd = file, .events = POLLIN, .revents = 0};
  if (std::uint64_t count = 0; call_kernel(SYS_poll, &expired, 1, 0) > 0) {
    call_kernel(SYS_read, file, &count, sizeof count);
  }
  const Time deadline = (flags & TFD_TIMER_ABSTIME) != 0
                            ? deadline_at(timer->clock, &setting.it_value)
                            : deadline_after(&setting.it_value);
  const bool is_disarmed = setting.it_value.tv_sec == 0 && setting.it_value.tv_nsec == 0;
  timer->deadline = is_disarmed ? 0 : std::max(deadline, current_time());
  timer->interval = nanoseconds_of(setting.it_interval);
  return 0;
}

/// Disarming a timer is harmless. `delay` is its first expiry.
long refuse_signal_timer(long delay) {
  if (delay != 0) refuse({"sets a timer that raises a signal; use a sleep or a timeout instead"});
  return 0;
}

template <class T>
long store(T* destination, T value) {
  if (destination != nullptr) *destination = value;
  return 0;
}

}  // namespace

timespec read_clock(clockid_t clock) { return timespec_of(origin_of(clock) + read_clock()); }

Time deadline_after(const timespec* span) {
  if (span == nullptr || span->tv_sec > kSecondsMax) return kNoDeadline;
  return current_time() + nanoseconds_of(*span);
}

Time deadline_at(clockid_t clock, const timespec* time) {
  if (time == nullptr || time->tv_sec > kSecondsMax) return kNoDeadline;
  return nanoseconds_of(*time) - origin_of(clock);
}

void fire_timer_files() {
  for (TimerFile& timer : timer_files()) {
    if (timer.deadline == 0 || timer.deadline > current_time()) continue;
    const Time count =
        timer.interval == 0 ? 1 : 1 + (current_time() - timer.deadline) / timer.interval;
    timer.deadline = timer.interval == 0 ? 0 : timer.deadline + count * timer.interval;
    call_kernel(SYS_write, timer.file, &count, sizeof count);
    note_file_activity();
  }
}

Time next_timer_file_deadline() {
  Time deadline = kNoDeadline;
  for (const TimerFile& timer : timer_files()) {
    if (timer.deadline != 0) deadline = std::min(deadline, timer.deadline);
  }
  return deadline;
}

void forget_timer_file(int file) {
  for (TimerFile& timer : timer_files()) {
    if (timer.file == file) timer = {};
  }
}

CallResult emulate_time_call(const SystemCall& call) {
  switch (call.number) {
    case SYS_clock_gettime: return store(call.pointer<timespec>(1), read_clock(call.integer(0)));
    case SYS_clock_getres: return store(call.pointer<timespec>(1), timespec_of(1));
    case SYS_gettimeofday: {
      const timespec now = read_clock(CLOCK_REALTIME);
      return store(call.pointer<timeval>(0), {now.tv_sec, now.tv_nsec / 1000});
    }
    case SYS_time: {
      const long seconds = read_clock(CLOCK_REALTIME).tv_sec;
      return seconds + store(call.pointer<long>(0), seconds);
    }
    case SYS_times: return store(call.pointer<tms>(0), {}) + read_clock() / (10 * kMillisecond);
    case SYS_getrusage: return store(call.pointer<rusage>(1), {});
    case SYS_nanosleep:
      return sleep_until(deadline_after(call.pointer<timespec>(0)), call.pointer<timespec>(1));
    case SYS_clock_nanosleep:
      return (call.integer(1) & TIMER_ABSTIME) != 0
                 ? sleep_until(deadline_at(call.integer(0), call.pointer<timespec>(2)), nullptr)
                 : sleep_until(deadline_after(call.pointer<timespec>(2)),
                               call.pointer<timespec>(3));
    case SYS_pause:
    case SYS_rt_sigsuspend: return sleep_until(kNoDeadline, nullptr);
    case SYS_rt_sigtimedwait:
      return sleep_until(deadline_after(call.pointer<timespec>(2)), nullptr) == 0 ? -EAGAIN
                                                                                  : -EINTR;
    case SYS_timerfd_create: return create_timer_file(call.integer(0), call.integer(1));
    case SYS_timerfd_settime:
      return set_timer_file(call.integer(0), call.integer(1), *call.pointer<itimerspec>(2),
                            call.pointer<itimerspec>(3));
    case SYS_timer_create: {  // The timer's id is its signal.
      const auto* const event = call.pointer<sigevent>(1);
      return store(call.pointer<int>(2), event == nullptr ? SIGALRM : event->sigev_signo);
    }
    case SYS_timer_delete: return 0;
    case SYS_timer_settime:
      // Ruby uses this timer to repeat a signal that a thread may have missed. Ours are never
      // missed.
      if (call.integer(0) == SIGVTALRM) return 0;
      return refuse_signal_timer(nanoseconds_of(call.pointer<itimerspec>(2)->it_value));
    case SYS_setitimer: {
      const timeval delay = call.pointer<itimerval>(1)->it_value;
      return refuse_signal_timer(delay.tv_sec | delay.tv_usec);
    }
    case SYS_alarm: return refuse_signal_timer(call.integer(0));
    default: return std::nullopt;
  }
}

}  // namespace snowflk::maelstrom::preload

// Clocks, sleeps and timers.
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

long clock_ns(clockid_t clock) {
  timespec now{};
  return call(SYS_clock_gettime, clock, &now) < 0 ? -1
                                                  : now.tv_sec * 1000 * kMillisecond + now.tv_nsec;
}

timespec after_ms(clockid_t clock, long ms) {
  const long ns = clock_ns(clock) + ms * kMillisecond;
  return {ns / (1000 * kMillisecond), ns % (1000 * kMillisecond)};
}

int sleep_until(clockid_t clock, timespec end) {
  return call(SYS_clock_nanosleep, clock, TIMER_ABSTIME, &end, nullptr);
}

int arm_timer(int fd, timespec first, timespec interval = {}, int flags = 0) {
  const itimerspec setting{interval, first};
  return timerfd_settime(fd, flags, &setting, nullptr);
}

long expirations(int fd) {
  long count = 0;
  return read(fd, &count, sizeof count) < 0 ? -1 : count;
}

void time_clocks() {
  timespec time{};
  timeval coarse{};
  tms ticks{};
  rusage usage{};
  for (const clockid_t clock :
       {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_MONOTONIC_COARSE,
        CLOCK_REALTIME_COARSE, CLOCK_BOOTTIME, CLOCK_PROCESS_CPUTIME_ID, CLOCK_THREAD_CPUTIME_ID}) {
    const long before = clock_ns(clock);
    SNOWFLK_SHOW(before >= 0 && clock_ns(clock) >= before &&
                 call(SYS_clock_getres, clock, &time) == 0);
  }
  SNOWFLK_SHOW(clock_ns(99));
  SNOWFLK_SHOW(call(SYS_clock_getres, 99, &time));
  SNOWFLK_SHOW(call(SYS_clock_gettime, CLOCK_MONOTONIC, nullptr));
  SNOWFLK_SHOW(call(SYS_gettimeofday, &coarse, nullptr));
  SNOWFLK_SHOW(std::abs(syscall(SYS_time, nullptr) - coarse.tv_sec) < 30);
  const long before = clock_ns(CLOCK_MONOTONIC);
  const long from_library = std::chrono::steady_clock::now().time_since_epoch().count();
  SNOWFLK_SHOW(before <= from_library && from_library <= clock_ns(CLOCK_MONOTONIC));
  SNOWFLK_SHOW(times(&ticks) != -1);
  SNOWFLK_SHOW(ticks.tms_cutime);
  SNOWFLK_SHOW(getrusage(RUSAGE_SELF, &usage));
  SNOWFLK_SHOW(call(SYS_getrusage, 9, &usage));
  SNOWFLK_SHOW(sched_yield());
}

void time_sleeps() {
  timespec left{};
  SNOWFLK_TIME(10, call(SYS_nanosleep, &kTenMs, nullptr));
  SNOWFLK_SHOW(call(SYS_nanosleep, &kNoTime, nullptr));
  SNOWFLK_SHOW(call(SYS_nanosleep, &kInvalidTime, nullptr));
  SNOWFLK_INTERRUPT(SA_RESTART, call(SYS_nanosleep, &kMinute, &left));
  SNOWFLK_SHOW(left.tv_sec > 30 && left.tv_sec <= 60);
  SNOWFLK_TIME(10, sleep_until(CLOCK_MONOTONIC, after_ms(CLOCK_MONOTONIC, 10)));
  SNOWFLK_TIME(9, sleep_until(CLOCK_REALTIME, after_ms(CLOCK_REALTIME, 10)));
  SNOWFLK_SHOW(sleep_until(CLOCK_REALTIME, {1, 0}));
  SNOWFLK_SHOW(sleep_until(99, {}));
  SNOWFLK_INTERRUPT(SA_RESTART, sleep_until(CLOCK_MONOTONIC, {INT64_MAX, 0}));
}

void time_descriptor() {
  const int fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  itimerspec setting{};
  SNOWFLK_SHOW(timerfd_create(99, 0));
  SNOWFLK_SHOW(timerfd_create(CLOCK_MONOTONIC, 1));
  SNOWFLK_SHOW(arm_timer(fd, kInvalidTime));
  SNOWFLK_SHOW(arm_timer(fd, kMinute, {}, 8));
  SNOWFLK_SHOW(arm_timer(STDIN_FILENO, kMinute));
  SNOWFLK_SHOW(arm_timer(fd, kMinute, kTenMs));
  SNOWFLK_SHOW(timerfd_gettime(fd, &setting));
  SNOWFLK_SHOW(setting.it_value.tv_sec > 30);
  SNOWFLK_SHOW(setting.it_interval.tv_nsec);
  SNOWFLK_SHOW(expirations(fd));
  SNOWFLK_SHOW(put(fd, "12345678"));
  SNOWFLK_SHOW(arm_timer(fd, kTenMs));
  SNOWFLK_SHOW(await(fd, POLLIN));
  SNOWFLK_SHOW(take(fd, 4));
  SNOWFLK_SHOW(expirations(fd));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(arm_timer(fd, {0, 1}, {}, TFD_TIMER_ABSTIME));
  SNOWFLK_SHOW(await(fd, POLLIN));
  SNOWFLK_SHOW(arm_timer(fd, kNoTime));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(set_nonblocking(fd, 0));
  SNOWFLK_INTERRUPT(0, expirations(fd));
  SNOWFLK_RESTART(expirations(fd), arm_timer(fd, {0, 1}));
  SNOWFLK_SHOW(arm_timer(fd, {0, 1}, {0, kMillisecond}));
  sleep_ms(10);
  SNOWFLK_SHOW(expirations(fd) >= 10);
}

void time_alarms() {
  constexpr itimerval kSoon{{}, {0, 2000}};
  constexpr itimerval kInvalid{{}, {0, 1'000'000}};
  const sigset_t none = set_of({});
  itimerval setting{};
  block({SIGALRM});
  catch_signal(SIGALRM);
  SNOWFLK_SHOW(call(SYS_alarm, 100));
  in_child([] { SNOWFLK_SHOW(alarm(0)); });
  SNOWFLK_SHOW(getitimer(ITIMER_REAL, &setting));
  SNOWFLK_SHOW(setting.it_value.tv_sec > 50);
  SNOWFLK_SHOW(alarm(0) > 50);
  SNOWFLK_SHOW(setitimer(ITIMER_REAL, &kInvalid, nullptr));
  SNOWFLK_SHOW(call(SYS_getitimer, 9, &setting));
  SNOWFLK_SHOW(setitimer(ITIMER_REAL, &kSoon, nullptr));
  SNOWFLK_SHOW(sigsuspend(&none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(alarm(0));
}

void time_posix_timers() {
  constexpr itimerspec kEachMs{{0, kMillisecond}, {0, kMillisecond}};
  const sigset_t set = block({SIGRTMIN});
  sigevent event{};
  event.sigev_signo = SIGRTMIN;
  event.sigev_value.sival_int = 7;
  timer_t timer{};
  itimerspec setting{};
  siginfo_t information{};
  SNOWFLK_SHOW(timer_create(99, &event, &timer));
  SNOWFLK_SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SNOWFLK_SHOW(timer_getoverrun(timer));
  SNOWFLK_SHOW(timer_settime(timer, 0, &kEachMs, nullptr));
  sleep_ms(10);
  SNOWFLK_SHOW(sigwaitinfo(&set, &information) == SIGRTMIN);
  SNOWFLK_SHOW(information.si_code);
  SNOWFLK_SHOW(information.si_value.sival_int);
  SNOWFLK_SHOW(information.si_overrun > 0);
  SNOWFLK_SHOW(timer_getoverrun(timer) > 0);
  SNOWFLK_SHOW(timer_gettime(timer, &setting));
  SNOWFLK_SHOW(setting.it_interval.tv_nsec);
  SNOWFLK_SHOW(timer_delete(timer));
  SNOWFLK_SHOW(timer_delete(timer));
}

void time_timer_thread() {
  constexpr itimerspec kSoon{{}, {0, kMillisecond}};
  const auto [reader, writer] = make_pipe();
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD;
  event.sigev_value.sival_int = writer;
  event.sigev_notify_function = [](sigval value) { put(value.sival_int, "expired"); };
  timer_t timer{};
  SNOWFLK_SHOW(timer_create(CLOCK_REALTIME, &event, &timer));
  SNOWFLK_SHOW(timer_settime(timer, 0, &kSoon, nullptr));
  SNOWFLK_SHOW(take(reader));
}

}  // namespace

Cases time_cases() {
  return {SNOWFLK_CASE(time_clocks),       SNOWFLK_CASE(time_sleeps),
          SNOWFLK_CASE(time_descriptor),   SNOWFLK_CASE(time_alarms),
          SNOWFLK_CASE(time_posix_timers), SNOWFLK_CASE(time_timer_thread)};
}

}  // namespace probe

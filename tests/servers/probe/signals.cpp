// Sending, blocking and awaiting signals.
#include <sys/epoll.h>
#include <sys/signalfd.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

bool is_pending(int number) {
  sigset_t set = set_of({});
  sigpending(&set);
  return sigismember(&set, number) == 1;
}

std::string take_pending(const sigset_t& set, const timespec* timeout = &kNoTime) {
  siginfo_t information{};
  const int number = call(SYS_rt_sigtimedwait, &set, &information, timeout, 8L);
  if (number < 0) return error_name(errno);
  return describe(number) + ", code " + std::to_string(information.si_code) + ", value " +
         describe(information.si_value.sival_int) +
         ", from this process: " + describe(information.si_pid == getpid());
}

void signal_sending() {
  catch_signal(SIGUSR1);
  SNOWFLK_SHOW(kill(getpid(), SIGUSR1));
  SNOWFLK_SHOW(tgkill(getpid(), gettid(), SIGUSR1));
  SNOWFLK_SHOW(call(SYS_tkill, gettid(), SIGUSR1));
  SNOWFLK_SHOW(sigqueue(getpid(), SIGUSR1, {}));
  SNOWFLK_SHOW(pthread_sigqueue(pthread_self(), SIGUSR1, {}));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(kill(getpid(), 0));
  SNOWFLK_SHOW(kill(getpid(), 99));
  SNOWFLK_SHOW(kill(kNoProcess, 0));
  SNOWFLK_SHOW(kill(-kNoProcess, 0));
  SNOWFLK_SHOW(tgkill(getpid(), kNoProcess, 0));
  SNOWFLK_SHOW(tgkill(getpid(), 0, 0));
  SNOWFLK_SHOW(raise(SIGWINCH));
  catch_signal(SIGUSR1, static_cast<int>(SA_RESETHAND));
  in_child([] {
    raise(SIGUSR1);
    SNOWFLK_SHOW(caught());
    raise(SIGUSR1);
  });
}

void signal_blocking() {
  for (const int number : {SIGUSR1, SIGUSR2, SIGRTMIN}) catch_signal(number);
  block({SIGUSR1, SIGUSR2, SIGRTMIN});
  for (const int number : {SIGRTMIN, SIGUSR2, SIGUSR1, SIGUSR1, SIGRTMIN}) kill(getpid(), number);
  SNOWFLK_SHOW(is_pending(SIGUSR1));
  SNOWFLK_SHOW(caught());
  in_child([] { SNOWFLK_SHOW(is_pending(SIGUSR1)); });
  block({}, SIG_SETMASK);
  SNOWFLK_SHOW(caught());
  block({SIGUSR1});
  raise(SIGUSR1);
  std::signal(SIGUSR1, SIG_IGN);
  SNOWFLK_SHOW(is_pending(SIGUSR1));
}

void signal_waiting() {
  const sigset_t set = block({SIGUSR1, SIGCHLD, SIGRTMIN});
  const sigset_t none = set_of({});
  SNOWFLK_SHOW(take_pending(set));
  SNOWFLK_TIME(10, take_pending(set, &kTenMs));
  SNOWFLK_SHOW(take_pending(set, &kInvalidTime));
  SNOWFLK_SHOW(sigqueue(getpid(), SIGRTMIN, {1}));
  SNOWFLK_SHOW(sigqueue(getpid(), SIGRTMIN, {2}));
  SNOWFLK_SHOW(kill(getpid(), SIGUSR1));
  SNOWFLK_SHOW(take_pending(set));
  SNOWFLK_SHOW(take_pending(set));
  SNOWFLK_SHOW(take_pending(set));
  SNOWFLK_WAKE(take_pending(set, nullptr), kill(getpid(), SIGUSR1));
  SNOWFLK_INTERRUPT(SA_RESTART, take_pending(set, nullptr));
  SNOWFLK_INTERRUPT(SA_RESTART, call(SYS_pause));
  in_child([] { _exit(3); });
  SNOWFLK_SHOW(take_pending(set, nullptr));
  catch_signal(SIGUSR1, SA_RESTART);
  SNOWFLK_WAKE(sigsuspend(&none), kill(getpid(), SIGUSR1));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(raise(SIGUSR1));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(sigsuspend(&none));
  SNOWFLK_SHOW(caught());
}

void signal_ignored() {
  const pthread_t self = pthread_self();
  std::signal(SIGUSR1, SIG_IGN);
  SNOWFLK_WAKE(poll(nullptr, 0, 10), pthread_kill(self, SIGUSR1));
  SNOWFLK_WAKE(nanosleep(&kTenMs, nullptr), kill(getpid(), SIGWINCH));
}

void signal_descriptor() {
  const sigset_t set = block({SIGUSR1, SIGUSR2});
  const sigset_t first = set_of({SIGUSR1});
  const int fd = signalfd(-1, &first, SFD_NONBLOCK);
  std::array<signalfd_siginfo, 3> records{};
  SNOWFLK_SHOW(take(fd, 128));
  SNOWFLK_SHOW(raise(SIGUSR2));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(call(SYS_signalfd, fd, &set, 8L));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(sigqueue(getpid(), SIGUSR1, {7}));
  SNOWFLK_SHOW(take(fd, 8));
  SNOWFLK_SHOW(read(fd, records.data(), sizeof records));
  SNOWFLK_SHOW(records[0].ssi_signo);
  SNOWFLK_SHOW(records[1].ssi_signo);
  SNOWFLK_SHOW(records[1].ssi_int);
  SNOWFLK_SHOW(records[1].ssi_code == SI_QUEUE);
  SNOWFLK_SHOW(std::cmp_equal(records[1].ssi_pid, getpid()));
  SNOWFLK_SHOW(signalfd(STDIN_FILENO, &set, 0));
  SNOWFLK_SHOW(signalfd(-1, &set, 1));
  const int epoll = epoll_create1(0);
  epoll_event event{EPOLLIN, {}};
  SNOWFLK_SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event));
  SNOWFLK_WAKE(epoll_wait(epoll, &event, 1, -1), kill(getpid(), SIGUSR1));
  SNOWFLK_SHOW(drain(fd));
  SNOWFLK_SHOW(set_nonblocking(fd, 0));
  SNOWFLK_INTERRUPT(0, take(fd, 128));
  SNOWFLK_RESTART(drain(fd, 128), kill(getpid(), SIGUSR2));
}

void signal_termination() {
  for (const int number : {SIGTERM, SIGKILL, SIGQUIT, SIGRTMIN}) {
    const pid_t child = start_child(idle);
    SNOWFLK_SHOW(kill(child, number));
    SNOWFLK_SHOW(reap(child));
  }
  const pid_t stopped = start_child(idle);
  SNOWFLK_SHOW(kill(stopped, SIGSTOP));
  SNOWFLK_SHOW(reap(stopped, WNOHANG));
  SNOWFLK_SHOW(kill(stopped, SIGTERM));
  SNOWFLK_SHOW(kill(stopped, SIGCONT));
  SNOWFLK_SHOW(reap(stopped));
}

}  // namespace

Cases signal_cases() {
  return {SNOWFLK_CASE(signal_sending),    SNOWFLK_CASE(signal_blocking),
          SNOWFLK_CASE(signal_waiting),    SNOWFLK_CASE(signal_ignored),
          SNOWFLK_CASE(signal_descriptor), SNOWFLK_CASE(signal_termination)};
}

}  // namespace probe

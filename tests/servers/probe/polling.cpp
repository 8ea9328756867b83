// poll(), select() and epoll.
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

int watch(int epoll, int fd, unsigned wanted, int operation = EPOLL_CTL_ADD) {
  epoll_event event{wanted, {.fd = fd}};
  return epoll_ctl(epoll, operation, fd, &event);
}

std::string ready(int epoll, int ms = 0, int count_max = 8) {
  std::array<epoll_event, 8> found{};
  const int count = call(SYS_epoll_wait, epoll, found.data(), count_max, ms);
  std::string text = describe(count);
  for (std::size_t at = 0; std::cmp_less(at, count); ++at) {
    text += ' ' + describe(found[at].data.fd) + ':' + event_names(found[at].events);
  }
  return text;
}

/// Linux 5.10 lacks epoll_pwait2().
int wait_precisely(int epoll, timespec timeout, const sigset_t* mask) {
  epoll_event event{};
  const int result = call(SYS_epoll_pwait2, epoll, &event, 1, &timeout, mask, 8L);
  if (result >= 0 || errno != ENOSYS) return result;
  return epoll_pwait(epoll, &event, 1,
                     static_cast<int>(timeout.tv_sec * 1000 + timeout.tv_nsec / kMillisecond),
                     mask);
}

/// The sets are single words. Prints the result and what remains in them.
std::string select_bits(int count, long readable, long writable, timeval* timeout) {
  const std::string result =
      describe(call(SYS_select, count, &readable, &writable, nullptr, timeout));
  return result + ", sets " + describe(readable) + ' ' + describe(writable);
}

void poll_descriptors() {
  const auto [reader, writer] = make_pipe();
  std::array<pollfd, 4> entries{
      {{reader, POLLIN, 7}, {-1, POLLIN, 7}, {kClosed, 0, 0}, {writer, POLLOUT, 0}}};
  SNOWFLK_SHOW(call(SYS_poll, entries.data(), 4, -1));
  for (const pollfd& entry : entries) SNOWFLK_SHOW(entry.revents);
  SNOWFLK_SHOW(events(make_file("a")));
  SNOWFLK_TIME(10, poll(entries.data(), 2, 10));
  SNOWFLK_TIME(10, poll(nullptr, 0, 10));
  SNOWFLK_TIME(10, ppoll(entries.data(), 1, &kTenMs, nullptr));
  SNOWFLK_SHOW(ppoll(entries.data(), 1, &kInvalidTime, nullptr));
  SNOWFLK_SHOW(call(SYS_poll, 8L, 1, 0));
  SNOWFLK_INTERRUPT(SA_RESTART, poll(entries.data(), 1, -1));
  timespec left = kMinute;
  SNOWFLK_WAKE(call(SYS_ppoll, entries.data(), 1, &left, nullptr, 8L), close(writer));
  SNOWFLK_SHOW(entries[0].revents);
  SNOWFLK_SHOW(left.tv_sec > 30 && left.tv_sec <= 60);
}

void select_descriptors() {
  const auto [reader, writer] = make_pipe();
  timeval timeout{0, 10'000};
  timeval negative{-1, 0};
  SNOWFLK_TIME(10, select_bits(5, 1 << reader, 0, &timeout));
  SNOWFLK_SHOW(timeout.tv_usec);
  SNOWFLK_SHOW(select_bits(5, 1 << reader, 1 << writer, nullptr));
  SNOWFLK_SHOW(select_bits(4, 0, 1 << writer, &timeout));
  SNOWFLK_SHOW(select_bits(10, 1 << 9, 0, &timeout));
  SNOWFLK_SHOW(select_bits(-1, 0, 0, &timeout));
  SNOWFLK_SHOW(select_bits(0, 0, 0, &negative));
  SNOWFLK_INTERRUPT(SA_RESTART, select_bits(5, 1 << reader, 0, nullptr));
  SNOWFLK_WAKE(select_bits(5, 1 << reader, 0, nullptr), close(writer));
  SNOWFLK_TIME(10, pselect(0, nullptr, nullptr, nullptr, &kTenMs, nullptr));
}

void poll_signal_masks() {
  const sigset_t none = set_of({});
  const sigset_t blocked = block({SIGUSR1});
  const int epoll = epoll_create1(0);
  epoll_event event{};
  pollfd writable{make_pipe()[1], POLLOUT, 0};
  catch_signal(SIGUSR1, SA_RESTART);
  SNOWFLK_SHOW(raise(SIGUSR1));
  SNOWFLK_SHOW(ppoll(nullptr, 0, &kTenMs, &blocked));
  SNOWFLK_SHOW(ppoll(&writable, 1, nullptr, &none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(ppoll(nullptr, 0, nullptr, &none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(raise(SIGUSR1));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(pselect(0, nullptr, nullptr, nullptr, &kMinute, &none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(raise(SIGUSR1));
  SNOWFLK_SHOW(ppoll(nullptr, 0, &kNoTime, &none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(raise(SIGUSR1));
  SNOWFLK_SHOW(epoll_pwait(epoll, &event, 1, -1, &none));
  SNOWFLK_SHOW(caught());
  SNOWFLK_WAKE(wait_precisely(epoll, kMinute, &none), kill(getpid(), SIGUSR1));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(call(SYS_ppoll, nullptr, 0, nullptr, &none, 4L));
}

void epoll_errors() {
  const int epoll = call(SYS_epoll_create, 1);
  const int fd = make_pipe()[0];
  SNOWFLK_SHOW(call(SYS_epoll_create, 0));
  SNOWFLK_SHOW(epoll_create1(1));
  SNOWFLK_SHOW(fcntl(epoll_create1(EPOLL_CLOEXEC), F_GETFD));
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN, EPOLL_CTL_MOD));
  SNOWFLK_SHOW(watch(epoll, fd, 0, EPOLL_CTL_DEL));
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN, 9));
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN | EPOLLEXCLUSIVE, EPOLL_CTL_MOD));
  SNOWFLK_SHOW(watch(epoll, epoll, EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, kClosed, EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, make_file("a"), EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, STDIN_FILENO, EPOLLIN));
  SNOWFLK_SHOW(watch(fd, epoll, EPOLLIN));
  SNOWFLK_SHOW(ready(epoll, 0, 0));
  SNOWFLK_SHOW(ready(fd));
  SNOWFLK_SHOW(take(epoll));
  SNOWFLK_TIME(10, ready(epoll, 10));
  SNOWFLK_TIME(10, wait_precisely(epoll, kTenMs, nullptr));
  SNOWFLK_INTERRUPT(SA_RESTART, ready(epoll, -1));
}

void epoll_triggers() {
  const int epoll = epoll_create1(0);
  const auto [reader, writer] = make_pipe();
  SNOWFLK_SHOW(watch(epoll, reader, EPOLLIN));
  SNOWFLK_WAKE(ready(epoll, -1), put(writer, "a"));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(watch(epoll, reader, EPOLLIN | EPOLLET, EPOLL_CTL_MOD));
  SNOWFLK_SHOW(put(writer, "b"));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(watch(epoll, reader, EPOLLIN | EPOLLONESHOT, EPOLL_CTL_MOD));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(close(writer));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(watch(epoll, reader, 0, EPOLL_CTL_MOD));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(watch(epoll, reader, 0, EPOLL_CTL_DEL));
  const int counter = eventfd(0, 0);
  SNOWFLK_SHOW(watch(epoll, counter, EPOLLIN | EPOLLET));
  SNOWFLK_SHOW(eventfd_write(counter, 1));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(eventfd_write(counter, 1));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(ready(epoll));
}

void epoll_copies() {
  const int epoll = epoll_create1(0);
  const int fd = eventfd(1, 0);
  const int copy = dup(fd);
  SNOWFLK_SHOW(watch(epoll, fd, EPOLLIN));
  SNOWFLK_SHOW(watch(epoll, copy, EPOLLOUT));
  SNOWFLK_SHOW(ready(epoll, 0, 1));
  SNOWFLK_SHOW(ready(epoll, 0, 1));
  SNOWFLK_SHOW(ready(epoll, 0, 1));
  SNOWFLK_SHOW(close(fd));
  SNOWFLK_SHOW(ready(epoll));
  SNOWFLK_SHOW(watch(epoll, fd, 0, EPOLL_CTL_DEL));
  SNOWFLK_SHOW(close(copy));
  SNOWFLK_SHOW(ready(epoll));
  const int reused = eventfd(1, 0);
  SNOWFLK_WAKE(ready(epoll, -1), watch(epoll, reused, EPOLLIN));
  in_child([&] { watch(epoll, reused, 0, EPOLL_CTL_DEL); });
  SNOWFLK_SHOW(ready(epoll));
}

void epoll_nesting() {
  const int outer = epoll_create1(0);
  const int inner = epoll_create1(0);
  const auto [reader, writer] = make_pipe();
  SNOWFLK_SHOW(watch(inner, reader, EPOLLIN));
  SNOWFLK_SHOW(watch(outer, inner, EPOLLIN));
  SNOWFLK_SHOW(watch(inner, outer, EPOLLIN));
  SNOWFLK_SHOW(events(inner));
  SNOWFLK_WAKE(ready(outer, -1), put(writer, "a"));
  SNOWFLK_SHOW(events(outer));
  SNOWFLK_SHOW(ready(inner));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(ready(outer));
}

}  // namespace

Cases polling_cases() {
  return {SNOWFLK_CASE(poll_descriptors),  SNOWFLK_CASE(select_descriptors),
          SNOWFLK_CASE(poll_signal_masks), SNOWFLK_CASE(epoll_errors),
          SNOWFLK_CASE(epoll_triggers),    SNOWFLK_CASE(epoll_copies),
          SNOWFLK_CASE(epoll_nesting)};
}

}  // namespace probe

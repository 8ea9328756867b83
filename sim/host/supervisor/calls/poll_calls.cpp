// Calls that wait for several files.
#include <sys/select.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/processes/signals.hpp"
#include "sim/host/supervisor/streams/epoll.hpp"

namespace snowflk::supervisor {
namespace {

using Timeout = std::optional<Duration>;

Timeout timeout_in_ms(int ms) { return ms < 0 ? Timeout{} : milliseconds(ms); }

void use_signal_mask(Thread& thread, Address mask, u64 size) {
  if (mask == 0) return;
  require(size == sizeof(SignalSet), EINVAL);
  thread.call.signal_mask = thread.load<SignalSet>(mask) & ~signal_bit(SIGKILL);
}

/// Returns 0 after the timeout.
Result wait_for_polled_files(Thread& thread, Timeout timeout) {
  const Result result = wait_until(thread, deadline_after(thread, timeout), -EINTR);
  for (const FilePtr& file : thread.call.polled_files) {
    if (result == kBlocked) file->waiters().add(thread.shared_from_this());
  }
  return result == -ETIMEDOUT ? 0 : result;
}

template <class Time>
void store_time_left(Thread& thread, Address address, Result result, Time (*convert)(i64)) {
  if (address == 0 || result == kBlocked || !thread.call.deadline) return;
  thread.store(address, convert(thread.machine().hardware.time_until(*thread.call.deadline).value));
}

// ---- poll -----------------------------------------------------------------------------------

Result poll_entries(Thread& thread, std::vector<pollfd>& entries, Timeout timeout) {
  Result ready = 0;
  thread.call.polled_files.clear();
  for (pollfd& entry : entries) {
    const FilePtr file = find_file(*thread.process, entry.fd);
    const u32 wanted = static_cast<u16>(entry.events) | u32{POLLERR | POLLHUP};
    entry.revents = static_cast<short>(entry.fd < 0               ? 0
                                       : file && !file->is_path() ? file->events() & wanted
                                                                  : POLLNVAL);
    if (entry.revents != 0) ready += 1;
    if (file) thread.call.polled_files.push_back(file);
  }
  return ready != 0               ? ready
         : is_interrupted(thread) ? -EINTR
                                  : wait_for_polled_files(thread, timeout);
}

Result poll_array(Thread& thread, Address array, u64 count, Timeout timeout) {
  require(count <= thread.process->limits[RLIMIT_NOFILE].rlim_cur, EINVAL);
  auto entries = thread.load_array<pollfd>(array, count);
  const Result result = poll_entries(thread, entries, timeout);
  if (result != kBlocked) thread.store_array(array, entries);
  return result;
}

Result sys_poll(Thread& thread, Address array, u32 count, int ms) {
  return poll_array(thread, array, count, timeout_in_ms(ms));
}

Result sys_ppoll(Thread& thread, Address array, u32 count, Address timeout, Address mask,
                 u64 mask_size) {
  use_signal_mask(thread, mask, mask_size);
  const Result result = poll_array(thread, array, count, load_timeout(thread, timeout));
  store_time_left(thread, timeout, result, timespec_of);
  return result;
}

// ---- select ---------------------------------------------------------------------------------

Result select_sets(Thread& thread, int count, std::array<Address, 3> addresses, Timeout timeout) {
  constexpr std::array<short, 3> kEvents{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  require(count >= 0, EINVAL);
  const std::size_t words =
      align_up(std::min(static_cast<u64>(count), thread.process->limits[RLIMIT_NOFILE].rlim_max),
               64) /
      64;
  std::array<std::vector<u64>, 3> sets;
  Result ready = 0;
  thread.call.polled_files.clear();
  for (std::size_t kind = 0; kind < sets.size(); ++kind) {
    if (addresses[kind] != 0) sets[kind] = thread.load_array<u64>(addresses[kind], words);
    for (std::size_t at = 0; at < sets[kind].size() * 64; ++at) {
      u64& word = sets[kind][at / 64];
      const u64 bit = u64{1} << at % 64;
      if ((std::exchange(word, word & ~bit) & bit) == 0 || at >= static_cast<std::size_t>(count)) {
        continue;
      }
      const FilePtr& file =
          thread.call.polled_files.emplace_back(file_of(thread, static_cast<int>(at)));
      if ((file->events() & static_cast<u32>(kEvents[kind])) == 0) continue;
      word |= bit;
      ready += 1;
    }
  }
  const Result result = ready != 0               ? ready
                        : is_interrupted(thread) ? -EINTR
                                                 : wait_for_polled_files(thread, timeout);
  for (std::size_t kind = 0; kind < sets.size() && result >= 0; ++kind) {
    thread.store_array(addresses[kind], sets[kind]);
  }
  return result;
}

Result sys_select(Thread& thread, int count, Address readable, Address writable,
                  Address exceptional, Address timeout) {
  Timeout span;
  if (timeout != 0) {  // Only this call accepts a million microseconds and more.
    const auto time = thread.load<timeval>(timeout);
    span = duration_of(timeval{time.tv_sec + time.tv_usec / 1'000'000, time.tv_usec % 1'000'000});
  }
  const Result result = select_sets(thread, count, {readable, writable, exceptional}, span);
  store_time_left(thread, timeout, result, timeval_of);
  return result;
}

Result sys_pselect6(Thread& thread, int count, Address readable, Address writable,
                    Address exceptional, Address timeout) {
  if (sixth_argument(thread) != 0) {
    const auto [mask, size] = thread.load<std::array<u64, 2>>(sixth_argument(thread));
    use_signal_mask(thread, mask, size);
  }
  const Result result =
      select_sets(thread, count, {readable, writable, exceptional}, load_timeout(thread, timeout));
  store_time_left(thread, timeout, result, timespec_of);
  return result;
}

// ---- epoll ----------------------------------------------------------------------------------

Result sys_epoll_create1(Thread& thread, int flags) {
  require((flags & ~O_CLOEXEC) == 0, EINVAL);
  return add_descriptor(*thread.process, std::make_shared<Epoll>(), flags);
}

Result sys_epoll_create(Thread& thread, int size) {
  return size <= 0 ? -EINVAL : sys_epoll_create1(thread, 0);
}

Result sys_epoll_ctl(Thread& thread, int epoll, int operation, int descriptor, Address event) {
  const auto wanted = operation == EPOLL_CTL_DEL ? epoll_event{} : thread.load<epoll_event>(event);
  const FilePtr file = file_of(thread, descriptor);
  held_file<Epoll>(thread, epoll, EINVAL).control(operation, descriptor, file, wanted);
  return 0;
}

Result wait_for_epoll(Thread& thread, int descriptor, Address events, int count_max,
                      Timeout timeout) {
  require(count_max > 0, EINVAL);
  const auto ready =
      held_file<Epoll>(thread, descriptor, EINVAL).take_ready(static_cast<std::size_t>(count_max));
  thread.store_array(events, ready);
  if (!ready.empty()) return std::ssize(ready);
  thread.call.file->waiters().add(thread.shared_from_this());
  return wait_for_polled_files(thread, timeout);
}

Result sys_epoll_pwait(Thread& thread, int descriptor, Address events, int count_max, int ms,
                       Address mask) {
  use_signal_mask(thread, mask, sixth_argument(thread));
  return wait_for_epoll(thread, descriptor, events, count_max, timeout_in_ms(ms));
}

Result sys_epoll_pwait2(Thread& thread, int descriptor, Address events, int count_max,
                        Address timeout, Address mask) {
  use_signal_mask(thread, mask, sixth_argument(thread));
  return wait_for_epoll(thread, descriptor, events, count_max, load_timeout(thread, timeout));
}

}  // namespace

std::span<const CallSpec> poll_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_poll>(SYS_poll, "poll"),
      handled_by<sys_ppoll>(SYS_ppoll, "ppoll"),
      handled_by<sys_select>(SYS_select, "select"),
      handled_by<sys_pselect6>(SYS_pselect6, "select"),
      handled_by<sys_epoll_create>(SYS_epoll_create, "epoll_create"),
      handled_by<sys_epoll_create1>(SYS_epoll_create1, "epoll_create"),
      handled_by<sys_epoll_ctl>(SYS_epoll_ctl, "epoll_ctl"),
      handled_by<sys_epoll_pwait>(SYS_epoll_pwait, "epoll_wait"),
      handled_by<sys_epoll_pwait2>(cpu::kEpollPwait2, "epoll_wait")};
  return kCalls;
}

}  // namespace snowflk::supervisor

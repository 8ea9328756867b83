// The handlers of system calls. Each is a function of the thread and the call's arguments, with the
// types that the kernel gives them. tests/servers/probe compares them with the real kernel.
#pragma once

#include <ctime>
#include <span>
#include <string_view>
#include <utility>

#include "sim/host/supervisor/processes/descriptors.hpp"
#include "sim/host/supervisor/processes/scheduler.hpp"

namespace snowflk::supervisor {

struct CallSpec {
  i64 number = 0;
  std::string_view name;
  Result (*handle)(Thread&, const SystemCall&) = nullptr;
};

template <class... Parameter>
Result invoke_handler(Result (*handler)(Thread&, Parameter...), Thread& thread,
                      const SystemCall& call) {
  return [&]<std::size_t... kAt>(std::index_sequence<kAt...>) {
    return handler(thread, static_cast<Parameter>(call.args[kAt])...);
  }(std::index_sequence_for<Parameter...>{});
}

template <auto kHandler>
constexpr CallSpec handled_by(i64 number, std::string_view name) {
  return {number, name, [](Thread& thread, const SystemCall& call) {
            return invoke_handler(kHandler, thread, call);
          }};
}

template <Result kResult>
constexpr CallSpec answered_with(i64 number, std::string_view name) {
  return {number, name, [](Thread&, const SystemCall&) { return kResult; }};
}

std::span<const CallSpec> descriptor_calls();
std::span<const CallSpec> disk_calls();
std::span<const CallSpec> futex_calls();
std::span<const CallSpec> memory_calls();
std::span<const CallSpec> path_calls();
std::span<const CallSpec> poll_calls();
std::span<const CallSpec> process_calls();
std::span<const CallSpec> segment_calls();
std::span<const CallSpec> signal_calls();
std::span<const CallSpec> socket_calls();
std::span<const CallSpec> status_calls();
std::span<const CallSpec> system_calls();
std::span<const CallSpec> time_calls();
std::span<const CallSpec> transfer_calls();

// ---- Arguments that several families share -----------------------------------------------------

/// The one argument of a call that has more than a handler may have parameters.
inline u64 sixth_argument(const Thread& thread) { return thread.tracee.call().args[5]; }

inline Duration duration_of(i64 whole_seconds, i64 fraction, Duration unit) {
  constexpr i64 kSecondsMax = 4'000'000'000;  // Sums of such durations do not overflow.
  require(whole_seconds >= 0 && fraction >= 0 && fraction < seconds(1).value / unit.value, EINVAL);
  return seconds(std::min(whole_seconds, kSecondsMax)) + unit * fraction;
}
inline Duration duration_of(timespec time) {
  return duration_of(time.tv_sec, time.tv_nsec, nanoseconds(1));
}
inline Duration duration_of(timeval time) {
  return duration_of(time.tv_sec, time.tv_usec, microseconds(1));
}
inline timespec timespec_of(i64 ns) { return {ns / seconds(1).value, ns % seconds(1).value}; }
inline timeval timeval_of(i64 ns) { return {ns / seconds(1).value, ns % seconds(1).value / 1000}; }

/// A null pointer means no timeout.
template <class Time = timespec>
std::optional<Duration> load_timeout(const Thread& thread, Address address) {
  return address == 0 ? std::nullopt : std::optional{duration_of(thread.load<Time>(address))};
}

/// Copies as much as fits into a buffer whose size is at `size_address`, and stores the full size.
inline void store_sized(const Thread& thread, Address address, Address size_address,
                        std::string_view bytes) {
  if (address == 0) return;
  const int capacity = thread.load<int>(size_address);
  require(capacity >= 0, EINVAL);
  thread.tracee.write(address, bytes.substr(0, static_cast<std::size_t>(capacity)));
  thread.store(size_address, static_cast<int>(bytes.size()));
}

/// Resolves a path argument. With AT_EMPTY_PATH in `flags`, it may name `directory` itself.
Location locate(const Thread& thread, int directory, Address path, int flags = 0,
                bool creates = false);

}  // namespace snowflk::supervisor

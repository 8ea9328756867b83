// A thin wrapper around level-triggered epoll. It owns no connections and has no callbacks.
#pragma once

#include <sys/epoll.h>

#include <array>
#include <span>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// The component that a descriptor belongs to. Token numbers are never reused within a source, so a
/// stale event for a closed connection cannot be taken for a new one's.
enum class Source : u8 {
  control,
  disk,
  peer_listener,
  client_listener,
  names,
  peer,
  client,
  backup
};

struct Token {
  Source source = Source::control;
  u64 number = 0;  // below 2^56
};

struct PollEvent {
  Token token;
  bool readable = false;  // also set on EOF or error; a read tells which
  bool writable = false;
  bool broken = false;  // EPOLLHUP or EPOLLERR
};

class Poller {
 public:
  static Result<Poller> make();

  /// Watches `fd` for readability and, if `writable`, for writability.
  Result<void> add(int fd, Token token, bool writable = false);
  /// Changes what is watched for. REQUIRES: fd was added.
  void change(int fd, Token token, bool readable, bool writable);

  /// Waits until a descriptor is ready, at most for `timeout` (rounded up to whole milliseconds;
  /// negative means zero). The result is borrowed until the next call.
  std::span<const PollEvent> wait(Duration timeout);

 private:
  explicit Poller(Fd epoll) : epoll_(std::move(epoll)) {}

  static constexpr std::size_t kEventsPerPollMax = 256;
  Fd epoll_;
  std::array<epoll_event, kEventsPerPollMax> events_{};
  std::array<PollEvent, kEventsPerPollMax> ready_{};
};

}  // namespace snowflk::real

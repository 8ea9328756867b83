// A thin layer over epoll, level-triggered. Owns no connection and calls nobody.
#pragma once

#include <sys/epoll.h>

#include <array>
#include <span>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// Names the owner of a descriptor. No number is used twice for the same source, so an event for a
/// connection that was closed in the same turn finds no owner.
enum class Source : u8 { control, disk, peer_listener, client_listener, names, peer, client };

struct Token {
  Source source = Source::control;
  u64 number = 0;  // below 2^56
};

struct Ready {
  Token token;
  bool readable = false;  // or the other end has closed: a read tells which
  bool writable = false;
  bool broken = false;  // in both directions, for good
};

class Poller {
 public:
  static Result<Poller> make();

  /// Watches `fd` for bytes to read and, if `writable`, for room to write.
  Result<void> add(int fd, Token token, bool writable = false);
  /// Changes what is watched for. REQUIRES: fd was added.
  void change(int fd, Token token, bool readable, bool writable);

  /// Waits until a descriptor is ready, at most for `timeout` (rounded up to whole milliseconds;
  /// negative means zero). The result is borrowed until the next call.
  std::span<const Ready> wait(Duration timeout);

 private:
  explicit Poller(Fd epoll) : epoll_(std::move(epoll)) {}

  static constexpr std::size_t kReadyMax = 256;
  Fd epoll_;
  std::array<epoll_event, kReadyMax> events_{};
  std::array<Ready, kReadyMax> ready_{};
};

}  // namespace snowflk::real

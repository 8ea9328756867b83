// One TCP connection that never blocks, with buffers for unparsed input and unsent output.
//
// It knows no protocol. It sends only in flush(), so that all output of a turn leaves in one call.
#pragma once

#include <vector>

#include "core/base/types.hpp"
#include "real/net/poller.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// A queue of bytes: append at the back, consume at the front.
class ByteQueue {
 public:
  [[nodiscard]] Bytes unread() const { return Bytes{bytes_}.subspan(from_); }
  [[nodiscard]] std::size_t size() const { return bytes_.size() - from_; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  /// REQUIRES: count <= size(). Moves the rest to the front only if it fits into the freed room.
  void consume(std::size_t count);
  /// The buffer, for appending. Do not change the bytes in front of the unread ones.
  std::vector<std::byte>& back() { return bytes_; }
  void append(Bytes bytes) { bytes_.insert(bytes_.end(), bytes.begin(), bytes.end()); }
  /// Frees the memory that a large burst has left.
  void shrink_if_empty();

 private:
  std::vector<std::byte> bytes_;
  std::size_t from_ = 0;
};

class Stream {
 public:
  enum class Health : u8 { open, closed };

  /// Takes over `fd`, which must not block, and lets `poller` watch it under `token`. `poller`
  /// outlives the stream. `connecting`: waits for the end of a connect first.
  static Result<Stream> adopt(Fd fd, Poller& poller, Token token, bool connecting);

  /// Reads into `input` until that has `most` bytes. Returns closed if the other end has closed.
  Health receive(std::size_t most);
  /// Sends as much of `output` as the other end takes. The poller reports when it takes more.
  Health flush();
  /// Why one of these two has returned closed, as a sentence.
  [[nodiscard]] std::string why_closed() const;
  /// Turns reading on or off. Off: the other end cannot send when the kernel's buffers are full.
  void want_input(bool wanted);

  /// The number of bytes sent so far.
  [[nodiscard]] u64 sent() const { return sent_; }
  [[nodiscard]] u64 received() const { return received_; }
  /// The result of the connect: 0, or an errno.
  [[nodiscard]] int connect_error() const;
  [[nodiscard]] int fd() const { return fd_.get(); }

  ByteQueue input;
  ByteQueue output;

 private:
  Stream(Fd fd, Poller& poller, Token token)
      : fd_(std::move(fd)), poller_(&poller), token_(token) {}
  void watch(bool readable, bool writable);
  Health fail();

  Fd fd_;
  Poller* poller_;
  Token token_;
  u64 sent_ = 0;
  u64 received_ = 0;
  int error_ = 0;  // of the call that has failed
  bool watches_input_ = true;
  bool watches_output_ = false;
};

}  // namespace snowflk::real

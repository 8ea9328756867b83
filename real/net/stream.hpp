// One TCP connection that never blocks, with buffers for unparsed input and unsent output.
//
// It knows no protocol but TLS. It sends only in flush(), so that all output of a turn leaves in
// one call.
#pragma once

#include <memory>
#include <vector>

#include "core/base/types.hpp"
#include "real/access/tls.hpp"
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

inline constexpr std::string_view kDistrustedText = "its certificate's authority has left tls_ca";

class Stream {
 public:
  enum class Health : u8 { open, closed };

  /// Takes over `fd`, which must not block, and lets `poller` watch it under `token`. `poller`
  /// outlives the stream. `connecting`: waits for the end of a connect first.
  static Result<Stream> adopt(Fd fd, Poller& poller, Token token, bool connecting);

  // Call one of these before any bytes move. `context` outlives the stream, and may change.
  /// Begins a handshake as the client. `output` waits for its end.
  void start_tls(const TlsContext& context);
  /// The first byte that comes decides whether the stream uses TLS. The owner checks is_plain().
  void offer_tls(const TlsContext& context, bool needs_certificate);

  [[nodiscard]] bool is_plain() const { return context_ == nullptr; }
  /// Whether it waits for that first byte, or for the end of the handshake.
  [[nodiscard]] bool is_shaking_hands() const {
    return !is_plain() && !(tls_ && tls_->is_established());
  }
  /// Null until a handshake has begun.
  [[nodiscard]] const TlsSession* tls() const { return tls_.get(); }
  [[nodiscard]] bool is_distrusted() const { return tls_ && tls_->is_distrusted_by(*context_); }
  /// Tells a client of TLS that no more bytes follow, if that takes no waiting.
  void end_tls();

  /// Reads into `input` until that has `most` bytes, or a TLS record more. Returns closed if the
  /// other end has closed.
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
  [[nodiscard]] int fd() const { return fd_.get(); }

  ByteQueue input;
  ByteQueue output;

 private:
  Stream(Fd fd, Poller& poller, Token token)
      : fd_(std::move(fd)), poller_(&poller), token_(token) {}
  void watch(bool readable, bool writable);
  Health fail();
  bool take(Bytes received);
  Health send_from(ByteQueue& queue);
  Health flush_tls();

  Fd fd_;
  Poller* poller_;
  Token token_;
  const TlsContext* context_ = nullptr;
  bool needs_certificate_ = false;
  std::unique_ptr<TlsSession> tls_;
  ByteQueue records_;  // that TLS has made, and that are not sent yet
  std::size_t encrypted_ =
      0;  // So many bytes of `output` are in records_, and stay until those are sent.
  u64 sent_ = 0;
  u64 received_ = 0;
  int error_ = 0;  // of the call that has failed
  bool watches_input_ = true;
  bool watches_output_ = false;
};

}  // namespace snowflk::real

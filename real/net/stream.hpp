// One TCP connection that never blocks, with buffers for unparsed input and unsent output.
//
// It handles TLS but no application protocol. Data is sent only by flush(), so that all output of
// one event loop iteration shares a system call.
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
  [[nodiscard]] Bytes unread() const { return Bytes{bytes_}.subspan(read_offset_); }
  [[nodiscard]] std::size_t size() const { return bytes_.size() - read_offset_; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  /// Drops `count` bytes, compacting the buffer once half of it is consumed. REQUIRES: count <=
  /// size().
  void consume(std::size_t count);
  /// The buffer, for appending. Callers must not modify its existing bytes.
  std::vector<std::byte>& back() { return bytes_; }
  void append(Bytes bytes) { bytes_.insert(bytes_.end(), bytes.begin(), bytes.end()); }
  /// Frees the memory that a large burst has left.
  void shrink_if_empty();

 private:
  std::vector<std::byte> bytes_;
  std::size_t read_offset_ = 0;
};

inline constexpr std::string_view kUntrustedCaText =
    "the remote certificate's CA is no longer in tls_ca";

class Stream {
 public:
  enum class StreamState : u8 { open, closed };

  /// Takes ownership of the non-blocking `fd` and registers it with `poller`, which must outlive
  /// the stream. Set `connecting` if a connect is still in progress.
  static Result<Stream> adopt(Fd fd, Poller& poller, Token token, bool connecting);

  // To use TLS, call `start_tls` or `accept_tls` before any I/O. `context` must outlive the stream,
  // and may be reloaded.
  /// Starts a client handshake. `output` is held back until it completes.
  void start_tls(const TlsContext& context);
  /// Server side: detects TLS from the first byte received. To require TLS, check is_plaintext().
  void accept_tls(const TlsContext& context, bool needs_certificate);

  [[nodiscard]] bool is_plaintext() const { return context_ == nullptr; }
  /// Whether TLS detection or the handshake is still pending.
  [[nodiscard]] bool is_handshaking() const {
    return !is_plaintext() && !(tls_ && tls_->is_established());
  }
  /// The TLS session, or null until a handshake has begun.
  [[nodiscard]] const TlsSession* tls() const { return tls_.get(); }
  [[nodiscard]] bool has_untrusted_ca() const { return tls_ && tls_->is_distrusted_by(*context_); }
  /// Sends a TLS close_notify, if that is possible without blocking.
  void send_close_notify();

  /// Reads until `input` holds `max_bytes` bytes (with TLS, up to one record more). Returns
  /// `closed` on EOF or error.
  StreamState receive(std::size_t max_bytes);
  /// Sends as much of `output` as the socket accepts, and polls for writability if some remains.
  StreamState flush();
  /// Why receive() or flush() returned `closed`, for the log.
  [[nodiscard]] std::string close_error() const;
  /// Enables or disables reading. Disabling it applies TCP backpressure to the sender.
  void set_read_enabled(bool enabled);

  /// The number of bytes sent so far.
  [[nodiscard]] u64 sent() const { return bytes_sent_; }
  [[nodiscard]] u64 received() const { return bytes_received_; }
  [[nodiscard]] int fd() const { return fd_.get(); }

  ByteQueue input;
  ByteQueue output;

 private:
  Stream(Fd fd, Poller& poller, Token token)
      : fd_(std::move(fd)), poller_(&poller), token_(token) {}
  void update_poller(bool readable, bool writable);
  StreamState fail();
  bool on_received(Bytes received);
  StreamState send_from(ByteQueue& queue);
  StreamState flush_tls();

  Fd fd_;
  Poller* poller_;
  Token token_;
  const TlsContext* context_ = nullptr;
  bool needs_certificate_ = false;
  std::unique_ptr<TlsSession> tls_;
  ByteQueue tls_output_;  // TLS records not yet sent
  /// Bytes at the front of `output` that are encrypted in tls_output_. Consumed once those are
  /// sent.
  std::size_t encrypted_bytes_ = 0;
  u64 bytes_sent_ = 0;
  u64 bytes_received_ = 0;
  int error_ = 0;  // errno of the failed call
  bool watches_input_ = true;
  bool watches_output_ = false;
};

}  // namespace snowflk::real

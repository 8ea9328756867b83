#include "real/net/stream.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"

namespace snowflk::real {
namespace {

constexpr std::size_t kReceiveBytes = 64 << 10;   // limit per recv() call
constexpr std::size_t kReceivesPerIteration = 4;  // so that one stream cannot starve the others
constexpr std::size_t kIdleBufferBytesMax = 256 << 10;  // memory that an empty buffer may keep
constexpr std::size_t kEncryptChunkBytes = 64 << 10;    // plaintext encrypted at a time

bool is_retryable_errno() { return errno == EAGAIN || errno == EINTR; }

}  // namespace

void ByteQueue::consume(std::size_t count) {
  SNOWFLK_ASSERT(count <= size());
  read_offset_ += count;
  if (read_offset_ < bytes_.size() - read_offset_) return;
  bytes_.erase(bytes_.begin(), bytes_.begin() + static_cast<std::ptrdiff_t>(read_offset_));
  read_offset_ = 0;
}

void ByteQueue::shrink_if_empty() {
  if (!empty() || bytes_.capacity() <= kIdleBufferBytesMax) return;
  bytes_ = std::vector<std::byte>{};  // Assigning {} would keep the capacity.
  read_offset_ = 0;
}

Result<Stream> Stream::adopt(Fd fd, Poller& poller, Token token, bool connecting) {
  if (auto added = poller.add(fd.get(), token, connecting); !added) {
    return std::unexpected{added.error()};
  }
  Stream stream{std::move(fd), poller, token};
  stream.watches_output_ = connecting;
  return stream;
}

void Stream::start_tls(const TlsContext& context) {
  context_ = &context;
  tls_ = std::make_unique<TlsSession>(context, TlsRole{.is_client = true});
  on_received({});
}

void Stream::accept_tls(const TlsContext& context, bool needs_certificate) {
  context_ = &context;
  needs_certificate_ = needs_certificate;
}

void Stream::send_close_notify() {
  if (!tls_) return;
  tls_->close(tls_output_.back());
  send_from(tls_output_);
}

/// Appends received bytes to `input`, decrypting them if needed. Returns false if the stream must
/// close.
bool Stream::on_received(Bytes received) {
  if (!tls_ && (is_plaintext() || received.front() != kTlsFirstByte)) {
    context_ = nullptr;
    input.append(received);
    return true;
  }
  if (!tls_) {
    tls_ =
        std::make_unique<TlsSession>(*context_, TlsRole{.needs_certificate = needs_certificate_});
  }
  // TLS replies to some records by itself. Bound that output in case the remote side never reads.
  return tls_->decrypt(received, input.back(), tls_output_.back()) &&
         tls_output_.size() < 2 * kEncryptChunkBytes;
}

Stream::StreamState Stream::receive(std::size_t max_bytes) {
  // Only the bytes that recv wrote are read.  NOLINTNEXTLINE(*-pro-type-member-init)
  std::array<std::byte, kReceiveBytes> scratch;
  for (std::size_t i = 0; i < kReceivesPerIteration && input.size() < max_bytes; ++i) {
    const std::size_t capacity = std::min(kReceiveBytes, max_bytes - input.size());
    const ssize_t bytes_received = ::recv(fd_.get(), scratch.data(), capacity, 0);
    if (bytes_received == 0) return StreamState::closed;
    if (bytes_received < 0) return is_retryable_errno() ? StreamState::open : fail();
    const auto count = static_cast<std::size_t>(bytes_received);
    bytes_received_ += count;
    if (!on_received(std::span{scratch}.first(count))) return StreamState::closed;
    if (count < capacity) break;
  }
  return StreamState::open;
}

Stream::StreamState Stream::send_from(ByteQueue& queue) {
  while (!queue.empty()) {
    const Bytes pending = queue.unread();
    const ssize_t bytes_sent = ::send(fd_.get(), pending.data(), pending.size(), MSG_NOSIGNAL);
    if (bytes_sent < 0 && errno == EINTR) continue;
    if (bytes_sent < 0 && !is_retryable_errno()) return fail();
    if (bytes_sent < 0) break;
    bytes_sent_ += static_cast<u64>(bytes_sent);
    queue.consume(static_cast<std::size_t>(bytes_sent));
  }
  return StreamState::open;
}

Stream::StreamState Stream::flush_tls() {
  while (tls_) {
    if (send_from(tls_output_) == StreamState::closed || !tls_->failure().empty()) {
      return StreamState::closed;
    }
    if (!tls_output_.empty()) break;
    output.consume(std::exchange(encrypted_bytes_, 0));
    if (output.empty() || !tls_->is_established()) break;
    encrypted_bytes_ = std::min(output.size(), kEncryptChunkBytes);
    if (!tls_->encrypt(output.unread().first(encrypted_bytes_), tls_output_.back())) {
      return StreamState::closed;
    }
  }
  return StreamState::open;
}

Stream::StreamState Stream::flush() {
  if ((is_plaintext() ? send_from(output) : flush_tls()) == StreamState::closed) {
    return StreamState::closed;
  }
  output.shrink_if_empty();
  update_poller(watches_input_, !(is_plaintext() ? output : tls_output_).empty());
  return StreamState::open;
}

Stream::StreamState Stream::fail() {
  error_ = errno;
  return StreamState::closed;
}

std::string Stream::close_error() const {
  if (tls_ && !tls_->failure().empty()) return tls_->failure();
  if (tls_ && !tls_->is_established()) {
    return "the remote side closed the connection in the TLS handshake";
  }
  if (error_ == 0 || error_ == ECONNRESET || error_ == EPIPE) {
    return "the remote side closed the connection";
  }
  return system_failure("use the connection", error_).text;
}

void Stream::set_read_enabled(bool enabled) { update_poller(enabled, watches_output_); }

void Stream::update_poller(bool readable, bool writable) {
  if (readable == watches_input_ && writable == watches_output_) return;
  poller_->change(fd_.get(), token_, readable, writable);
  watches_input_ = readable;
  watches_output_ = writable;
}

}  // namespace snowflk::real

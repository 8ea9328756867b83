// Socket helpers: resolve, listen, connect and accept. All sockets are non-blocking.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/config/config.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// A resolved socket address.
class Endpoint {
 public:
  /// Resolves `address` to one or more endpoints. May block on DNS.
  static Result<std::vector<Endpoint>> find(const Address& address);

  /// Returns a listening socket, or the errno. `ipv6_only` sets IPV6_V6ONLY, so that another socket
  /// can bind the same port for IPv4.
  [[nodiscard]] std::expected<Fd, int> listen(bool ipv6_only = false) const;
  /// Starts a non-blocking connect to this address.
  [[nodiscard]] Result<Fd> dial() const;

  /// Whether this is a loopback address.
  [[nodiscard]] bool is_loopback() const;
  /// The numeric form, e.g. "127.0.0.1:7001".
  [[nodiscard]] std::string numeric_text() const;
  /// The address as configured, e.g. "n1.example:7001".
  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] std::string host() const { return text_.substr(0, text_.rfind(':')); }

 private:
  int family_ = 0;
  std::string bytes_;  // a sockaddr
  std::string text_;
};

/// Accepts the next connection at `listener`; nothing if there is none. Sets `error` if accepting
/// has failed.
std::optional<Fd> accept_one(int listener, int& error);

/// Limits unsent data in the kernel (TCP_NOTSENT_LOWAT). The rest stays in our queue, where an
/// urgent frame can still overtake it.
void limit_unsent_bytes(int fd);

/// Enables TCP keepalive, which detects a dead host after about two minutes.
void enable_tcp_keepalive(int fd);

/// The result of a non-blocking connect: 0, or an errno.
int connect_error(int fd);

/// Blocks until `fd` has one of the poll() `events`. Fails at the deadline `end`.
Result<void> wait_for(int fd, short events, Instant end);
/// Blocks until all bytes are sent. Fails at the deadline `end`.
Result<void> send_all(int fd, Bytes bytes, Instant end);
/// Blocks until some bytes arrive. Fails at the deadline `end`. An empty result means EOF.
Result<Bytes> receive_some(int fd, std::span<std::byte> buffer, Instant end);

/// The remote or local address of a socket, e.g. "127.0.0.1:7001".
std::string remote_address_text(int fd);
std::string local_address_text(int fd);

}  // namespace snowflk::real

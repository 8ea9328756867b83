// Makes sockets: resolves names, listens, dials, accepts. No socket blocks by itself.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/config/config.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

/// An address in the kernel's form.
class Endpoint {
 public:
  /// All addresses of `address`, at least one. May wait for the name service if the host is a name.
  static Result<std::vector<Endpoint>> find(const Address& address);
  /// All addresses of this machine, for IPv4 and, if there is any, for IPv6.
  static Endpoint everywhere(u16 port);

  /// A socket that listens at this address. `alone`: an IPv6 socket takes no IPv4 connections, so
  /// that another socket can. Or the error number.
  [[nodiscard]] std::expected<Fd, int> listen(bool alone = false) const;
  /// A socket that has begun to connect to this address.
  [[nodiscard]] Result<Fd> dial() const;

  /// Whether only this machine can reach it.
  [[nodiscard]] bool is_loopback() const;
  /// "127.0.0.1:7001"
  [[nodiscard]] std::string numbers() const;
  /// As it was given: "n1.example:7001".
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

/// Makes the kernel buffer little more than it can send now. The rest stays with the writer, so
/// that an urgent frame can still overtake it.
void keep_unsent_few(int fd);

/// Makes the kernel ask a silent connection for a sign of life: it breaks about two minutes after
/// the other machine has vanished.
void keep_alive(int fd);

/// The result of a non-blocking connect: 0, or an errno.
int connect_error(int fd);

/// Blocks until `fd` has one of poll's `events`, at most until `end`.
Result<void> wait_for(int fd, short events, Instant end);
/// Blocks until all is sent, at most until `end`.
Result<void> send_all(int fd, Bytes bytes, Instant end);
/// Blocks until some bytes have come, at most until `end`. None: the other end has closed.
Result<Bytes> receive_some(int fd, std::span<std::byte> buffer, Instant end);

/// The address of the other end, or of this one: "127.0.0.1:7001".
std::string remote_name(int fd);
std::string local_name(int fd);

}  // namespace snowflk::real

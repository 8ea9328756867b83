// What all kinds of sockets share. Addresses are the bytes of a sockaddr.
#pragma once

#include <netinet/in.h>

#include <map>
#include <optional>
#include <string>

#include "sim/host/supervisor/base/file.hpp"
#include "sim/host/supervisor/base/real_file.hpp"

namespace snowflk::supervisor {

/// The options that a program has set, by level and name.
class SocketOptions {
 public:
  void set(int level, int name, std::string value) {
    if (level == SOL_SOCKET && name == SO_SNDBUF) send_buffer_bytes_ = value_from<u32>(value);
    if (level == SOL_SOCKET && name == SO_RCVBUF) receive_buffer_bytes_ = value_from<u32>(value);
    values_[{level, name}] = std::move(value);
  }
  /// Returns null if the option has its default.
  [[nodiscard]] const std::string* find(int level, int name) const {
    const auto found = values_.find({level, name});
    return found == values_.end() ? nullptr : &found->second;
  }
  /// The value of an integer option, or its default.
  [[nodiscard]] int get(int level, int name) const;
  /// A faster get() for SO_SNDBUF and SO_RCVBUF, which each transfer needs.
  [[nodiscard]] std::size_t buffer_bytes(int name) const {
    return name == SO_SNDBUF ? send_buffer_bytes_ : receive_buffer_bytes_;
  }

 private:
  static constexpr int kBufferBytes = 208 << 10;

  std::map<std::pair<int, int>, std::string> values_;
  u32 send_buffer_bytes_ = kBufferBytes;
  u32 receive_buffer_bytes_ = kBufferBytes;
};

class Socket : public File {
 public:
  Socket(int socket_domain, int socket_kind)
      : File(S_IFSOCK), domain(socket_domain), kind(socket_kind) {}

  virtual void bind(std::string_view address) = 0;
  virtual void listen(int /*backlog*/) { fail(EOPNOTSUPP); }
  /// Returns null if no connection is waiting.
  virtual std::shared_ptr<Socket> accept() { fail(EOPNOTSUPP); }
  /// `target` is the socket that a Unix address names. Returns -EINPROGRESS, -EALREADY or -EAGAIN
  /// if a blocking call must be repeated.
  virtual Result connect(std::string_view address, const FilePtr& target) = 0;
  virtual void shutdown(bool /*input*/, bool /*output*/) { fail(ENOTCONN); }
  [[nodiscard]] virtual std::string local_address() const = 0;
  /// Empty if it is not connected.
  [[nodiscard]] virtual std::string peer_address() const = 0;
  virtual int take_error() { return 0; }
  /// Bytes that the peer has not yet received.
  [[nodiscard]] virtual std::size_t unsent_bytes() const { return 0; }
  virtual void on_options_changed() {}

  int domain;
  int kind;  // SOCK_STREAM and so on
  bool is_listening = false;
  SocketOptions options;
};

/// An IPv4 address and a port, in host byte order.
struct Endpoint {
  u32 ip = 0;
  u16 port = 0;

  static Endpoint from(std::string_view address);
  [[nodiscard]] std::string address() const;
  /// Such as "n2:7000".
  [[nodiscard]] std::string text() const;
};

/// The machine that has the address `ip`, if it is one of the cluster's.
std::optional<u32> machine_with(u32 ip);

}  // namespace snowflk::supervisor

#include "real/net/socket.hpp"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>

#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr int kBacklog = 1024;

void set_option(int fd, int level, int option, int value) {
  ::setsockopt(fd, level, option, &value, sizeof value);
}

/// Disables Nagle's algorithm, because we batch writes ourselves.
void disable_nagle(int fd) { set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1); }

std::string format_socket_address(const sockaddr_storage& address, socklen_t size) {
  char host[NI_MAXHOST];
  char port[NI_MAXSERV];
  if (::getnameinfo(reinterpret_cast<const sockaddr*>(&address), size, host, sizeof host, port,
                    sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return "?:0";
  }
  const bool is_ipv6 = address.ss_family == AF_INET6;
  return (is_ipv6 ? "[" + std::string{host} + "]" : std::string{host}) + ":" + port;
}

/// `query` is getpeername or getsockname.
std::string socket_address_text(int fd, int (*query)(int, sockaddr*, socklen_t*)) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (query(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "?:0";
  return format_socket_address(address, size);
}

}  // namespace

Result<std::vector<Endpoint>> Endpoint::find(const Address& address) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const std::string port = std::to_string(address.port);
  const int error = ::getaddrinfo(address.host.c_str(), port.c_str(), &hints, &found);
  if (error != 0) {
    return fail("cannot find the host " + address.host + ": " + ::gai_strerror(error));
  }
  std::vector<Endpoint> endpoints;
  for (const addrinfo* info = found; info != nullptr; info = info->ai_next) {
    Endpoint endpoint;
    endpoint.family_ = info->ai_family;
    endpoint.bytes_.assign(reinterpret_cast<const char*>(info->ai_addr), info->ai_addrlen);
    endpoint.text_ = address.host + ":" + port;
    const auto duplicate = std::ranges::find(endpoints, endpoint.bytes_, &Endpoint::bytes_);
    if (duplicate == endpoints.end()) endpoints.push_back(std::move(endpoint));
  }
  ::freeaddrinfo(found);
  return endpoints;
}

std::expected<Fd, int> Endpoint::listen(bool ipv6_only) const {
  Fd fd{::socket(family_, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (!fd.open()) return std::unexpected{errno};
  set_option(fd.get(), SOL_SOCKET, SO_REUSEADDR, 1);
  if (family_ == AF_INET6) set_option(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, ipv6_only ? 1 : 0);
  const auto* address = reinterpret_cast<const sockaddr*>(bytes_.data());
  if (::bind(fd.get(), address, static_cast<socklen_t>(bytes_.size())) != 0 ||
      ::listen(fd.get(), kBacklog) != 0) {
    return std::unexpected{errno};
  }
  return fd;
}

Result<Fd> Endpoint::dial() const {
  Fd fd{::socket(family_, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (!fd.open()) return fail_errno("create a socket");
  disable_nagle(fd.get());
  const auto* address = reinterpret_cast<const sockaddr*>(bytes_.data());
  if (::connect(fd.get(), address, static_cast<socklen_t>(bytes_.size())) != 0 &&
      errno != EINPROGRESS) {
    return fail_errno("connect to " + text_);
  }
  return fd;
}

bool Endpoint::is_loopback() const {
  if (family_ == AF_INET) {
    sockaddr_in address{};
    std::memcpy(&address, bytes_.data(), sizeof address);
    return (ntohl(address.sin_addr.s_addr) >> 24U) == 127;
  }
  sockaddr_in6 address{};
  std::memcpy(&address, bytes_.data(), sizeof address);
  return IN6_IS_ADDR_LOOPBACK(&address.sin6_addr) != 0;
}

std::string Endpoint::numeric_text() const {
  sockaddr_storage address{};
  std::memcpy(&address, bytes_.data(), bytes_.size());
  return format_socket_address(address, static_cast<socklen_t>(bytes_.size()));
}

std::optional<Fd> accept_one(int listener, int& error) {
  error = 0;
  const StandardFdGuard guard;
  Fd fd{::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)};
  if (!fd.open()) {
    // A connection aborted before accept() is not an error. If more are pending, the poller reports
    // the listener again.
    if (errno != EAGAIN && errno != ECONNABORTED && errno != EINTR) error = errno;
    return std::nullopt;
  }
  disable_nagle(fd.get());
  return fd;
}

void limit_unsent_bytes(int fd) { set_option(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, 128 << 10); }

void enable_tcp_keepalive(int fd) {
  set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 60);   // seconds of silence before the first probe
  set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 20);  // seconds between two probes
  set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 3);     // probes without an answer
}

int connect_error(int fd) {
  int error = 0;
  socklen_t size = sizeof error;
  return ::getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

Result<void> wait_for(int fd, short events, Instant end) {
  for (;;) {
    const Duration remaining = end - monotonic_now();
    if (remaining <= Duration{0}) return fail("no answer in time");
    pollfd poll_entry{.fd = fd, .events = events, .revents = 0};
    const int ready = ::poll(&poll_entry, 1, static_cast<int>(remaining.value / 1'000'000) + 1);
    if (ready > 0) return {};
    if (ready < 0 && errno != EINTR) return fail_errno("wait for the socket");
  }
}

Result<void> send_all(int fd, Bytes bytes, Instant end) {
  while (!bytes.empty()) {
    const ssize_t bytes_sent = ::send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (bytes_sent >= 0) {
      bytes = bytes.subspan(static_cast<std::size_t>(bytes_sent));
    } else if (errno == EAGAIN) {
      if (auto writable = wait_for(fd, POLLOUT, end); !writable) return writable;
    } else if (errno != EINTR) {
      return fail_errno("send");
    }
  }
  return {};
}

Result<Bytes> receive_some(int fd, std::span<std::byte> buffer, Instant end) {
  for (;;) {
    if (auto readable = wait_for(fd, POLLIN, end); !readable) {
      return std::unexpected{readable.error()};
    }
    const ssize_t bytes_received = ::recv(fd, buffer.data(), buffer.size(), 0);
    if (bytes_received >= 0) return buffer.first(static_cast<std::size_t>(bytes_received));
    if (errno != EAGAIN && errno != EINTR) return fail_errno("receive");
  }
}

std::string remote_address_text(int fd) { return socket_address_text(fd, ::getpeername); }

std::string local_address_text(int fd) { return socket_address_text(fd, ::getsockname); }

}  // namespace snowflk::real

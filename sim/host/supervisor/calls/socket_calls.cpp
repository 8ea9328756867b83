// Calls that create, connect and configure sockets.
#include <netinet/tcp.h>

#include <fmt/format.h>

#include "sim/host/supervisor/calls/unix_addresses.hpp"
#include "sim/host/supervisor/network/udp_socket.hpp"

namespace snowflk::supervisor {
namespace {

constexpr int kSocketFlags = SOCK_CLOEXEC | SOCK_NONBLOCK;

Socket& held_socket(Thread& thread, int descriptor) {
  return held_file<Socket>(thread, descriptor, ENOTSOCK);
}

std::shared_ptr<UnixSocket> make_unix_socket(const Thread& thread, int type) {
  const int kind = type & ~kSocketFlags;
  require(kind == SOCK_STREAM || kind == SOCK_DGRAM || kind == SOCK_SEQPACKET, EINVAL);
  return std::make_shared<UnixSocket>(kind, thread.process->id);
}

Result sys_socket(Thread& thread, int domain, int type, int protocol) {
  Machine& machine = thread.machine();
  const int kind = type & ~kSocketFlags;
  require(kind <= 15, EINVAL);
  FilePtr socket;
  if (domain == AF_UNIX) {
    socket = make_unix_socket(thread, type);
  } else if (domain != AF_INET) {
    machine.hardware.refuse(domain == AF_INET6     ? "IPv6"
                            : domain == AF_NETLINK ? "a netlink socket"
                                                   : fmt::format("address family {}", domain),
                            EAFNOSUPPORT);
  } else if (kind == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) {
    socket = std::make_shared<TcpSocket>(machine.tcp);
  } else if (kind == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) {
    socket = std::make_shared<UdpSocket>(machine.tcp);
  } else {
    machine.hardware.refuse(fmt::format("IP protocol {}", protocol), EPROTONOSUPPORT);
  }
  return add_descriptor(*thread.process, socket, type);
}

Result sys_socketpair(Thread& thread, int domain, int type, int /*protocol*/, Address descriptors) {
  require(domain == AF_UNIX, EOPNOTSUPP);
  require_free_descriptors(*thread.process, 2);
  thread.store(descriptors, u64{});
  const std::array sockets{make_unix_socket(thread, type), make_unix_socket(thread, type)};
  UnixSocket::join(*sockets[0], *sockets[1]);
  thread.store(descriptors, std::array{add_descriptor(*thread.process, sockets[0], type),
                                       add_descriptor(*thread.process, sockets[1], type)});
  return 0;
}

Result sys_bind(Thread& thread, int descriptor, Address address, u32 size) {
  Socket& socket = held_socket(thread, descriptor);
  const std::string bytes = load_socket_address(thread, address, size);
  socket.domain == AF_UNIX ? bind_unix_socket(thread, static_cast<UnixSocket&>(socket), bytes)
                           : socket.bind(bytes);
  return 0;
}

Result sys_listen(Thread& thread, int descriptor, int backlog) {
  held_socket(thread, descriptor).listen(backlog);
  return 0;
}

Result sys_accept4(Thread& thread, int descriptor, Address address, Address size, int flags) {
  Socket& listener = held_socket(thread, descriptor);
  require((flags & ~kSocketFlags) == 0, EINVAL);
  require_free_descriptors(*thread.process, 1);
  const auto socket = listener.accept();
  if (!socket) {
    return (listener.flags & O_NONBLOCK) != 0 ? -EAGAIN
                                              : wait_for_file(thread, listener.read_timeout);
  }
  const std::string peer = socket->peer_address();
  store_sized(thread, address, size, peer.empty() ? Endpoint{}.address() : peer);
  return add_descriptor(*thread.process, socket, flags);
}

Result sys_connect(Thread& thread, int descriptor, Address address, u32 size) {
  Socket& socket = held_socket(thread, descriptor);
  const std::string bytes = load_socket_address(thread, address, size);
  const Result result =
      socket.connect(bytes, socket.domain == AF_UNIX ? find_unix_socket(thread, bytes) : nullptr);
  const bool is_pending = result == -EINPROGRESS || result == -EALREADY || result == -EAGAIN;
  if (!is_pending || (socket.flags & O_NONBLOCK) != 0) return result;
  if (thread.call.attempts == 0) thread.call.progress = static_cast<u64>(-result);
  const Result waited = wait_for_file(thread, socket.write_timeout);
  return waited == -EAGAIN ? -static_cast<Result>(thread.call.progress) : waited;
}

Result sys_shutdown(Thread& thread, int descriptor, int how) {
  Socket& socket = held_socket(thread, descriptor);
  require(how == SHUT_RD || how == SHUT_WR || how == SHUT_RDWR, EINVAL);
  socket.shutdown(how != SHUT_WR, how != SHUT_RD);
  return 0;
}

Result sys_getsockname(Thread& thread, int descriptor, Address address, Address size) {
  store_sized(thread, address, size, held_socket(thread, descriptor).local_address());
  return 0;
}

Result sys_getpeername(Thread& thread, int descriptor, Address address, Address size) {
  const std::string peer = held_socket(thread, descriptor).peer_address();
  require(!peer.empty(), ENOTCONN);
  store_sized(thread, address, size, peer);
  return 0;
}

void check_option(const Socket& socket, int level, int name) {
  constexpr int kNameMax = 100;
  require(level == SOL_SOCKET || socket.domain == AF_INET, EOPNOTSUPP);
  require(name > 0 && name < kNameMax, ENOPROTOOPT);
  if (level == SOL_SOCKET) return;
  require(level == IPPROTO_IP || (level == IPPROTO_TCP && socket.kind == SOCK_STREAM), ENOPROTOOPT);
}

std::string normalized_socket_option(Socket& socket, int name, std::string value) {
  const int number = value_from<int>(value);
  switch (name) {
    case SO_RCVTIMEO:
    case SO_SNDTIMEO: {
      const auto time = value_from<timeval>(value);
      require(value.size() >= sizeof time, EINVAL);
      require(time.tv_usec >= 0 && time.tv_usec < 1'000'000, EDOM);
      (name == SO_RCVTIMEO ? socket.read_timeout : socket.write_timeout) =
          time.tv_sec < 0 ? nanoseconds(1) : duration_of(time);
      return value;
    }
    case SO_SNDBUF:
    case SO_RCVBUF: return std::string{bytes_of(2 * std::clamp(number, 2304, 208 << 10))};
    case SO_REUSEADDR:
    case SO_REUSEPORT:
    case SO_KEEPALIVE: return std::string{bytes_of(number != 0 ? 1 : 0)};
    case SO_LINGER: require(value.size() >= sizeof(linger), EINVAL); return value;
    case SO_RCVLOWAT:
      if (number > 1) throw Limit{"SO_RCVLOWAT is not simulated"};
      return value;
    case SO_TYPE:
    case SO_ERROR:
    case SO_ACCEPTCONN: fail(ENOPROTOOPT);
    default: return value;
  }
}

Result sys_setsockopt(Thread& thread, int descriptor, int level, int name, Address address,
                      u32 size) {
  Socket& socket = held_socket(thread, descriptor);
  check_option(socket, level, name);
  require(size >= (level == IPPROTO_IP ? 0 : sizeof(int)) && size <= kPageBytes, EINVAL);
  std::string value = thread.tracee.read(address, size);
  if (level == SOL_SOCKET) value = normalized_socket_option(socket, name, std::move(value));
  if (level == IPPROTO_TCP && (name == TCP_NODELAY || name == TCP_CORK)) {
    value = bytes_of(value_from<int>(value) != 0 ? 1 : 0);
  }
  const bool is_count = level == IPPROTO_TCP && (name == TCP_KEEPIDLE || name == TCP_KEEPINTVL ||
                                                 name == TCP_KEEPCNT || name == TCP_SYNCNT);
  require(!is_count || (value_from<int>(value) >= 1 && value_from<int>(value) <= INT16_MAX),
          EINVAL);
  socket.options.set(level, name, std::move(value));
  socket.on_options_changed();
  return 0;
}

std::string option_value(Socket& socket, int level, int name) {
  if (const std::string* const value = socket.options.find(level, name)) return *value;
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    tcp_info information{};
    const u8 open_state = (socket.events() & POLLRDHUP) != 0 ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
    information.tcpi_state = socket.is_listening             ? u8{TCP_LISTEN}
                             : socket.peer_address().empty() ? u8{TCP_CLOSE}
                                                             : open_state;
    return std::string{bytes_of(information)};
  }
  int number = socket.options.get(level, name);
  switch (level == SOL_SOCKET ? name : 0) {
    case SO_ERROR: number = socket.take_error(); break;
    case SO_TYPE: number = socket.kind; break;
    case SO_DOMAIN: number = socket.domain; break;
    case SO_PROTOCOL:
      number = socket.domain == AF_UNIX     ? 0
               : socket.kind == SOCK_STREAM ? IPPROTO_TCP
                                            : IPPROTO_UDP;
      break;
    case SO_ACCEPTCONN: number = socket.is_listening ? 1 : 0; break;
    case SO_LINGER: return std::string(sizeof(linger), '\0');
    case SO_RCVTIMEO:
    case SO_SNDTIMEO: return std::string(sizeof(timeval), '\0');
    case SO_PEERCRED: {
      const auto* const local = dynamic_cast<const UnixSocket*>(&socket);
      return std::string{
          bytes_of(ucred{local == nullptr ? 0 : local->peer_process(), kUserId, kUserId})};
    }
    default: break;
  }
  return std::string{bytes_of(number)};
}

Result sys_getsockopt(Thread& thread, int descriptor, int level, int name, Address address,
                      Address size) {
  Socket& socket = held_socket(thread, descriptor);
  check_option(socket, level, name);
  store_sized(thread, address, size,
              option_value(socket, level, name).substr(0, thread.load<u32>(size)));
  return 0;
}

}  // namespace

std::span<const CallSpec> socket_calls() {
  static constexpr std::array kCalls{handled_by<sys_socket>(SYS_socket, "socket"),
                                     handled_by<sys_socketpair>(SYS_socketpair, "socketpair"),
                                     handled_by<sys_bind>(SYS_bind, "bind"),
                                     handled_by<sys_listen>(SYS_listen, "listen"),
                                     handled_by<sys_accept4>(SYS_accept4, "accept"),
                                     handled_by<sys_connect>(SYS_connect, "connect"),
                                     handled_by<sys_shutdown>(SYS_shutdown, "shutdown"),
                                     handled_by<sys_getsockname>(SYS_getsockname, "getsockname"),
                                     handled_by<sys_getpeername>(SYS_getpeername, "getpeername"),
                                     handled_by<sys_setsockopt>(SYS_setsockopt, "setsockopt"),
                                     handled_by<sys_getsockopt>(SYS_getsockopt, "getsockopt")};
  return kCalls;
}

}  // namespace snowflk::supervisor

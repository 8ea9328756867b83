// Unix sockets of all three kinds, their names, and passing descriptors.
#include <sys/un.h>

#include "tests/servers/probe/probe.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): a failed call shows in the output.
namespace probe {
namespace {

std::array<int, 2> unix_pair(int type) {
  std::array<int, 2> ends{};
  socketpair(AF_UNIX, type, 0, ends.data());
  return ends;
}

/// Calls bind() or connect().
int with_name(long number, int fd, std::string_view name) {
  sockaddr_un address{AF_UNIX, {}};
  return call(number, fd, &address, sizeof(sa_family_t) + name.copy(address.sun_path, name.size()));
}

std::string unix_name(long number, int fd) {
  sockaddr_un address{};
  socklen_t size = sizeof address;
  return quote(address.sun_path, call(number, fd, &address, &size) < 0 ? -1 : long{size} - 2);
}

struct Rights {
  std::size_t size = CMSG_LEN(sizeof(int));
  int level = SOL_SOCKET;
  int type = SCM_RIGHTS;
  int fd = -1;
};

long send_descriptor(int fd, std::string bytes, int passed) {
  Rights rights{.fd = passed};
  iovec part{bytes.data(), bytes.size()};
  const msghdr message{nullptr, 0, &part, 1, &rights, sizeof rights, 0};
  return sendmsg(fd, &message, 0);
}

std::string receive_message(int fd, std::size_t size, std::size_t control_size, int flags = 0) {
  Rights rights;
  std::string bytes(size, '\0');
  iovec part{bytes.data(), size};
  msghdr message{nullptr, 0, &part, 1, &rights, control_size, 0};
  const std::string text = quote(bytes.data(), recvmsg(fd, &message, flags));
  return text + ", flags " + describe(message.msg_flags & ~MSG_CMSG_CLOEXEC) + ", control " +
         describe(message.msg_controllen) + ", descriptor " + std::to_string(rights.fd);
}

void unix_stream() {
  const auto [left, right] = unix_pair(SOCK_STREAM);
  catch_signal(SIGPIPE);
  SNOWFLK_SHOW(put(left, "ab"));
  SNOWFLK_SHOW(put(left, "cd"));
  SNOWFLK_SHOW(queued(right));
  SNOWFLK_SHOW(receive(right, 3, MSG_PEEK));
  SNOWFLK_SHOW(take(right));
  SNOWFLK_INTERRUPT(0, take(right));
  SNOWFLK_RESTART(take(right), put(left, "e"));
  SNOWFLK_SHOW(option<ucred>(left, SOL_SOCKET, SO_PEERCRED).pid == getpid());
  SNOWFLK_SHOW(unix_name(SYS_getpeername, left));
  SNOWFLK_SHOW(set_nonblocking(left));
  SNOWFLK_SHOW(fill(left) > 0);
  SNOWFLK_SHOW(events(left));
  SNOWFLK_SHOW(set_nonblocking(right));
  SNOWFLK_SHOW(drain(right) > 0);
  SNOWFLK_SHOW(events(left));
  SNOWFLK_SHOW(shutdown(left, SHUT_WR));
  SNOWFLK_SHOW(events(left));
  SNOWFLK_SHOW(events(right));
  SNOWFLK_SHOW(take(right));
  SNOWFLK_SHOW(put(left, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(put(right, "unread"));
  SNOWFLK_SHOW(close(left));
  SNOWFLK_SHOW(events(right));
  SNOWFLK_SHOW(take(right));
  SNOWFLK_SHOW(take(right));
  SNOWFLK_SHOW(put(right, "x"));
  SNOWFLK_SHOW(caught());
}

void unix_names() {
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int client = socket(AF_UNIX, SOCK_STREAM, 0);
  const int other = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(listen(listener, 0));
  SNOWFLK_SHOW(with_name(SYS_connect, client, "s"));
  SNOWFLK_SHOW(with_name(SYS_bind, listener, "s"));
  SNOWFLK_SHOW(summary("s"));
  SNOWFLK_SHOW(open("s", O_RDONLY));
  SNOWFLK_SHOW(with_name(SYS_bind, other, "s"));
  SNOWFLK_SHOW(with_name(SYS_connect, client, "s"));
  SNOWFLK_SHOW(listen(listener, 0));
  SNOWFLK_SHOW(with_name(SYS_connect, client, "s"));
  SNOWFLK_SHOW(with_name(SYS_connect, other, "s"));
  SNOWFLK_SHOW(events(listener));
  SNOWFLK_SHOW(unix_name(SYS_getpeername, client));
  SNOWFLK_SHOW(unix_name(SYS_getsockname, client));
  SNOWFLK_SHOW(unix_name(SYS_getsockname, accept(listener, nullptr, nullptr)));
  SNOWFLK_SHOW(with_name(SYS_connect, client, "s"));
  SNOWFLK_SHOW(with_name(SYS_connect, socket(AF_UNIX, SOCK_DGRAM, 0), "s"));
  SNOWFLK_SHOW(with_name(SYS_connect, other, "s"));
  SNOWFLK_SHOW(close(listener));
  SNOWFLK_SHOW(events(other));
  SNOWFLK_SHOW(take(other));
  SNOWFLK_SHOW(with_name(SYS_connect, socket(AF_UNIX, SOCK_STREAM, 0), "s"));
}

void unix_abstract_names() {
  const std::string name = '\0' + ("snowflk probe " + describe(getpid()));
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int other = socket(AF_UNIX, SOCK_STREAM, 0);
  SNOWFLK_SHOW(with_name(SYS_connect, other, name));
  SNOWFLK_SHOW(with_name(SYS_bind, listener, name));
  SNOWFLK_SHOW(with_name(SYS_bind, other, name));
  SNOWFLK_SHOW(listen(listener, 1));
  SNOWFLK_SHOW(with_name(SYS_connect, socket(AF_UNIX, SOCK_STREAM, 0), name));
  SNOWFLK_SHOW(set_nonblocking(listener));
  SNOWFLK_SHOW(shutdown(listener, SHUT_RDWR));
  SNOWFLK_SHOW(events(listener));
  SNOWFLK_SHOW(with_name(SYS_connect, socket(AF_UNIX, SOCK_STREAM, 0), name));
  SNOWFLK_SHOW(close(listener));
  SNOWFLK_SHOW(with_name(SYS_bind, other, name));
}

void unix_messages() {
  catch_signal(SIGPIPE);
  for (const int type : {SOCK_DGRAM, SOCK_SEQPACKET}) {
    const auto [left, right] = unix_pair(type | SOCK_NONBLOCK);
    std::array<char, 2> bytes{'a', 'b'};
    iovec part{bytes.data(), bytes.size()};
    mmsghdr message{{nullptr, 0, &part, 1, nullptr, 0, 0}, 0};
    SNOWFLK_SHOW(option(left, SOL_SOCKET, SO_TYPE));
    SNOWFLK_SHOW(put(left, "abcdef"));
    SNOWFLK_SHOW(put(left, ""));
    SNOWFLK_SHOW(sendmmsg(left, &message, 1, 0));
    SNOWFLK_SHOW(message.msg_len);
    SNOWFLK_SHOW(queued(right));
    SNOWFLK_SHOW(recv(right, bytes.data(), 2, MSG_PEEK | MSG_TRUNC));
    SNOWFLK_SHOW(receive_message(right, 4, 0));
    SNOWFLK_SHOW(take(right));
    SNOWFLK_SHOW(put(left, "next"));
    SNOWFLK_SHOW(receive(right, 8, MSG_WAITALL));
    SNOWFLK_SHOW(take(right));
    SNOWFLK_SHOW(take(right));
    SNOWFLK_SHOW(close(right));
    SNOWFLK_SHOW(events(left));
    SNOWFLK_SHOW(put(left, "x"));
    SNOWFLK_SHOW(caught());
  }
}

void unix_datagram_names() {
  const int receiver = socket(AF_UNIX, SOCK_DGRAM, 0);
  const int sender = socket(AF_UNIX, SOCK_DGRAM, 0);
  sockaddr_un address{AF_UNIX, "r"};
  socklen_t size = sizeof address;
  std::array<char, 8> bytes{};
  SNOWFLK_SHOW(with_name(SYS_bind, receiver, "r"));
  SNOWFLK_SHOW(with_name(SYS_bind, sender, "s"));
  SNOWFLK_SHOW(put(sender, "x"));
  SNOWFLK_SHOW(listen(receiver, 1));
  SNOWFLK_SHOW(call(SYS_sendto, sender, "abc", 3L, 0, &address, size));
  SNOWFLK_SHOW(call(SYS_recvfrom, receiver, bytes.data(), bytes.size(), 0, &address, &size));
  SNOWFLK_SHOW(quote(address.sun_path, size - 2));
  SNOWFLK_SHOW(with_name(SYS_connect, sender, "r"));
  SNOWFLK_WAKE(take(receiver), put(sender, "d"));
}

void unix_descriptor_passing() {
  const auto [left, right] = unix_pair(SOCK_STREAM);
  const auto [reader, writer] = make_pipe(O_NONBLOCK);
  SNOWFLK_SHOW(send_descriptor(left, "x", kClosed));
  SNOWFLK_SHOW(send_descriptor(left, "ab", writer));
  SNOWFLK_SHOW(put(left, "cd"));
  SNOWFLK_SHOW(close(writer));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(receive_message(right, 8, sizeof(Rights), MSG_CMSG_CLOEXEC));
  SNOWFLK_SHOW(fcntl(writer, F_GETFD));
  SNOWFLK_SHOW(put(writer, "through"));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(receive_message(right, 8, sizeof(Rights)));
  SNOWFLK_SHOW(send_descriptor(left, "e", writer));
  SNOWFLK_SHOW(close(writer));
  SNOWFLK_SHOW(receive_message(right, 8, 0));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(send_descriptor(left, "f", reader));
  SNOWFLK_SHOW(set_option(right, SOL_SOCKET, SO_RCVTIMEO, timeval{1, 0}));
  SNOWFLK_SHOW(receive_message(right, 2, sizeof(Rights), MSG_WAITALL));
}

}  // namespace

Cases unix_socket_cases() {
  return {SNOWFLK_CASE(unix_stream),         SNOWFLK_CASE(unix_names),
          SNOWFLK_CASE(unix_abstract_names), SNOWFLK_CASE(unix_messages),
          SNOWFLK_CASE(unix_datagram_names), SNOWFLK_CASE(unix_descriptor_passing)};
}

}  // namespace probe
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)

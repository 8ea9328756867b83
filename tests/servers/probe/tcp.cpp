// TCP on the loopback address. Each case awaits a packet before it looks at the packet's effect.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/sendfile.h>

#include "tests/servers/probe/probe.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): a failed call shows in the output.
namespace probe {
namespace {

int tcp_socket(int flags = 0) { return socket(AF_INET, SOCK_STREAM | flags, 0); }

sockaddr_in ip_address(int fd, long number = SYS_getsockname) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  call(number, fd, &address, &size);
  return address;
}

int has_peer(int fd) { return ip_address(fd, SYS_getpeername).sin_port != 0 ? 1 : -1; }

int bind_port(int fd, in_port_t port = 0) {
  const sockaddr_in address{AF_INET, port, {htonl(INADDR_LOOPBACK)}, {}};
  return call(SYS_bind, fd, &address, sizeof address);
}

int dial(int fd, int listener) {
  const sockaddr_in address = ip_address(listener);
  return call(SYS_connect, fd, &address, sizeof address);
}

int tcp_listener(int backlog = 8, int reuses_address = 0) {
  const int fd = tcp_socket();
  set_option(fd, SOL_SOCKET, SO_REUSEADDR, reuses_address);
  bind_port(fd);
  listen(fd, backlog);
  return fd;
}

int accept_one(int listener) { return call(SYS_accept, listener, nullptr, nullptr); }

std::array<int, 2> tcp_pair() {
  const int listener = tcp_listener();
  const int client = tcp_socket();
  dial(client, listener);
  const int server = accept_one(listener);
  close(listener);
  catch_signal(SIGPIPE);
  return {client, server};
}

int tcp_state(int fd) { return option<tcp_info>(fd, IPPROTO_TCP, TCP_INFO).tcpi_state; }

void tcp_unconnected() {
  const int fd = tcp_socket(SOCK_CLOEXEC);
  const sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  catch_signal(SIGPIPE);
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(take(fd));
  SNOWFLK_SHOW(put(fd, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(has_peer(fd));
  SNOWFLK_SHOW(accept_one(fd));
  SNOWFLK_SHOW(ip_address(fd).sin_port);
  SNOWFLK_SHOW(fcntl(fd, F_GETFD));
  SNOWFLK_SHOW(S_ISSOCK(status_of(fd).st_mode));
  SNOWFLK_SHOW(lseek(fd, 0, SEEK_SET));
  SNOWFLK_SHOW(call(SYS_bind, fd, &address, 4));
  SNOWFLK_SHOW(bind_port(fd));
  SNOWFLK_SHOW(bind_port(fd));
  SNOWFLK_SHOW(shutdown(tcp_socket(), SHUT_RDWR));
  SNOWFLK_SHOW(shutdown(fd, 9));
  SNOWFLK_SHOW(listen(STDIN_FILENO, 1));
  SNOWFLK_SHOW(listen(kClosed, 1));
  SNOWFLK_SHOW(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  SNOWFLK_SHOW(socket(AF_INET, SOCK_STREAM | 0x100, 0));
}

void tcp_connecting() {
  const int listener = tcp_listener();
  const int client = tcp_socket(SOCK_NONBLOCK);
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  SNOWFLK_SHOW(events(listener));
  SNOWFLK_SHOW(take(listener));
  SNOWFLK_SHOW(dial(client, listener));
  SNOWFLK_SHOW(await(client, POLLOUT));
  SNOWFLK_SHOW(socket_error(client));
  SNOWFLK_SHOW(dial(client, listener));
  SNOWFLK_SHOW(dial(client, listener));
  SNOWFLK_SHOW(listen(client, 1));
  SNOWFLK_SHOW(put(client, "early"));
  SNOWFLK_SHOW(await(listener, POLLIN));
  const int server = call(SYS_accept4, listener, &peer, &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
  SNOWFLK_SHOW(size);
  SNOWFLK_SHOW(peer.sin_port == ip_address(client).sin_port);
  SNOWFLK_SHOW(ntohl(peer.sin_addr.s_addr) == INADDR_LOOPBACK);
  SNOWFLK_SHOW(ip_address(server).sin_port == ip_address(listener).sin_port);
  SNOWFLK_SHOW(fcntl(server, F_GETFL));
  SNOWFLK_SHOW(fcntl(server, F_GETFD));
  SNOWFLK_SHOW(await(server, POLLIN));
  SNOWFLK_SHOW(take(server));
  SNOWFLK_SHOW(take(server));
  SNOWFLK_SHOW(tcp_state(server));
  SNOWFLK_SHOW(accept4(listener, nullptr, nullptr, 1));
  SNOWFLK_SHOW(set_nonblocking(listener));
  SNOWFLK_SHOW(accept_one(listener));
}

void tcp_refusal() {
  const int deaf = tcp_socket();
  const int blocking = tcp_socket();
  const int client = tcp_socket(SOCK_NONBLOCK);
  const int writer = tcp_socket(SOCK_NONBLOCK);
  SNOWFLK_SHOW(bind_port(deaf));
  SNOWFLK_SHOW(dial(blocking, deaf));
  SNOWFLK_SHOW(dial(blocking, deaf));
  SNOWFLK_SHOW(dial(client, deaf));
  SNOWFLK_SHOW(await(client, POLLOUT));
  SNOWFLK_SHOW(has_peer(client));
  SNOWFLK_SHOW(socket_error(client));
  SNOWFLK_SHOW(socket_error(client));
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(dial(client, deaf));
  SNOWFLK_SHOW(dial(writer, deaf));
  SNOWFLK_SHOW(await(writer, POLLOUT));
  SNOWFLK_SHOW(send(writer, "x", 1, MSG_NOSIGNAL));
  SNOWFLK_SHOW(send(writer, "x", 1, MSG_NOSIGNAL));
  SNOWFLK_SHOW(listen(deaf, 1));
  SNOWFLK_SHOW(dial(blocking, deaf));
}

void tcp_backlog() {
  const int listener = tcp_listener(0);
  const int first = tcp_socket();
  const int second = tcp_socket(SOCK_NONBLOCK);
  const int third = tcp_socket();
  SNOWFLK_SHOW(listen(listener, 1));
  SNOWFLK_SHOW(dial(first, listener));
  SNOWFLK_SHOW(await(listener, POLLIN));
  SNOWFLK_SHOW(listen(listener, 0));
  SNOWFLK_SHOW(dial(second, listener));
  SNOWFLK_SHOW(dial(second, listener));
  SNOWFLK_SHOW(events(second));
  SNOWFLK_SHOW(put(second, "x"));
  SNOWFLK_SHOW(take(second));
  SNOWFLK_SHOW(has_peer(second));
  SNOWFLK_INTERRUPT(0, dial(tcp_socket(), listener));
  SNOWFLK_SHOW(set_option(third, SOL_SOCKET, SO_SNDTIMEO, timeval{0, 30'000}));
  SNOWFLK_TIME(10, dial(third, listener));
  SNOWFLK_SHOW(dial(third, listener));
  SNOWFLK_SHOW(close(listener));
  SNOWFLK_SHOW(await(first, POLLIN));
  SNOWFLK_SHOW(take(first));
}

void tcp_accepting() {
  const int listener = tcp_listener();
  const int client = tcp_socket();
  SNOWFLK_INTERRUPT(0, accept_one(listener));
  SNOWFLK_RESTART(accept_one(listener), dial(client, listener));
  const int timed_listener = tcp_listener();
  SNOWFLK_SHOW(set_option(timed_listener, SOL_SOCKET, SO_RCVTIMEO, timeval{0, 30'000}));
  SNOWFLK_TIME(10, accept_one(timed_listener));
  SNOWFLK_WAKE(accept_one(listener), shutdown(listener, SHUT_RDWR));
  SNOWFLK_SHOW(events(listener));
}

void tcp_descriptor_limit() {
  constexpr rlimit kFew{5, 64};
  constexpr rlimit kEnough{64, 64};
  const int listener = tcp_listener();
  SNOWFLK_SHOW(dial(tcp_socket(), listener));
  SNOWFLK_SHOW(await(listener, POLLIN));
  SNOWFLK_SHOW(setrlimit(RLIMIT_NOFILE, &kFew));
  SNOWFLK_SHOW(accept_one(listener));
  SNOWFLK_SHOW(setrlimit(RLIMIT_NOFILE, &kEnough));
  SNOWFLK_SHOW(events(listener));
}

void tcp_half_close() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(put(client, "abc"));
  SNOWFLK_SHOW(shutdown(client, SHUT_WR));
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(await(server, POLLRDHUP));
  SNOWFLK_SHOW(take(server));
  SNOWFLK_SHOW(take(server));
  SNOWFLK_SHOW(tcp_state(server) == TCP_CLOSE_WAIT);
  SNOWFLK_SHOW(put(server, "reply"));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(close(server));
  SNOWFLK_SHOW(await(client, POLLRDHUP));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(socket_error(client));
  const int reader = tcp_pair()[0];
  SNOWFLK_WAKE(take(reader), shutdown(reader, SHUT_RD));
  SNOWFLK_SHOW(events(reader));
}

void tcp_write_after_close() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(close(server));
  SNOWFLK_SHOW(await(client, POLLRDHUP));
  SNOWFLK_SHOW(has_peer(client));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(await(client, POLLHUP));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(has_peer(client));
  SNOWFLK_SHOW(shutdown(client, SHUT_WR));
}

void tcp_reset_by_unread_data() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(put(server, "last"));
  SNOWFLK_SHOW(await(client, POLLIN));
  SNOWFLK_SHOW(put(client, "unread"));
  SNOWFLK_SHOW(await(server, POLLIN));
  SNOWFLK_SHOW(close(server));
  SNOWFLK_SHOW(await(client, POLLHUP));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(take(client));
  SNOWFLK_SHOW(events(client));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(caught());
}

void tcp_reset_by_linger() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(set_option(server, SOL_SOCKET, SO_LINGER, linger{1, 0}));
  SNOWFLK_SHOW(close(server));
  SNOWFLK_SHOW(await(client, POLLHUP));
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(put(client, "x"));
  SNOWFLK_SHOW(caught());
  SNOWFLK_SHOW(take(client));
  const auto [reader, peer] = tcp_pair();
  SNOWFLK_SHOW(set_option(peer, SOL_SOCKET, SO_LINGER, linger{1, 0}));
  SNOWFLK_WAKE(take(reader), close(peer));
}

void tcp_reset_after_partial_read() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(put(server, "abc"));
  SNOWFLK_SHOW(await(client, POLLIN));
  SNOWFLK_SHOW(set_option(server, SOL_SOCKET, SO_LINGER, linger{1, 0}));
  SNOWFLK_WAKE(receive(client, 6, MSG_WAITALL), close(server));
  SNOWFLK_SHOW(take(client));
}

void tcp_receiving() {
  const auto [client, server] = tcp_pair();
  SNOWFLK_SHOW(receive(server, 4, MSG_DONTWAIT));
  SNOWFLK_SHOW(put(client, ""));
  SNOWFLK_SHOW(put(client, "abcdef"));
  SNOWFLK_SHOW(receive(server, 3, MSG_PEEK));
  SNOWFLK_SHOW(queued(server));
  SNOWFLK_SHOW(take(server, 0));
  SNOWFLK_SHOW(take(server, 2));
  SNOWFLK_SHOW(take(server, 1));
  SNOWFLK_WAKE(receive(server, 5, MSG_WAITALL), put(client, "gh"));
  SNOWFLK_SHOW(put(client, "ij"));
  SNOWFLK_SHOW(await(server, POLLIN));
  SNOWFLK_WAKE(receive(server, 4, MSG_WAITALL | MSG_PEEK), put(client, "kl"));
  SNOWFLK_SHOW(receive(server, 4, MSG_WAITALL));
  SNOWFLK_SHOW(put(client, "mn"));
  SNOWFLK_SHOW(await(server, POLLIN));
  SNOWFLK_INTERRUPT(SA_RESTART, receive(server, 4, MSG_WAITALL));
  SNOWFLK_INTERRUPT(0, take(server));
  SNOWFLK_RESTART(take(server), put(client, "op"));
  SNOWFLK_SHOW(set_option(server, SOL_SOCKET, SO_RCVTIMEO, timeval{60, 0}));
  SNOWFLK_INTERRUPT(SA_RESTART, take(server));
  SNOWFLK_SHOW(set_option(server, SOL_SOCKET, SO_RCVTIMEO, timeval{0, 30'000}));
  SNOWFLK_TIME(10, take(server));
  SNOWFLK_SHOW(put(client, "q"));
  SNOWFLK_SHOW(await(server, POLLIN));
  SNOWFLK_TIME(10, receive(server, 4, MSG_WAITALL));
}

void tcp_back_pressure() {
  const auto [client, server] = tcp_pair();
  const int epoll = epoll_create1(0);
  epoll_event event{EPOLLOUT | EPOLLET, {}};
  SNOWFLK_SHOW(set_option(client, SOL_SOCKET, SO_SNDBUF, 65536));
  SNOWFLK_SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, client, &event));
  SNOWFLK_SHOW(epoll_wait(epoll, &event, 1, 0));
  SNOWFLK_SHOW(epoll_wait(epoll, &event, 1, 0));
  SNOWFLK_SHOW(queued(client, TIOCOUTQ));
  SNOWFLK_SHOW(set_nonblocking(client));
  const long sent = fill(client);
  SNOWFLK_SHOW(error_name(errno));
  SNOWFLK_SHOW(drain(server, sent) == sent);
  SNOWFLK_SHOW(epoll_wait(epoll, &event, 1, kPatienceMs));
  SNOWFLK_SHOW(set_nonblocking(client, 0));
  SNOWFLK_WAKE(put_bytes(client, 3 << 20), drain(server, 3 << 20));
  SNOWFLK_SHOW(set_option(client, SOL_SOCKET, SO_SNDTIMEO, timeval{0, 30'000}));
  const std::string large(16 << 20, 'x');
  const long partial = put(client, large);
  SNOWFLK_SHOW(partial > 0 && partial < std::ssize(large));
}

void tcp_edges() {
  const auto [client, server] = tcp_pair();
  const int epoll = epoll_create1(0);
  epoll_event event{EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, {}};
  const auto edge = [&](int ms) {
    return event_names(epoll_wait(epoll, &event, 1, ms) == 1 ? event.events : 0);
  };
  SNOWFLK_SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event));
  SNOWFLK_SHOW(edge(0));
  SNOWFLK_SHOW(put(client, "a"));
  SNOWFLK_SHOW(edge(kPatienceMs));
  SNOWFLK_SHOW(edge(0));
  SNOWFLK_SHOW(put(client, "b"));
  SNOWFLK_SHOW(edge(kPatienceMs));
  SNOWFLK_SHOW(take(server));
  SNOWFLK_SHOW(edge(0));
  SNOWFLK_SHOW(close(client));
  SNOWFLK_SHOW(edge(kPatienceMs));
}

void tcp_address_reuse() {
  const int listener = tcp_listener(8, 1);
  const in_port_t port = ip_address(listener).sin_port;
  const int client = tcp_socket();
  const int plain = tcp_socket();
  const int reusing = tcp_socket();
  SNOWFLK_SHOW(set_option(reusing, SOL_SOCKET, SO_REUSEADDR, 1));
  SNOWFLK_SHOW(bind_port(plain, port));
  SNOWFLK_SHOW(bind_port(reusing, port));
  SNOWFLK_SHOW(dial(client, listener));
  SNOWFLK_SHOW(accept_one(listener));
  SNOWFLK_SHOW(close(listener));
  SNOWFLK_SHOW(bind_port(plain, port));
  SNOWFLK_SHOW(close(plain));
  SNOWFLK_SHOW(bind_port(reusing, port));
  SNOWFLK_SHOW(listen(reusing, 1));
  const int first = tcp_socket();
  const int second = tcp_socket();
  for (const int fd : {first, second}) set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1);
  SNOWFLK_SHOW(bind_port(first));
  SNOWFLK_SHOW(listen(first, 1));
  SNOWFLK_SHOW(bind_port(second, ip_address(first).sin_port));
  SNOWFLK_SHOW(listen(second, 1));
}

void tcp_options() {
  const int fd = tcp_listener();
  SNOWFLK_SHOW(option(fd, SOL_SOCKET, SO_TYPE));
  SNOWFLK_SHOW(option(fd, SOL_SOCKET, SO_DOMAIN));
  SNOWFLK_SHOW(option(fd, SOL_SOCKET, SO_PROTOCOL));
  SNOWFLK_SHOW(option(fd, SOL_SOCKET, SO_ACCEPTCONN));
  SNOWFLK_SHOW(option(fd, IPPROTO_TCP, TCP_NODELAY));
  SNOWFLK_SHOW(set_option(fd, IPPROTO_TCP, TCP_NODELAY, 5));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 5));
  SNOWFLK_SHOW(set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 30));
  SNOWFLK_SHOW(set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 0));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, SO_RCVBUF, 8192));
  SNOWFLK_SHOW(option(fd, SOL_SOCKET, SO_RCVBUF));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, SO_TYPE, 1));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, SO_REUSEADDR, 'x'));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, SO_RCVTIMEO, timeval{0, 1'000'000}));
  SNOWFLK_SHOW(set_option(fd, SOL_SOCKET, 9999, 1));
  SNOWFLK_SHOW(option(fd, IPPROTO_TCP, 9999));
  SNOWFLK_SHOW(set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  SNOWFLK_SHOW(dial(tcp_socket(), fd));
  const int server = accept_one(fd);
  SNOWFLK_SHOW(option(server, IPPROTO_TCP, TCP_NODELAY));
  SNOWFLK_SHOW(option(server, SOL_SOCKET, SO_KEEPALIVE));
  SNOWFLK_SHOW(option(server, IPPROTO_TCP, TCP_KEEPIDLE));
  SNOWFLK_SHOW(option(server, SOL_SOCKET, SO_ACCEPTCONN));
}

void tcp_sendfile() {
  const auto [client, server] = tcp_pair();
  const int fd = make_file("a", "abcdef");
  off_t offset = 4;
  SNOWFLK_SHOW(sendfile(client, fd, &offset, 99));
  SNOWFLK_SHOW(offset);
  SNOWFLK_SHOW(sendfile(client, fd, &offset, 99));
  SNOWFLK_SHOW(sendfile(client, fd, nullptr, 3));
  SNOWFLK_SHOW(lseek(fd, 0, SEEK_CUR));
  SNOWFLK_SHOW(receive(server, 5, MSG_WAITALL));
  SNOWFLK_SHOW(sendfile(client, open("a", O_WRONLY), nullptr, 1));
  SNOWFLK_SHOW(ftruncate(fd, 3 << 20));
  const pid_t reader = start_child([&] {
    close(client);
    drain(server);
  });
  SNOWFLK_SHOW(sendfile(client, fd, nullptr, 2 << 20));
  SNOWFLK_SHOW(close(client));
  SNOWFLK_SHOW(reap(reader));
}

}  // namespace

Cases tcp_cases() {
  return {SNOWFLK_CASE(tcp_unconnected),
          SNOWFLK_CASE(tcp_connecting),
          SNOWFLK_CASE(tcp_refusal),
          SNOWFLK_CASE(tcp_backlog),
          SNOWFLK_CASE(tcp_accepting),
          SNOWFLK_CASE(tcp_descriptor_limit),
          SNOWFLK_CASE(tcp_half_close),
          SNOWFLK_CASE(tcp_write_after_close),
          SNOWFLK_CASE(tcp_reset_by_unread_data),
          SNOWFLK_CASE(tcp_reset_by_linger),
          SNOWFLK_CASE(tcp_reset_after_partial_read),
          SNOWFLK_CASE(tcp_receiving),
          SNOWFLK_CASE(tcp_back_pressure),
          SNOWFLK_CASE(tcp_edges),
          SNOWFLK_CASE(tcp_address_reuse),
          SNOWFLK_CASE(tcp_options),
          SNOWFLK_CASE(tcp_sendfile)};
}

}  // namespace probe
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)

#include "sim/host/supervisor/network/tcp_socket.hpp"

#include <algorithm>

namespace snowflk::supervisor {
namespace {

using State = TcpConnection::State;

/// Like 127.0.0.1, which each machine has for itself.
bool is_private_address(u32 ip) { return ip >> 24 == IN_LOOPBACKNET && !machine_with(ip); }

Segment reply_route(const Segment& segment, Segment::Kind kind) {
  return {.kind = kind,
          .sender = segment.receiver,
          .receiver = segment.sender,
          .source = segment.destination,
          .destination = segment.source,
          .connection = segment.connection ^ 1};
}

}  // namespace

// ---- The stack ------------------------------------------------------------------------------

TcpStack::TcpStack(Hardware& hardware, Network& network) : hardware_(hardware), network_(network) {
  network.attach(hardware, [this](const Segment& segment) { receive(segment); });
}

u32 TcpStack::source_for(u32 ip) const {
  return ip == INADDR_ANY || is_private_address(ip) ? INADDR_LOOPBACK
                                                    : sim::server::ip_of(hardware_.id);
}

u16 TcpStack::next_port() {
  constexpr u16 kFirstPort = 32'768;
  constexpr u16 kPortCount = 28'232;
  for (u16 tries = 0; tries < kPortCount; ++tries) {
    last_port_ = static_cast<u16>((last_port_ + 1) % kPortCount);
    const auto port = static_cast<u16>(kFirstPort + last_port_);
    if (!bound_.contains(port)) return port;
  }
  fail(EADDRINUSE);
}

bool TcpStack::has_conflict(const TcpSocket& socket, Endpoint endpoint) const {
  const auto [first, last] = bound_.equal_range(endpoint.port);
  return std::any_of(first, last, [&](const auto& entry) {
    const TcpSocket& other = *entry.second;
    const auto both_have = [&](int option) {
      return socket.options.get(SOL_SOCKET, option) != 0 &&
             other.options.get(SOL_SOCKET, option) != 0;
    };
    const u32 ip = other.local().ip;
    return &other != &socket &&
           (ip == endpoint.ip || ip == INADDR_ANY || endpoint.ip == INADDR_ANY) &&
           !both_have(SO_REUSEPORT) && (!both_have(SO_REUSEADDR) || other.is_listening);
  });
}

Endpoint TcpStack::bind(TcpSocket& socket, Endpoint endpoint) {
  require(endpoint.ip == INADDR_ANY || is_private_address(endpoint.ip) ||
              machine_with(endpoint.ip) == hardware_.id,
          EADDRNOTAVAIL);
  if (endpoint.port == 0) endpoint.port = next_port();
  require(!has_conflict(socket, endpoint), EADDRINUSE);
  bound_.emplace(endpoint.port, &socket);
  return endpoint;
}

void TcpStack::reserve_port(TcpSocket& socket) { bound_.emplace(socket.local().port, &socket); }

void TcpStack::unbind(const TcpSocket& socket) {
  const auto [first, last] = bound_.equal_range(socket.local().port);
  const auto found =
      std::find_if(first, last, [&](const auto& entry) { return entry.second == &socket; });
  if (found != last) bound_.erase(found);
}

ConnectionPtr TcpStack::add_connection(const Segment& route, const SocketOptions& options) {
  auto connection = std::make_shared<TcpConnection>(hardware_, network_, route, options);
  connection->on_closed = [this, number = route.connection] { connections_.erase(number); };
  connections_[route.connection] = connection;
  connection->begin_handshake();
  return connection;
}

ConnectionPtr TcpStack::connect(Endpoint source, Endpoint destination,
                                const SocketOptions& options) {
  if (destination.ip == INADDR_ANY) destination.ip = INADDR_LOOPBACK;
  const auto machine =
      is_private_address(destination.ip) ? hardware_.id : machine_with(destination.ip);
  if (!machine || !network_.has(*machine)) return nullptr;
  connections_begun_ += 1;
  return add_connection({.kind = Segment::Kind::syn,
                         .sender = hardware_.id,
                         .receiver = *machine,
                         .source = source,
                         .destination = destination,
                         .connection = u64{hardware_.id} << 48 | connections_begun_ << 1},
                        options);
}

void TcpStack::receive(const Segment& segment) {
  if (const auto found = connections_.find(segment.connection ^ 1); found != connections_.end()) {
    return ConnectionPtr { found->second } -> receive(segment);
  }
  std::vector<TcpSocket*> listeners;
  for (auto [entry, last] = bound_.equal_range(segment.destination.port); entry != last; ++entry) {
    const u32 ip = entry->second->local().ip;
    if (entry->second->is_listening && (ip == INADDR_ANY || ip == segment.destination.ip)) {
      listeners.push_back(entry->second);
    }
  }
  if (segment.kind == Segment::Kind::syn && !listeners.empty()) {
    TcpSocket& listener = *listeners[segment.source.port % listeners.size()];
    if (!listener.has_backlog_space()) return;
    return listener.expect(
        add_connection(reply_route(segment, Segment::Kind::syn_ack), listener.options));
  }
  // The last acknowledgement of a connection may cross the end of its peer.
  const bool needs_answer = segment.kind != Segment::Kind::data || !segment.bytes.empty() ||
                            segment.is_last || segment.is_probe;
  VirtualTime unordered;
  if (segment.kind != Segment::Kind::reset && needs_answer) {
    network_.send(reply_route(segment, Segment::Kind::reset), unordered);
  }
}

void TcpStack::reset_connections_with(u32 machine) {
  for (const auto& [number, connection] : std::map{connections_}) {
    if (connection->route().receiver == machine && connection->state() == State::open) {
      connection->abort(ECONNRESET);
    }
  }
}

void TcpStack::cut_power() {
  while (!connections_.empty()) {
    const ConnectionPtr connection = connections_.begin()->second;  // It outlives its entry.
    connection->vanish();
  }
}

// ---- Sockets --------------------------------------------------------------------------------

// NOLINTNEXTLINE(bugprone-exception-escape): a connection is owned, so shared_from_this() works.
TcpSocket::~TcpSocket() {
  stack_.unbind(*this);
  stop_listening();
  if (connection_) connection_->orphan();
}

void TcpSocket::stop_listening() {
  is_listening = false;
  for (const ConnectionPtr& connection : std::exchange(accepted_, {})) connection->abort(0);
}

void TcpSocket::attach(ConnectionPtr connection) {
  connection_ = std::move(connection);
  connection_->on_change = [this](u32 events) { waiters().notify(events); };
}

void TcpSocket::expect(const ConnectionPtr& connection) {
  connection->on_change = [weak = weak_from_this(), pending = connection.get(),
                           is_queued = false](u32) mutable {
    if (pending->state() != State::open || std::exchange(is_queued, true)) return;
    const auto listener = std::static_pointer_cast<TcpSocket>(weak.lock());
    if (!listener || !listener->is_listening) return pending->abort(0);
    listener->accepted_.push_back(pending->shared_from_this());
    listener->waiters().notify(kReadable);
  };
}

Result TcpSocket::read(Transfer& into, std::size_t size_max) {
  if (size_max == 0) return 0;
  return connection_ ? connection_->read(into, size_max) : -ENOTCONN;
}

Result TcpSocket::write(const Transfer& from) {
  return connection_ ? connection_->write(from.bytes) : -EPIPE;
}

u32 TcpSocket::events() {
  if (is_listening) return accepted_.empty() ? 0 : kReadable;
  return connection_ ? connection_->events() : kWritable | POLLHUP;
}

Result TcpSocket::readable_bytes() {
  if (is_listening) return -EINVAL;
  return connection_ ? static_cast<Result>(connection_->readable_bytes()) : 0;
}

std::string TcpSocket::describe() const {
  if (is_listening) {
    const bool is_private = local_.ip != INADDR_ANY && !machine_with(local_.ip);
    return is_private ? local_.text() + " (which other machines cannot reach)"
                      : "port " + std::to_string(local_.port);
  }
  if (!connection_) return "an unconnected socket";
  const Segment& route = connection_->route();
  if (route.kind == Segment::Kind::syn) return "a connection to " + route.destination.text();
  return "a connection from " + sim::server::machine_name(route.receiver);
}

void TcpSocket::bind(std::string_view address) {
  const Endpoint endpoint = Endpoint::from(address);
  require(local_.port == 0, EINVAL);
  local_ = stack_.bind(*this, endpoint);
}

void TcpSocket::listen(int backlog) {
  require(!connection_, EINVAL);
  if (local_.port == 0) local_ = stack_.bind(*this, {});
  require(!stack_.has_conflict(*this, local_), EADDRINUSE);
  backlog_ = std::min<std::size_t>(static_cast<u32>(backlog), 4096);
  is_listening = true;
}

std::shared_ptr<Socket> TcpSocket::accept() {
  require(is_listening, EINVAL);
  if (accepted_.empty()) return nullptr;
  const auto socket = std::make_shared<TcpSocket>(stack_);
  socket->options = options;
  socket->read_timeout = read_timeout;
  socket->write_timeout = write_timeout;
  socket->local_ = accepted_.front()->route().source;
  stack_.reserve_port(*socket);
  socket->has_reported_connect_ = true;
  socket->attach(accepted_.front());
  accepted_.pop_front();
  return socket;
}

Result TcpSocket::connect(std::string_view address, const FilePtr& /*target*/) {
  if (is_listening || has_reported_connect_) return -EISCONN;
  if (!connection_) {
    const Endpoint destination = Endpoint::from(address);
    const Endpoint source{local_.ip != INADDR_ANY ? local_.ip : stack_.source_for(destination.ip),
                          local_.port != 0 ? local_.port : stack_.next_port()};
    ConnectionPtr connection = stack_.connect(source, destination, options);
    if (!connection) {
      stack_.hardware().refuse("a connection to " + destination.text() + ", outside the simulation",
                               ENETUNREACH);
    }
    const bool was_bound = std::exchange(local_, source).port != 0;
    if (!was_bound) stack_.reserve_port(*this);
    attach(std::move(connection));
    return -EINPROGRESS;
  }
  if (connection_->state() == State::connecting) return -EALREADY;
  has_reported_connect_ = connection_->was_established();
  if (has_reported_connect_) return 0;
  const int error = std::exchange(connection_, nullptr)->take_error();
  return error != 0 ? -error : -ECONNABORTED;
}

void TcpSocket::shutdown(bool input, bool output) {
  if (is_listening) {
    if (input) stop_listening();
    return waiters().notify(events());
  }
  require(connection_ && connection_->state() != State::closed, ENOTCONN);
  connection_->shut_down(input, output);
}

std::string TcpSocket::peer_address() const {
  const bool is_connected = connection_ && connection_->state() == State::open;
  return is_connected ? connection_->route().destination.address() : "";
}

void TcpSocket::on_options_changed() {
  if (!connection_) return;
  connection_->options = options;
  connection_->watch_idleness();
}

}  // namespace snowflk::supervisor

#include "sim/host/supervisor/network/tcp_connection.hpp"

#include <netinet/tcp.h>

#include <fmt/format.h>

namespace snowflk::supervisor {
namespace {

using Kind = Segment::Kind;

constexpr std::size_t kSegmentBytesMax = 16 << 10;
/// The share of segments that are cut in two at a random byte.
constexpr Ratio kSplitShare{1, 24};

}  // namespace

TcpConnection::TcpConnection(Hardware& hardware, Network& network, Segment route,
                             SocketOptions socket_options)
    : options(std::move(socket_options)),
      hardware_(hardware),
      network_(network),
      route_(std::move(route)),
      state_(route_.kind == Kind::syn ? State::connecting : State::accepting) {}

void TcpConnection::begin_handshake() {
  send(route_.kind);
  start_timer();
}

// ---- Receiving ------------------------------------------------------------------------------

void TcpConnection::receive(const Segment& segment) {
  last_heard_ = hardware_.timeline.now;
  unanswered_probes_ = 0;
  switch (segment.kind) {
    case Kind::reset:
      if (state_ == State::connecting) return close(ECONNREFUSED);
      return close(has_input_ended_ ? (is_output_shut_ ? 0 : EPIPE) : ECONNRESET);
    case Kind::syn: return send(Kind::syn_ack);
    case Kind::syn_ack:
      if (state_ == State::connecting) establish();
      send(Kind::data);
      return receive_acknowledgement(segment);
    case Kind::data:
      if (state_ == State::connecting) return;
      if (state_ == State::accepting) establish();
      if (state_ == State::open) receive_acknowledgement(segment);
      if (state_ == State::open) receive_data(segment);
      if (state_ == State::open && has_input_ended_ && is_end_acknowledged_) close(0);
  }
}

void TcpConnection::establish() {
  if (state_ == State::connecting) report("connects to {}", Report::Kind::connected);
  state_ = State::open;
  was_established_ = true;
  is_timer_running_ = false;
  timer_generation_ += 1;
  timeouts_ = 0;
  watch_idleness();
  on_change(kWritable);
}

void TcpConnection::receive_acknowledgement(const Segment& segment) {
  peer_window_end_ = std::max(peer_window_end_, segment.window_end);
  const bool is_window_closed = peer_window_end_ <= acknowledged_;
  if (is_window_closed) waiting_since_ = hardware_.timeline.now;  // The peer is slow, not gone.
  if (segment.acknowledged > acknowledged_ && !is_end_acknowledged_) {
    is_end_acknowledged_ = segment.acknowledged > output_end();
    const u64 count = std::min(segment.acknowledged, output_end()) - acknowledged_;
    output_.erase(0, count);
    acknowledged_ += count;
    sent_ = std::max(sent_, segment.acknowledged);
    timeouts_ = 0;
    is_timer_running_ = false;
    timer_generation_ += 1;
    if (is_writer_waiting_ && has_output_space()) {
      is_writer_waiting_ = false;
      on_change(kWritable);
    }
  }
  transmit();
}

void TcpConnection::receive_data(const Segment& segment) {
  if (segment.bytes.empty() && !segment.is_last && !segment.is_probe) return;
  const u64 end = segment.sequence + segment.bytes.size();
  if (segment.sequence <= received_ && end >= received_ && !has_input_ended_ && !segment.is_probe) {
    if (is_orphan_ && end > received_) return abort(0);
    input_.append(segment.bytes, received_ - segment.sequence);
    has_input_ended_ = segment.is_last;
    received_ = end;
    on_change(has_input_ended_ ? events() : kReadable);
  }
  send(Kind::data);
}

// ---- Sending --------------------------------------------------------------------------------

u64 TcpConnection::window_end() const {
  return received_ - input_.size() + options.buffer_bytes(SO_RCVBUF);
}

void TcpConnection::send(Kind kind, u64 sequence, std::string bytes, bool is_last, bool is_probe) {
  Segment segment = route_;
  segment.kind = kind;
  segment.sequence = sequence;
  segment.acknowledged = received_ + (has_input_ended_ ? 1 : 0);
  segment.window_end = advertised_window_end_ = window_end();
  segment.bytes = std::move(bytes);
  segment.is_last = is_last;
  segment.is_probe = is_probe;
  network_.send(std::move(segment), last_arrival_);
}

void TcpConnection::transmit() {
  const bool may_split =
      route_.sender != route_.receiver && network_.conditions.delay_mean != Duration{};
  while (sent_ < std::min(output_end(), peer_window_end_)) {
    u64 size = std::min(std::min(output_end(), peer_window_end_) - sent_, kSegmentBytesMax);
    const bool splits = may_split && size > 1 && hardware_.network.chance(kSplitShare);
    if (splits) {
      const u64 whole = std::exchange(size, 1 + hardware_.network.below(size - 1));
      hardware_.report(Report::Kind::connection,
                       fmt::format("sends {} bytes to {}, and TCP splits them after {}", whole,
                                   sim::server::machine_name(route_.receiver), size));
    }
    send(Kind::data, sent_, output_.substr(sent_ - acknowledged_, size));
    sent_ += size;
    if (splits) {
      last_arrival_ = last_arrival_ + sim::geometric(hardware_.network, microseconds(200));
    }
  }
  if (is_output_shut_ && sent_ == output_end() && !is_end_acknowledged_) {
    send(Kind::data, sent_++, {}, true);
  }
  if (has_unacknowledged_output()) start_timer();
}

bool TcpConnection::has_unacknowledged_output() const {
  return !output_.empty() || (is_output_shut_ && !is_end_acknowledged_);
}

bool TcpConnection::has_output_space() const {
  return output_.size() <= options.buffer_bytes(SO_SNDBUF) / 3 * 2;
}

// ---- Timers ---------------------------------------------------------------------------------

void TcpConnection::after(Duration delay, u64 TcpConnection::* generation,
                          void (TcpConnection::*action)()) {
  hardware_.timeline.after(
      delay, [weak = weak_from_this(), generation, action, expected = ++(this->*generation)] {
        const auto self = weak.lock();
        if (self && (*self).*generation == expected && self->state_ != State::closed) {
          ((*self).*action)();
        }
      });
}

/// How long the connection waits for an acknowledgement before it fails.
Duration TcpConnection::timeout() const {
  if (const int ms = options.get(IPPROTO_TCP, TCP_USER_TIMEOUT); ms > 0) return milliseconds(ms);
  if (state_ != State::open) {
    return seconds((2 << std::min(options.get(IPPROTO_TCP, TCP_SYNCNT), 8)) - 1);
  }
  return is_orphan_ ? seconds(100) : seconds(924);
}

void TcpConnection::start_timer() {
  if (std::exchange(is_timer_running_, true)) return;
  if (timeouts_ == 0) waiting_since_ = hardware_.timeline.now;
  const Duration first = state_ == State::open ? milliseconds(200) : seconds(1);
  const Duration backed_off = std::min(first * (i64{1} << std::min(timeouts_, 10U)), seconds(120));
  const Duration left = waiting_since_ + timeout() - hardware_.timeline.now;
  after(std::clamp(left, Duration{}, backed_off), &TcpConnection::timer_generation_,
        &TcpConnection::on_timeout);
}

void TcpConnection::on_timeout() {
  if (hardware_.timeline.now - waiting_since_ >= timeout()) return close(ETIMEDOUT);
  is_timer_running_ = false;
  timeouts_ += 1;
  if (state_ != State::open) return begin_handshake();
  sent_ = acknowledged_;
  if (peer_window_end_ <= acknowledged_) send(Kind::data, sent_, {}, false, true);
  transmit();
}

void TcpConnection::watch_idleness() {
  if (state_ != State::open || options.get(SOL_SOCKET, SO_KEEPALIVE) == 0) return;
  const Duration idle = seconds(options.get(IPPROTO_TCP, TCP_KEEPIDLE));
  const Duration wait = unanswered_probes_ != 0 ? seconds(options.get(IPPROTO_TCP, TCP_KEEPINTVL))
                                                : last_heard_ + idle - hardware_.timeline.now;
  after(std::max(wait, milliseconds(200)), &TcpConnection::idle_generation_,
        &TcpConnection::on_idle_check);
}

void TcpConnection::on_idle_check() {
  if (options.get(SOL_SOCKET, SO_KEEPALIVE) == 0) return;
  const Duration idle = hardware_.timeline.now - last_heard_;
  if (idle >= seconds(options.get(IPPROTO_TCP, TCP_KEEPIDLE)) && !has_unacknowledged_output()) {
    const bool has_user_timeout = options.get(IPPROTO_TCP, TCP_USER_TIMEOUT) > 0;
    const bool has_failed = has_user_timeout
                                ? unanswered_probes_ > 0 && idle >= timeout()
                                : unanswered_probes_ >= options.get(IPPROTO_TCP, TCP_KEEPCNT);
    if (has_failed) return abort(ETIMEDOUT);
    unanswered_probes_ += 1;
    send(Kind::data, sent_, {}, false, true);
  }
  watch_idleness();
}

// ---- The socket's calls ---------------------------------------------------------------------

Result TcpConnection::read(Transfer& into, std::size_t size_max) {
  if (input_.empty()) {
    if (has_input_ended_) return 0;
    if (error_ != 0) return -take_error();
    return is_input_shut_ || state_ == State::closed ? 0 : -EAGAIN;
  }
  into.bytes = input_.substr(0, size_max);
  if ((into.flags & MSG_PEEK) == 0) input_.erase(0, size_max);
  const bool has_window_grown =
      window_end() >= advertised_window_end_ + options.buffer_bytes(SO_RCVBUF) / 4;
  if (state_ == State::open && has_window_grown) send(Kind::data);
  return std::ssize(into.bytes);
}

Result TcpConnection::write(std::string_view bytes) {
  if (error_ != 0) return -take_error();
  if (state_ == State::closed || is_output_shut_) return -EPIPE;
  if (state_ != State::open) return -EAGAIN;
  const std::size_t capacity = options.buffer_bytes(SO_SNDBUF);
  const std::size_t size = std::min(bytes.size(), capacity - std::min(capacity, output_.size()));
  output_.append(bytes.substr(0, size));
  if (!has_output_space()) is_writer_waiting_ = true;
  transmit();
  return size == 0 && !bytes.empty() ? -EAGAIN : static_cast<Result>(size);
}

u32 TcpConnection::events() const {
  const bool is_closed = state_ == State::closed;
  const bool has_no_more_input = is_closed || has_input_ended_ || is_input_shut_;
  u32 events = error_ != 0 ? POLLERR : 0;
  if (!input_.empty()) events |= kReadable;
  if (has_no_more_input) events |= kReadable | POLLRDHUP;
  if (is_closed || (has_no_more_input && is_output_shut_)) events |= POLLHUP;
  if (is_closed || is_output_shut_ || (state_ == State::open && has_output_space())) {
    events |= kWritable;
  }
  return events;
}

void TcpConnection::shut_down(bool input, bool output) {
  if (state_ == State::connecting) return close(ECONNRESET);
  is_input_shut_ = is_input_shut_ || input;
  is_output_shut_ = is_output_shut_ || output;
  transmit();
  on_change(events());
}

void TcpConnection::orphan() {
  is_orphan_ = true;
  on_change = [](u32) {};
  if (state_ != State::open) return close(0);
  const std::string* const setting = options.find(SOL_SOCKET, SO_LINGER);
  const auto lingering = value_from<linger>(setting == nullptr ? "" : *setting);
  if (!input_.empty() || (lingering.l_onoff != 0 && lingering.l_linger == 0)) return abort(0);
  shut_down(true, true);
  // Linux forgets an orphan whose peer does not close.
  hardware_.timeline.after(seconds(60), [weak = weak_from_this()] {
    if (const auto self = weak.lock(); self && self->is_end_acknowledged_) self->close(0);
  });
}

void TcpConnection::abort(int error) {
  if (state_ != State::closed) send(Kind::reset);
  close(error);
}

void TcpConnection::close(int error) {
  if (state_ == State::closed) return;
  const auto self = shared_from_this();
  if (error == ECONNREFUSED) report("cannot connect to {}: it refuses");
  if (error == ECONNRESET) report("loses its connection with {}: it is reset");
  if (error == ETIMEDOUT) report("loses its connection with {}: it times out");
  state_ = State::closed;
  error_ = error;
  output_.clear();
  on_closed();
  on_change(events());
}

/// The port of a connecting end is arbitrary, so only its machine is named.
void TcpConnection::report(std::string_view what, Report::Kind kind) const {
  if (!is_reported || is_orphan_ || route_.sender == route_.receiver) return;
  const std::string peer = route_.kind == Kind::syn ? route_.destination.text()
                                                    : sim::server::machine_name(route_.receiver);
  hardware_.report(kind, fmt::format(fmt::runtime(what), peer));
}

}  // namespace snowflk::supervisor

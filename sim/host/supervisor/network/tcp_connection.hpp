// One end of a TCP connection: ordered bytes with flow control, retransmission and Linux's
// timeouts. There is no congestion control. It outlives its socket until its last data is
// acknowledged.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "sim/host/supervisor/network/network.hpp"

namespace snowflk::supervisor {

class TcpConnection : public std::enable_shared_from_this<TcpConnection> {
 public:
  enum class State : u8 { connecting, accepting, open, closed };

  /// `route` has the addresses of this end's segments, and the kind of the first one.
  TcpConnection(Hardware& hardware, Network& network, Segment route, SocketOptions socket_options);

  void begin_handshake();
  void receive(const Segment& segment);

  Result read(Transfer& into, std::size_t size_max);
  Result write(std::string_view bytes);
  [[nodiscard]] u32 events() const;
  void shut_down(bool input, bool output);
  /// The socket is closed.
  void orphan();
  /// Closes this end with `error`, and resets the other one.
  void abort(int error);
  /// Closes this end without a word, as a power cut does.
  void vanish() { close(0); }
  void watch_idleness();

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] const Segment& route() const { return route_; }
  [[nodiscard]] bool was_established() const { return was_established_; }
  [[nodiscard]] std::size_t readable_bytes() const { return input_.size(); }
  [[nodiscard]] std::size_t unsent_bytes() const { return output_.size(); }
  int take_error() { return std::exchange(error_, 0); }

  SocketOptions options;
  std::function<void(u32 events)> on_change = [](u32) {};
  std::function<void()> on_closed;
  bool is_reported = true;  // in the story

 private:
  [[nodiscard]] u64 output_end() const { return acknowledged_ + output_.size(); }
  [[nodiscard]] bool has_unacknowledged_output() const;
  [[nodiscard]] bool has_output_space() const;
  [[nodiscard]] u64 window_end() const;
  [[nodiscard]] Duration timeout() const;
  void establish();
  void receive_acknowledgement(const Segment& segment);
  void receive_data(const Segment& segment);
  void send(Segment::Kind kind, u64 sequence = 0, std::string bytes = {}, bool is_last = false,
            bool is_probe = false);
  void transmit();
  void start_timer();
  void on_timeout();
  void on_idle_check();
  void after(Duration delay, u64 TcpConnection::* generation, void (TcpConnection::*action)());
  void close(int error);
  void report(std::string_view what, Report::Kind kind = Report::Kind::connection) const;

  Hardware& hardware_;
  Network& network_;
  Segment route_;
  State state_;
  bool was_established_ = false;
  bool is_orphan_ = false;
  int error_ = 0;

  std::string output_;  // from `acknowledged_` on
  u64 acknowledged_ = 0;
  u64 sent_ = 0;
  u64 peer_window_end_ = 0;
  bool is_output_shut_ = false;
  bool is_end_acknowledged_ = false;
  bool is_writer_waiting_ = false;
  VirtualTime last_arrival_;

  std::string input_;
  u64 received_ = 0;
  u64 advertised_window_end_ = 0;
  bool has_input_ended_ = false;
  bool is_input_shut_ = false;

  bool is_timer_running_ = false;
  u64 timer_generation_ = 0;
  u32 timeouts_ = 0;  // in a row
  VirtualTime waiting_since_;
  u64 idle_generation_ = 0;
  VirtualTime last_heard_;
  int unanswered_probes_ = 0;
};

}  // namespace snowflk::supervisor

// TCP sockets over IPv4, and the ports and connections of one machine.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "sim/host/supervisor/network/tcp_connection.hpp"

namespace snowflk::supervisor {

class TcpSocket;
using ConnectionPtr = std::shared_ptr<TcpConnection>;

class TcpStack {
 public:
  TcpStack(Hardware& hardware, Network& network);

  /// Returns null if no machine has the address.
  ConnectionPtr connect(Endpoint source, Endpoint destination, const SocketOptions& options);
  /// Assigns a port if `endpoint` has none. Throws if the address is foreign or in use.
  Endpoint bind(TcpSocket& socket, Endpoint endpoint);
  void reserve_port(TcpSocket& socket);
  void unbind(const TcpSocket& socket);
  [[nodiscard]] bool has_conflict(const TcpSocket& socket, Endpoint endpoint) const;
  /// The address from which this machine reaches `ip`.
  [[nodiscard]] u32 source_for(u32 ip) const;
  u16 next_port();

  void reset_connections_with(u32 machine);
  void cut_power();

  Hardware& hardware() { return hardware_; }

 private:
  void receive(const Segment& segment);
  ConnectionPtr add_connection(const Segment& route, const SocketOptions& options);

  Hardware& hardware_;
  Network& network_;
  std::map<u64, ConnectionPtr> connections_;  // by the number in their own segments
  std::multimap<u16, TcpSocket*> bound_;      // by port
  u64 connections_begun_ = 0;
  u16 last_port_ = 0;
};

class TcpSocket final : public Socket {
 public:
  explicit TcpSocket(TcpStack& stack) : Socket(AF_INET, SOCK_STREAM), stack_(stack) {}
  TcpSocket(const TcpSocket&) = delete;
  TcpSocket& operator=(const TcpSocket&) = delete;
  ~TcpSocket() override;

  Result read(Transfer& into, std::size_t size_max) override;
  Result write(const Transfer& from) override;
  u32 events() override;
  Result readable_bytes() override;
  [[nodiscard]] std::string describe() const override;

  void bind(std::string_view address) override;
  void listen(int backlog) override;
  std::shared_ptr<Socket> accept() override;
  Result connect(std::string_view address, const FilePtr& target) override;
  void shutdown(bool input, bool output) override;
  [[nodiscard]] std::string local_address() const override { return local_.address(); }
  [[nodiscard]] std::string peer_address() const override;
  int take_error() override { return connection_ ? connection_->take_error() : 0; }
  [[nodiscard]] std::size_t unsent_bytes() const override {
    return connection_ ? connection_->unsent_bytes() : 0;
  }
  void on_options_changed() override;

  [[nodiscard]] Endpoint local() const { return local_; }
  [[nodiscard]] bool has_backlog_space() const { return accepted_.size() <= backlog_; }
  /// Queues the connection for accept() once its handshake is complete.
  void expect(const ConnectionPtr& connection);

 private:
  void attach(ConnectionPtr connection);
  void stop_listening();

  TcpStack& stack_;
  Endpoint local_;
  ConnectionPtr connection_;
  bool has_reported_connect_ = false;  // connect() has returned the outcome.
  std::size_t backlog_ = 0;
  std::deque<ConnectionPtr> accepted_;
};

}  // namespace snowflk::supervisor

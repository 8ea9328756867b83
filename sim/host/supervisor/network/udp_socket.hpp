// UDP is not simulated. But C libraries connect such a socket to learn their own address, and ask a
// name server about unknown names, so those uses work. Any other datagram ends the run.
#pragma once

#include "sim/host/supervisor/network/tcp_socket.hpp"

namespace snowflk::supervisor {

class UdpSocket final : public Socket {
 public:
  explicit UdpSocket(TcpStack& stack) : Socket(AF_INET, SOCK_DGRAM), stack_(stack) {}

  Result read(Transfer& /*into*/, std::size_t /*size_max*/) override { return -EAGAIN; }
  Result write(const Transfer& from) override {
    constexpr u16 kNameServerPort = 53;
    const Endpoint destination = from.address.empty() ? peer_ : Endpoint::from(from.address);
    if (destination.port == 0) return -EDESTADDRREQ;
    if (destination.port == kNameServerPort) {
      stack_.hardware().refuse("a name server", ECONNREFUSED);
    }
    throw Limit{"it sends a UDP datagram to " + destination.text() + ", and only TCP is simulated"};
  }
  u32 events() override { return kWritable; }
  [[nodiscard]] std::string describe() const override { return "a UDP socket"; }

  void bind(std::string_view address) override {
    local_ = Endpoint::from(address);
    if (local_.port == 0) local_.port = stack_.next_port();
  }
  Result connect(std::string_view address, const FilePtr& /*target*/) override {
    peer_ = value_from<sa_family_t>(address) == AF_UNSPEC ? Endpoint{} : Endpoint::from(address);
    bind(Endpoint{stack_.source_for(peer_.ip), local_.port}.address());
    return 0;
  }
  [[nodiscard]] std::string local_address() const override { return local_.address(); }
  [[nodiscard]] std::string peer_address() const override {
    return peer_.port == 0 ? "" : peer_.address();
  }

 private:
  TcpStack& stack_;
  Endpoint local_;
  Endpoint peer_;
};

}  // namespace snowflk::supervisor

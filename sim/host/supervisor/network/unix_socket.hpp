// Unix sockets within one machine: streams, datagrams and sequenced packets. They can pass files.
#pragma once

#include <deque>
#include <memory>

#include "sim/host/supervisor/network/socket.hpp"

namespace snowflk::supervisor {

class UnixSocket final : public Socket {
 public:
  UnixSocket(int socket_kind, int process) : Socket(AF_UNIX, socket_kind), process_(process) {}
  UnixSocket(const UnixSocket&) = delete;
  UnixSocket& operator=(const UnixSocket&) = delete;
  ~UnixSocket() override;

  static void join(UnixSocket& first, UnixSocket& second);

  /// Returns the size of a whole datagram, even if `into` gets only a part.
  Result read(Transfer& into, std::size_t size_max) override;
  Result write(const Transfer& from) override;
  u32 events() override;
  Result readable_bytes() override;
  [[nodiscard]] std::string describe() const override { return "a Unix socket"; }

  /// The caller makes the address lead here.
  void bind(std::string_view address) override { address_ = address; }
  void listen(int backlog) override;
  std::shared_ptr<Socket> accept() override;
  Result connect(std::string_view address, const FilePtr& target) override;
  void shutdown(bool input, bool output) override;
  [[nodiscard]] std::string local_address() const override { return address_; }
  [[nodiscard]] std::string peer_address() const override { return peer_address_; }
  int take_error() override { return std::exchange(error_, 0); }

  [[nodiscard]] bool is_bound() const { return address_.size() > sizeof(sa_family_t); }
  [[nodiscard]] int peer_process() const { return peer_process_; }

 private:
  [[nodiscard]] std::shared_ptr<UnixSocket> peer() const {
    return std::static_pointer_cast<UnixSocket>(peer_.lock());
  }
  [[nodiscard]] std::size_t space_at(const UnixSocket& receiver) const;
  void set_peer(UnixSocket& other);
  void read_stream(Transfer& into, std::size_t size_max);
  void remember_sender(UnixSocket& sender);
  /// Wakes the sockets that have found this one full.
  void wake_senders();

  int process_;
  std::string address_{bytes_of(sa_family_t{AF_UNIX})};
  std::weak_ptr<File> peer_;
  std::string peer_address_;
  int peer_process_ = 0;
  std::deque<Transfer> input_;
  std::size_t input_bytes_ = 0;
  std::vector<std::weak_ptr<File>> waiting_senders_;
  bool is_input_shut_ = false;
  bool is_output_shut_ = false;
  int error_ = 0;
  std::size_t backlog_ = 0;
  std::deque<std::shared_ptr<UnixSocket>> accepted_;
};

}  // namespace snowflk::supervisor

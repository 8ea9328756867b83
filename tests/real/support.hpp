// Helpers for socket tests: a free port, a raw connection, and a fake core.
#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "real/config/config.hpp"
#include "real/net/poller.hpp"
#include "real/net/socket.hpp"
#include "real/net/step_target.hpp"
#include "real/os/clock.hpp"
#include "real/os/fd.hpp"
#include "real/os/log.hpp"
#include "tests/catch.hpp"

namespace snowflk::real::test {

/// Turns off the server's log.
[[maybe_unused]] inline const bool kQuiet = [] {
  stop_logging();
  return true;
}();

/// A port of the loopback that nobody listens on, and that no earlier call has returned.
inline u16 free_port() {
  static std::set<u16> given;
  const auto endpoints = Endpoint::find({.host = "127.0.0.1", .port = 0});
  for (;;) {
    const auto fd = endpoints->front().listen();
    REQUIRE(fd);
    const std::string name = local_address_text(fd->get());
    const auto port = static_cast<u16>(std::stoul(name.substr(name.rfind(':') + 1)));
    if (given.insert(port).second) return port;
  }
}

/// A temporary directory. The destructor removes it.
class Scratch {
 public:
  Scratch() : Scratch(std::filesystem::temp_directory_path()) {}
  explicit Scratch(const std::filesystem::path& parent) : path_(parent / "snowflk-real-XXXXXX") {
    REQUIRE(::mkdtemp(path_.data()) != nullptr);
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch() { std::filesystem::remove_all(path_); }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// A raw TCP connection.
class Plain {
 public:
  explicit Plain(u16 port) : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int fd = fd_.get();
    const bool connected =
        fd >= 0 && ::connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    REQUIRE(connected);
  }
  void send(std::string_view text) {
    REQUIRE(::send(fd_.get(), text.data(), text.size(), MSG_NOSIGNAL) ==
            static_cast<ssize_t>(text.size()));
  }
  void send(const std::vector<std::byte>& bytes) { send(as_text(bytes)); }
  /// Appends what has arrived to `got`. Returns whether the other end has closed.
  bool receive() {
    char buffer[65536];
    for (;;) {
      const ssize_t count = ::recv(fd_.get(), buffer, sizeof buffer, MSG_DONTWAIT);
      if (count > 0) {
        got.append(buffer, static_cast<std::size_t>(count));
        continue;
      }
      return count == 0 || (errno != EAGAIN && errno != EINTR);
    }
  }
  void end_input() { ::shutdown(fd_.get(), SHUT_WR); }
  [[nodiscard]] int fd() const { return fd_.get(); }
  std::string got;

 private:
  Fd fd_;
};

/// A fake core that records its inputs.
class Listener final : public NodeInputSink {
 public:
  struct Request {
    node::ClientId client;
    node::RequestId request;
    std::string command;
  };
  std::function<void()> on_peer_up;
  void step(const node::Input& input) override {
    if (step_microseconds != 0) ::usleep(step_microseconds);
    std::visit(
        Overloaded{[&](const node::PeerUp& it) {
                     if (on_peer_up) on_peer_up();
                     told.push_back("up " + std::to_string(it.peer.value) + " " +
                                    std::to_string(it.epoch));
                   },
                   [&](const node::PeerDown& it) {
                     told.push_back("down " + std::to_string(it.peer.value) + " " +
                                    std::to_string(it.epoch));
                   },
                   [&](const node::FrameReceived& it) { frames.emplace_back(as_text(it.frame)); },
                   [&](const node::ClientRequest& it) {
                     requests.push_back({it.client, it.request, std::string{as_text(it.command)}});
                   },
                   [&](const node::ClientGone& it) {
                     told.push_back("gone " + std::to_string(it.client.value));
                   },
                   [](const auto&) {}},
        input);
  }
  [[nodiscard]] u64 stored_bytes(Bytes key) const override {
    const auto found = value_sizes.find(std::string{as_text(key)});
    return found == value_sizes.end() ? 0 : found->second;
  }
  std::map<std::string, u64> value_sizes;
  useconds_t step_microseconds = 0;
  std::vector<std::string> told;
  std::vector<std::string> frames;
  std::vector<Request> requests;
};

/// Calls turn() until enough(). Returns false if that takes more than a minute, which is so long
/// because sanitizers on a busy machine are slow.
template <class Turn, class Enough>
bool turn_until(Turn&& turn, Enough&& enough) {
  const Instant end = monotonic_now() + seconds(60);
  while (!enough()) {
    if (monotonic_now() > end) return false;
    turn();
  }
  return true;
}

}  // namespace snowflk::real::test

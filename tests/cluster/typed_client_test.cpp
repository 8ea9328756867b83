// Client<T> against nodes that pause, close connections, and answer with errors on demand.
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <deque>
#include <mutex>
#include <thread>

#include "core/typed/description.hpp"
#include "real/client/resp_client.hpp"
#include "snowflk/client.hpp"
#include "tests/catch.hpp"

namespace snowflk::real::test {
namespace {

struct Ring {};
struct Rung {};
struct Bell {
  using commands = Commands<Ring, Rung>;
  int rings = 0;
  int apply(const Ring&) { return ++rings; }
  int read(const Rung&) const { return rings; }
};

constexpr std::chrono::seconds kBellPatience{30};
constexpr std::string_view kReservesCodes = "error_codes:reserved\r\n";

/// Speaks as a node with a Bell does. It answers each write with the number of writes it has got.
class StagedNode {
 public:
  /// `info`: the lines of INFO besides the type.
  explicit StagedNode(std::string_view info = kReservesCodes)
      : listener_(*Endpoint::find({.host = "127.0.0.1", .port = 0})->front().listen()),
        info_("# Server\r\n" + std::string{info}) {
    std::string key = "type:";
    const std::string type = typed::describe(type_of<Bell>());
    for (std::size_t at = 0; at < type.size(); at = type.find('\n', at) + 1) {
      info_ += key + type.substr(at, type.find('\n', at) - at) + "\r\n";
      key = "type_command:";
    }
    thread_ = std::jthread{[this](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        std::this_thread::sleep_for(std::chrono::milliseconds{1});
        serve();
      }
    }};
  }

  [[nodiscard]] std::string address() const { return local_name(listener_.get()); }
  [[nodiscard]] Endpoint endpoint() const {
    const auto port = static_cast<u16>(std::stoul(address().substr(address().find(':') + 1)));
    return Endpoint::find({.host = "127.0.0.1", .port = port})->front();
  }
  /// The next write gets this error. With an empty one, its connection is closed instead.
  void fail_next_write(std::string error) {
    const std::lock_guard lock{mutex_};
    errors_.push_back(std::move(error));
  }
  void close_connections() {
    const std::lock_guard lock{mutex_};
    connections_.clear();
  }
  /// The writes that it has got, with those that came while it was paused.
  int writes() {
    serve();
    const std::lock_guard lock{mutex_};
    return writes_;
  }
  void pause() {
    const std::lock_guard lock{mutex_};
    paused_ = true;
  }

 private:
  void serve() {
    const std::lock_guard lock{mutex_};
    int error = 0;
    while (auto fd = accept_one(listener_.get(), error)) connections_.push_back(std::move(*fd));
    for (const Fd& connection : connections_) {
      std::array<char, 256> buffer{};
      const ssize_t got = ::recv(connection.get(), buffer.data(), buffer.size(), 0);
      if (got <= 0) continue;
      const std::string reply = reply_to({buffer.data(), static_cast<std::size_t>(got)});
      if (reply.empty()) ::shutdown(connection.get(), SHUT_RDWR);
      if (!paused_) ::send(connection.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
    }
  }

  std::string reply_to(std::string_view request) {
    if (request.contains("ring")) {
      writes_ += 1;
      if (!errors_.empty()) {
        const std::string error = errors_.front();
        errors_.pop_front();
        return error.empty() ? error : "-" + error + "\r\n";
      }
    }
    if (request.contains("PING")) return "+PONG\r\n";
    if (!request.contains("INFO")) return ":" + std::to_string(writes_) + "\r\n";
    return "$" + std::to_string(info_.size()) + "\r\n" + info_ + "\r\n";
  }

  Fd listener_;
  std::string info_;
  std::mutex mutex_;
  std::vector<Fd> connections_;
  std::deque<std::string> errors_;
  int writes_ = 0;
  bool paused_ = false;
  std::jthread thread_;
};

}  // namespace

TEST_CASE("a client goes on to the next node if the first is paused") {
  StagedNode first;
  const StagedNode second;
  Client<Bell> bell{{first.address(), second.address()}, kBellPatience};
  const auto begun = std::chrono::steady_clock::now();
  SECTION("before the client connects") {
    first.pause();
    CHECK(bell(Ring{}) == 1);
    CHECK(first.writes() == 0);
  }
  SECTION("before a write, which the paused node never gets") {
    CHECK(bell(Rung{}) == 0);
    first.pause();
    CHECK(bell(Ring{}) == 1);
    CHECK(first.writes() == 0);
  }
  SECTION("before a read") {
    CHECK(bell(Ring{}) == 1);
    first.pause();
    CHECK(bell(Rung{}) == 0);
  }
  CHECK(std::chrono::steady_clock::now() - begun < kBellPatience / 3);
}

TEST_CASE("a client whose nodes are all paused says that nothing has happened") {
  StagedNode first;
  StagedNode second;
  first.pause();
  second.pause();
  Client<Bell> bell{{first.address(), second.address()}, std::chrono::milliseconds{200}};
  CHECK_THROWS_AS(bell(Ring{}), Unavailable);
  CHECK(first.writes() + second.writes() == 0);
}

TEST_CASE("a connection that was closed before a write leaves no doubt about it") {
  StagedNode node;
  Client<Bell> bell{{node.address()}, kBellPatience};
  CHECK(bell(Ring{}) == 1);
  node.close_connections();
  CHECK(bell(Ring{}) == 2);
}

TEST_CASE("a client never sends a write again whose outcome is unknown") {
  StagedNode node{GENERATE(as<std::string_view>{}, kReservesCodes, "")};
  node.fail_next_write(GENERATE(as<std::string>{}, "", "TIMEOUT outcome unknown"));
  Client<Bell> bell{{node.address()}, kBellPatience};
  CHECK_THROWS_AS(bell(Ring{}), OutcomeUnknown);
  CHECK(node.writes() == 1);
}

TEST_CASE("a client sends a write again after any refusal of a server that reserves its codes") {
  StagedNode node;
  node.fail_next_write("MISCONF for a reason that no client knows yet");
  node.fail_next_write("ERR BUSY the door is locked");
  Client<Bell> bell{{node.address()}, kBellPatience};
  CHECK_THROWS_WITH(bell(Ring{}), "ERR BUSY the door is locked");
  CHECK(node.writes() == 2);
}

TEST_CASE("a client tells the errors of a type from those of an older server") {
  StagedNode node{"raft_refusing_reason:a segment is damaged\r\n"};
  Client<Bell> bell{{node.address()}, kBellPatience};
  int writes = 0;
  for (const char* of_type :
       {"BUSY the door is locked", "ABORTED by the owner", "LOADING cargo", "CLUSTERDOWN elsewhere",
        "TIMEOUT of a lease", "TIMEOUT no quorum here", "MISCONF of the door",
        "MISCONF a segment"}) {
    INFO(of_type);
    node.fail_next_write(of_type);
    CHECK_THROWS_AS(bell(Ring{}), CommandError);
    writes += 1;
    CHECK(node.writes() == writes);
  }
  for (const char* of_server : {"BUSY snowflk proposal queue full", "CLUSTERDOWN No Raft leader",
                                "MISCONF a segment is damaged"}) {
    INFO(of_server);
    node.fail_next_write(of_server);
    writes += 2;
    CHECK(bell(Ring{}) == writes);
  }
}

TEST_CASE("the addresses of a host are dialled until one accepts") {
  const StagedNode node;
  const Endpoint closed = StagedNode{}.endpoint();
  auto client = RespClient::dial_any(std::array{closed, node.endpoint()}, seconds(30));
  REQUIRE(client);
  CHECK(client->call({"PING"}, seconds(30))->text == "PONG");
  CHECK(!RespClient::dial_any(std::array{closed, closed}, seconds(30)));
}

}  // namespace snowflk::real::test

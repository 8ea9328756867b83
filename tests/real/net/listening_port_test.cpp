// Listening on all addresses of a host name and on no other, and accept backoff.
#include "real/net/listening_port.hpp"

#include <sys/resource.h>

#include "tests/catch.hpp"
#include "tests/real/counter.hpp"

namespace snowflk::real {
namespace {

using test::Counter;
using test::Plain;

/// While in scope, prevents this process from opening more files.
class NoMoreFiles {
 public:
  NoMoreFiles() {
    // Sanitizers open a descriptor the first time they see a type, so run the error path once now.
    REQUIRE(!system_failure("try", EMFILE).text.empty());
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &before_) == 0);
    const int next = ::dup(0);
    REQUIRE(next > 0);
    ::close(next);
    const rlimit none{.rlim_cur = static_cast<rlim_t>(next), .rlim_max = before_.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &none) == 0);
  }
  ~NoMoreFiles() { ::setrlimit(RLIMIT_NOFILE, &before_); }
  NoMoreFiles(const NoMoreFiles&) = delete;
  NoMoreFiles& operator=(const NoMoreFiles&) = delete;

 private:
  rlimit before_{};
};

}  // namespace

TEST_CASE("when accepting fails, the port backs off instead of spinning") {
  Counter counter;
  Plain client{counter.port()};
  client.send("PING\r\n");
  bool rests = false;
  {
    const NoMoreFiles none;
    counter.turn();
    rests = counter.poller.wait(Duration{0}).empty();
  }
  CHECK(rests);
  CHECK(counter.clients->deadline() <= monotonic_now() + ListeningPort::kAcceptRetryDelay);
  CHECK(counter.gets(client, "+PONG\r\n"));
}

TEST_CASE("a port listens only where its name points") {
  auto poller = std::move(*Poller::make());
  const u16 number = test::free_port();
  const auto port = ListeningPort::start({"localhost", number}, Source::client_listener, poller);
  REQUIRE(port);
  CHECK(port->text().contains("127.0.0.1:" + std::to_string(number)));
  CHECK(!port->is_exposed());
  // This name fails to resolve without a DNS query.
  const auto other = ListeningPort::start({"no..name", 1}, Source::peer_listener, poller);
  CHECK(other.error().text.contains("cannot find the host"));
}

TEST_CASE("a port that is in use at one address of a name is refused") {
  auto poller = std::move(*Poller::make());
  const u16 number = test::free_port();
  const auto taken = ListeningPort::start({"127.0.0.1", number}, Source::client_listener, poller);
  REQUIRE(taken);
  const auto port = ListeningPort::start({"localhost", number}, Source::peer_listener, poller);
  REQUIRE(!port);
  CHECK(port.error().text ==
        "cannot listen at localhost:" + std::to_string(number) + ": Address already in use");
}

}  // namespace snowflk::real

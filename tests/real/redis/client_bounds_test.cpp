// Per-client and global limits on pending requests and replies.
#include <sys/socket.h>

#include "core/base/assert.hpp"
#include "tests/real/counter.hpp"

namespace snowflk::real {
namespace {

using test::Counter;
using test::Plain;
using test::turn_until;

/// Ten clients ask for 6 MiB each. Two fill the memory, and keep it until the test answers them.
struct CrowdedCounter : Counter {
  std::vector<Plain> large;
  CrowdedCounter() : Counter{{.client_bytes_max = 16 << 20}} {
    core.value_sizes = {{"big", 1 << 20}, {"small", 1}};
    for (int i = 0; i < 10; ++i) {
      large.emplace_back(port()).send("MGET big big big big big big\r\n");
    }
    REQUIRE(hears(2));
    idle();
    REQUIRE(core.requests.size() == 2);
  }
};

}  // namespace

TEST_CASE("a pipeline is answered completely, even if its answers exceed the client's limit") {
  for (const bool ends_input : {false, true}) {
    Counter counter;
    Plain client{counter.port()};
    std::string sent;
    std::string expected;
    for (int i = 0; i < 300; ++i) {
      sent += "MGET " + std::to_string(i) + "\r\n";
      const std::string text(20'000, static_cast<char>('a' + i % 26));
      expected += "$20000\r\n" + text + "\r\n";
    }
    client.send(sent);
    if (ends_input) client.end_input();
    std::size_t answered = 0;
    const bool all = turn_until(
        [&] {
          counter.turn();
          for (; answered < counter.core.requests.size(); ++answered) {
            std::vector<std::byte> reply;
            const std::string text(20'000, static_cast<char>('a' + answered % 26));
            machine::ReplyWriter{reply}.bulk(as_bytes(text));
            counter.clients->reply({.client = counter.core.requests[answered].client,
                                    .request = counter.core.requests[answered].request,
                                    .reply = reply});
          }
          client.receive();
        },
        [&] { return client.got.size() >= expected.size(); });
    CHECK(all);
    CHECK((client.got == expected));
  }
}

TEST_CASE("requests go to the core only while there is space for their answers") {
  Counter counter;
  Plain client{counter.port()};
  std::string sent;
  for (int i = 0; i < 256; ++i) sent += "GET big\r\n";
  client.send(sent);
  const std::string value(1 << 20, 'v');
  std::size_t answered = 0;
  std::size_t got = 0;
  const bool all = turn_until(
      [&] {
        counter.turn();
        CHECK(counter.core.requests.size() - answered <= 2);
        if (answered < counter.core.requests.size()) counter.set_report_provider(answered++, value);
        client.receive();
        got += client.got.size();
        client.got.clear();
      },
      [&] { return got >= 256 * (value.size() + 12); });
  CHECK(all);
  CHECK(counter.info("evicted_clients:0"));
}

TEST_CASE("the requests of a client that reads no answers stop going to the core") {
  Counter counter;
  Plain client{counter.port()};
  std::string sent;
  for (int i = 0; i < 256; ++i) sent += "GET big\r\n";
  client.send(sent);
  const std::string value(1 << 20, 'v');
  std::size_t answered = 0;
  const Instant end = monotonic_now() + milliseconds(500);
  while (monotonic_now() < end) {
    counter.turn();
    if (answered < counter.core.requests.size()) counter.set_report_provider(answered++, value);
  }
  // As many as the sockets can hold, and a few more.
  CHECK(counter.core.requests.size() < 24);
}

TEST_CASE("the bytes of a client's requests in the core are limited, too") {
  Counter counter;
  Plain client{counter.port()};
  const std::string value(1 << 20, 'v');
  std::string unsent;
  for (int i = 0; i < 16; ++i) {
    unsent += "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1048576\r\n" + value + "\r\n";
  }
  const auto turn = [&] {
    const ssize_t took =
        ::send(client.fd(), unsent.data(), unsent.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (took > 0) unsent.erase(0, static_cast<std::size_t>(took));
    counter.turn();
  };
  CHECK(turn_until(turn, [&] { return counter.core.requests.size() >= 4; }));
  for (int i = 0; i < 100; ++i) turn();
  CHECK(counter.core.requests.size() == 4);
}

TEST_CASE("if all answers together exceed the limit, a client that reads none is cut off") {
  Counter counter{{.client_bytes_max = 16 << 20}};
  Plain reader{counter.port()};
  std::vector<std::unique_ptr<Plain>> hogs;
  for (int i = 0; i < 20; ++i) hogs.push_back(std::make_unique<Plain>(counter.port()));
  std::string sent;
  for (int i = 0; i < 2000; ++i) sent += "GET big\r\n";
  for (auto& hog : hogs) hog->send(sent);
  reader.send(sent.substr(0, 100 * 9));
  const std::string value(1 << 20, 'v');
  std::size_t answered = 0;
  std::size_t got = 0;
  const auto turn = [&] {
    counter.turn();
    for (int i = 0; i < 8 && answered < counter.core.requests.size(); ++i) {
      counter.set_report_provider(answered++, value);
    }
    reader.receive();
    got += reader.got.size();
    reader.got.clear();
    // The 16 that fit within the limit, and those that may have been on their way.
    CHECK(counter.core.requests.size() - answered <= 40);
  };
  CHECK(turn_until(turn, [&] { return got >= 100 * (value.size() + 12); }));
  CHECK(turn_until(turn, [&] { return !counter.info("evicted_clients:0"); }));
  reader.send("PING\r\n");
  CHECK(counter.gets(reader, "+PONG\r\n"));
}

TEST_CASE("if unfinished requests exceed the common limit, a client with a large one is cut off") {
  Counter counter{{.client_bytes_max = 16 << 20}};
  Plain modest{counter.port()};
  modest.send("*2\r\n$4\r\nECHO\r\n$5\r\nhe");
  std::vector<std::unique_ptr<Plain>> hogs;
  for (int i = 0; i < 8; ++i) hogs.push_back(std::make_unique<Plain>(counter.port()));
  const std::string piece(64 << 10, 'x');
  for (auto& hog : hogs) hog->send("*5\r\n$3\r\nSET\r\n$8000000\r\n");
  const bool cut = turn_until(
      [&] {
        for (auto& hog : hogs) {
          [[maybe_unused]] const auto sent =
              ::send(hog->fd(), piece.data(), piece.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
        }
        counter.turn();
      },
      [&] { return !counter.info("evicted_clients:0"); });
  CHECK(cut);
  modest.send("llo\r\n");
  CHECK(counter.gets(modest, "$5\r\nhello\r\n"));
}

TEST_CASE("a burst of commands that do not need the core is answered completely, too") {
  Counter counter;
  Plain client{counter.port()};
  std::string unsent;
  for (int i = 0; i < 20'000; ++i) unsent += "ECHO " + std::string(1000, 'e') + "\r\n";
  const std::size_t wanted = 20'000 * 1009;
  const bool all = turn_until(
      [&] {
        const ssize_t took =
            ::send(client.fd(), unsent.data(), std::min<std::size_t>(unsent.size(), 1 << 20),
                   MSG_DONTWAIT | MSG_NOSIGNAL);
        if (took > 0) unsent.erase(0, static_cast<std::size_t>(took));
        counter.turn();
        client.receive();
      },
      [&] { return client.got.size() >= wanted; });
  CHECK(all);
}

TEST_CASE("a connection above the limit gets an error") {
  Counter counter{{.connections_max = 2}};
  Plain one{counter.port()};
  Plain two{counter.port()};
  one.send("PING\r\n");
  two.send("PING\r\n");
  CHECK(counter.gets(one, "+PONG\r\n"));
  CHECK(counter.gets(two, "+PONG\r\n"));
  Plain three{counter.port()};
  CHECK(counter.closes(three));
  CHECK(three.got == "-ERR max number of clients reached\r\n");
}

TEST_CASE("a client that never reads is cut off after slow_client_timeout") {
  Counter counter{{.slow_client_timeout = milliseconds(300)}};
  Plain client{counter.port()};
  const std::string echo = "*2\r\n$4\r\nECHO\r\n$100000\r\n" + std::string(100'000, 'x') + "\r\n";
  // A client that keeps sending but never reads is still disconnected.
  REQUIRE(turn_until(
      [&] {
        [[maybe_unused]] const auto sent =
            ::send(client.fd(), echo.data(), echo.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
        counter.turn();
      },
      [&] {
        pollfd state{.fd = client.fd(), .events = 0, .revents = 0};
        return ::poll(&state, 1, 0) == 1;
      }));
}

TEST_CASE("a client that sends nothing is cut off after client_idle_timeout") {
  Counter counter{{.client_idle_timeout = milliseconds(300)}};
  Plain client{counter.port()};
  CHECK(counter.closes(client));
}

TEST_CASE("a pipeline of many requests is answered completely and in order") {
  Counter counter;
  Plain client{counter.port()};
  std::string sent;
  std::string expected;
  for (int i = 0; i < 3000; ++i) {
    sent += "INCR a\r\n";
    expected += ":" + std::to_string(i) + "\r\n";
  }
  client.send(sent);
  std::size_t answered = 0;
  const bool all = turn_until(
      [&] {
        counter.turn();
        CHECK(counter.core.requests.size() - answered <= 256);
        for (; answered < counter.core.requests.size(); ++answered) {
          counter.answer(answered, static_cast<i64>(answered));
        }
        client.receive();
      },
      [&] { return client.got.size() >= expected.size(); });
  CHECK(all);
  CHECK(client.got == expected);
}

TEST_CASE("long replies that come in one turn are kept only up to twice the common limit") {
  Limits limits;
  limits.client_bytes_max = 64 << 20;
  Counter counter{limits};
  Plain client{counter.port()};
  std::string sent;
  for (int i = 0; i < 200; ++i) sent += "GETDEL big\r\n";
  client.send(sent);
  REQUIRE(counter.hears(200));
  std::string logged;
  const ThreadLog lines{"info", [&](std::string_view, std::string_view line) { logged += line; }};
  const std::string value(1 << 20, 'v');
  for (std::size_t i = 0; i < 200; ++i) counter.set_report_provider(i, value);
  REQUIRE(counter.closes(client));
  CHECK(logged.contains("too high to buffer this client's reply"));
  CHECK(counter.core.told == std::vector<std::string>{"gone 1"});  // Some requests had no reply.
}

TEST_CASE("a client has one listing of keys in the core at a time") {
  Counter counter;
  Plain client{counter.port()};
  client.send("KEYS a\r\nSCAN 0\r\nKEYS b\r\n");
  for (std::size_t i = 0; i < 3; ++i) {
    REQUIRE(counter.hears(i + 1));
    counter.idle();
    REQUIRE(counter.core.requests.size() == i + 1);
    counter.answer(i, 0);
  }
}

TEST_CASE("clients with costly pipelines take turns, and each turn is time-limited") {
  Counter counter;
  Plain busy{counter.port()};
  Plain bystander{counter.port()};
  REQUIRE(turn_until([&] { counter.turn(); }, [&] { return counter.clients->connected() == 2; }));
  std::string sent = "CLIENT REPLY OFF\r\n";
  for (int i = 0; i < 2000; ++i) sent += "COMMAND DOCS\r\n";
  busy.send(sent);
  bystander.send("PING\r\n");
  const auto one_turn = [&] {
    for (const PollEvent& each : counter.poller.wait(milliseconds(1))) {
      counter.clients->on_ready(each, monotonic_now());
    }
    counter.clients->process_pending(now());
    bystander.receive();
  };
  REQUIRE(turn_until(one_turn, [&] { return bystander.got == "+PONG\r\n"; }));
  CHECK(counter.clients->counters().commands < 1000);
}

TEST_CASE("a client is not cut off because the server is late") {
  Counter counter{{.client_bytes_max = 16 << 20}};
  Plain busy{counter.port()};
  Plain reader{counter.port()};
  reader.send("GET big\r\n");
  REQUIRE(counter.hears(1));
  const std::string value(12 << 20, 'v');
  const auto hears_a_socket = [&] {
    const auto ready = counter.poller.wait(milliseconds(1));
    for (const PollEvent& each : ready) counter.clients->on_ready(each, monotonic_now());
    return !ready.empty();
  };
  node::Now late = now();
  late.monotonic = late.monotonic + seconds(3600);
  SECTION("another client uses up the turn") {
    std::string sent = "CLIENT REPLY OFF\r\n";
    for (int i = 0; i < 200; ++i) sent += "COMMAND DOCS\r\n";
    busy.send(sent);
    REQUIRE(turn_until([] {}, hears_a_socket));
    counter.set_report_provider(0, value);
    counter.clients->process_pending(late);
  }
  SECTION("the loop stands still while the client reads") {
    counter.set_report_provider(0, value);
    counter.turn();
    REQUIRE(turn_until([&] { reader.receive(); }, hears_a_socket));
    counter.clients->on_timer(late.monotonic);
  }
  while (counter.clients->process_pending(late)) {
  }
  REQUIRE(counter.clients->connected() == 2);
  CHECK(counter.gets(reader, "$" + std::to_string(value.size()) + "\r\n" + value + "\r\n"));
}

TEST_CASE("a command about the server is refused with too many words") {
  Counter counter;
  for (std::string line :
       {"COMMAND DOCS", "COMMAND INFO", "CONFIG GET", "CLIENT LIST ID", "INFO"}) {
    Plain client{counter.port()};
    for (int i = 0; i < 1024; ++i) line += " 1";
    client.send(line + "\r\n");
    CHECK(counter.gets(client,
                       "-ERR this command accepts at most 1024 arguments and 65536 bytes\r\n"));
  }
}

TEST_CASE("an empty buffer reclaims the memory of a large burst") {
  ByteQueue queue;
  queue.back().resize(4 << 20);
  queue.consume(queue.size());
  queue.shrink_if_empty();
  CHECK(queue.back().capacity() == 0);
}

TEST_CASE("a small request does not wait for clients that hold much memory") {
  CrowdedCounter counter;
  Plain client{counter.port()};
  const std::string request =
      GENERATE("GET small", "SET big 1", "EXISTS big", "MGET small absent", "SCAN 0",
               "MULTI\r\nGET small\r\nEXEC", "SNOWFLK.CALL 1 1 INCR small");
  INFO(request);
  client.send(request + "\r\n" + request + "\r\n");
  for (const std::size_t at : {2U, 3U}) {
    REQUIRE(counter.hears(at + 1));
    CHECK(counter.core.requests[at].client.value == 11);
    counter.answer(at, 1);
  }
}

TEST_CASE("large requests wait for memory, and the smallest goes first") {
  CrowdedCounter counter;
  Plain client{counter.port()};
  const std::string request =
      GENERATE("GET big", "GETSET big 1", "GETRANGE big 0 -1", "MULTI\r\nGET big\r\nEXEC");
  INFO(request);
  client.send(request + "\r\n");
  counter.idle();
  REQUIRE(counter.core.requests.size() == 2);
  counter.answer(0, 1);
  REQUIRE(counter.hears(3));
  CHECK(counter.core.requests[2].client.value == 11);
}

TEST_CASE("a command with an unpredictable reply waits for memory if its last reply was long") {
  CrowdedCounter counter;
  Plain first{counter.port()};
  Plain second{counter.port()};
  first.send("KEYS *\r\n");
  REQUIRE(counter.hears(3));
  const bool is_long = GENERATE(false, true);
  counter.set_report_provider(2, std::string(is_long ? 300'000 : 1, 'k'));
  second.send("KEYS *\r\n");
  counter.idle();
  CHECK(counter.core.requests.size() == (is_long ? 3U : 4U));
}

TEST_CASE("few long replies are prepared at once, however much memory is free") {
  Counter counter;
  counter.core.value_sizes = {{"big", 1 << 20}};
  std::vector<Plain> large;
  for (int i = 0; i < 10; ++i) {
    large.emplace_back(counter.port()).send("MGET big big big big big big\r\n");
  }
  REQUIRE(counter.hears(4));
  counter.idle();
  CHECK(counter.core.requests.size() == 4);
  counter.answer(0, 1);
  CHECK(counter.hears(5));
}

TEST_CASE("the more clients are busy, the shorter are their turns") {
  constexpr u64 kBusy = 200;
  Counter counter;
  std::vector<Plain> busy;
  for (u64 i = 0; i < kBusy; ++i) busy.emplace_back(counter.port());
  REQUIRE(
      turn_until([&] { counter.turn(); }, [&] { return counter.clients->connected() == kBusy; }));
  counter.core.step_microseconds = 1000;
  const std::string request = "SET k " + std::string(2000, 'v') + "\r\n";
  for (Plain& client : busy) client.send(request + request);
  for (int i = 0; i < 20; ++i) {
    for (const PollEvent& each : counter.poller.wait(milliseconds(1))) {
      counter.clients->on_ready(each, monotonic_now());
    }
  }
  while (counter.core.requests.size() < 20) REQUIRE(counter.clients->process_pending(now()));
  std::set<u64> served;
  for (const auto& each : counter.core.requests) CHECK(served.insert(each.client.value).second);
}

}  // namespace snowflk::real

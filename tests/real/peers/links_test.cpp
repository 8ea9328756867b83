// Peer connections over loopback, without a node: handshake, frames, timeouts and unknown peers.
#include "real/peers/links.hpp"

#include "core/wire/frame.hpp"
#include "tests/catch.hpp"
#include "tests/real/peers/station.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

using test::Plain;
using test::turn_until;

std::vector<std::byte> hello(ClusterId cluster, NodeId from, NodeId to) {
  std::vector<std::byte> bytes;
  const NodeId members[] = {NodeId{1}, NodeId{2}, NodeId{3}};
  wire::encode({.cluster = cluster, .self = from},
               wire::Hello{.to = to, .members = wire::members_hash(members)}, bytes);
  return bytes;
}
std::vector<std::byte> vote(NodeId from) {
  std::vector<std::byte> bytes;
  wire::encode({.cluster = kCluster, .self = from},
               raft::Message{raft::RequestVote{
                   .term = Term{3}, .last_log_index = LogIndex{2}, .last_log_term = Term{1}}},
               bytes);
  return bytes;
}

/// Waits until `station` closes the connection.
bool is_closed(Station& station, Plain& plain) {
  return turn_until([&] { station.turn(); }, [&] { return plain.receive(); });
}

}  // namespace

TEST_CASE("while security is compared, a member's frames wait for its report") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  const bool is_stricter = GENERATE(true, false);
  one.links->set_compares_security(true);
  two.links->set_report_provider(
      [&] { return StatusReport{is_stricter ? "anonymous:none" : "anonymous:admin"}; });
  const auto turn = [&] {
    one.turn();
    two.turn();
  };
  // Node 2 sends its frames before it reads the request for a report.
  two.core.on_peer_up = [&] {
    for (int i = 0; i < 2; ++i) {
      two.links->send(
          {.to = NodeId{1}, .channel = node::Channel::datagram, .frame = vote(NodeId{2})});
    }
  };
  REQUIRE(turn_until(turn,
                     [&] { return one.core.frames.size() == 2 || !one.links->refusal().empty(); }));
  CHECK(one.core.frames.empty() == is_stricter);
  CHECK(one.links->refusal().contains("less protected than member 2") == is_stricter);
}

TEST_CASE("two nodes come up, and frames pass both ways on both channels") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  const auto turn = [&] {
    one.turn();
    two.turn();
  };
  REQUIRE(turn_until(turn, [&] { return !one.core.told.empty() && !two.core.told.empty(); }));
  CHECK(one.core.told == std::vector<std::string>{"up 2 1"});
  CHECK(two.core.told == std::vector<std::string>{"up 1 1"});
  CHECK(one.links->is_up(NodeId{2}));
  CHECK(!one.links->is_up(NodeId{3}));

  const auto from_one = vote(NodeId{1});
  const auto from_two = vote(NodeId{2});
  for (int i = 0; i < 100; ++i) {
    one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = from_one});
    two.links->send(
        {.to = NodeId{1}, .channel = node::Channel::stream, .epoch = 1, .frame = from_two});
  }
  REQUIRE(turn_until(
      turn, [&] { return one.core.frames.size() == 100 && two.core.frames.size() == 100; }));
  CHECK(two.core.frames[99] == as_text(from_one));
  CHECK(one.core.frames[99] == as_text(from_two));
}

TEST_CASE("before its links are opened, a node neither answers peers nor dials them") {
  const auto ports = three_ports();
  Station two{NodeId{2}, ports};
  Station one{NodeId{1}, ports};
  one.links.reset();
  one.links = std::move(*Links::start(one.config, one.secrets, one.poller, one.core));
  const auto turn = [&] {
    one.turn();
    two.turn();
  };
  for (int i = 0; i < 100; ++i) turn();
  CHECK(one.core.told.empty());
  one.links->open();
  REQUIRE(turn_until(turn, [&] { return one.links->is_up(NodeId{2}); }));
}

TEST_CASE("a frame for another epoch of the stream is not sent") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  const auto turn = [&] {
    one.turn();
    two.turn();
  };
  REQUIRE(turn_until(turn, [&] { return one.links->is_up(NodeId{2}) && !two.core.told.empty(); }));
  const auto frame = vote(NodeId{1});
  one.links->send({.to = NodeId{2}, .channel = node::Channel::stream, .epoch = 9, .frame = frame});
  one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = frame});
  REQUIRE(turn_until(turn, [&] { return !two.core.frames.empty(); }));
  CHECK(two.core.frames.size() == 1);
}

TEST_CASE("a peer that restarts is reported down, and then up with the next epoch") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  {
    Station two{NodeId{2}, ports};
    REQUIRE(turn_until(
        [&] {
          one.turn();
          two.turn();
        },
        [&] { return one.links->is_up(NodeId{2}); }));
  }
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 2; }));
  CHECK(one.core.told[1] == "down 2 1");
  Station two{NodeId{2}, ports};
  REQUIRE(turn_until(
      [&] {
        one.turn();
        two.turn();
      },
      [&] { return one.core.told.size() == 3; }));
  CHECK(one.core.told[2] == "up 2 2");
}

TEST_CASE("a second connection of a peer replaces the first") {
  Station one{NodeId{1}, three_ports()};
  const u16 port = one.config.listen_peers.port;
  Plain first{port};
  first.send(hello(kCluster, NodeId{2}, NodeId{1}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 1; }));
  Plain second{port};
  second.send(hello(kCluster, NodeId{2}, NodeId{1}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 3; }));
  CHECK(one.core.told == std::vector<std::string>{"up 2 1", "down 2 1", "up 2 2"});
  CHECK(is_closed(one, first));
  CHECK(one.links->is_up(NodeId{2}));
}

TEST_CASE("a connection without a valid hello is closed, and the core is not told") {
  Station one{NodeId{1}, three_ports()};
  const u16 port = one.config.listen_peers.port;
  std::vector<std::string> openings{
      "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n",
      "*1\r\n$4\r\nPING\r\n                        ",
      std::string(100'000, '\xff'),
      std::string{as_text(vote(NodeId{2}))},
      std::string{as_text(hello(ClusterId{8}, NodeId{2}, NodeId{1}))},
      std::string{as_text(hello(kCluster, NodeId{1}, NodeId{1}))},
      std::string{as_text(hello(kCluster, NodeId{2}, NodeId{3}))},
  };
  std::string broken{as_text(hello(kCluster, NodeId{2}, NodeId{1}))};
  broken.back() = static_cast<char>(broken.back() ^ 1);
  openings.push_back(broken);
  for (const auto& opening : openings) {
    INFO(opening.substr(0, 60));
    Plain plain{port};
    plain.send(opening);
    CHECK(is_closed(one, plain));
  }
  CHECK(one.core.told.empty());
  CHECK(one.core.frames.empty());
}

TEST_CASE("after hello, a frame in another's name or a second hello ends the link") {
  for (const bool second_hello : {false, true}) {
    Station one{NodeId{1}, three_ports()};
    Plain plain{one.config.listen_peers.port};
    plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
    plain.send(second_hello ? hello(kCluster, NodeId{2}, NodeId{1}) : vote(NodeId{3}));
    CHECK(is_closed(one, plain));
    CHECK(one.core.told == std::vector<std::string>{"up 2 1", "down 2 1"});
    CHECK(one.core.frames.empty());
  }
}

TEST_CASE("a frame of an unknown kind is skipped, and any other invalid frame ends the link") {
  Station one{NodeId{1}, three_ports()};
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 1; }));
  one.links->on_frame_rejected(NodeId{2}, wire::FrameFault::kind);
  one.links->on_frame_rejected(NodeId{2}, wire::FrameFault::kind);
  plain.send(vote(NodeId{2}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.frames.size() == 1; }));
  CHECK(one.links->is_up(NodeId{2}));
  CHECK(one.links->frames_skipped() == 2);
  one.links->on_frame_rejected(NodeId{2}, wire::FrameFault::checksum);
  CHECK(is_closed(one, plain));
  CHECK(one.core.told == std::vector<std::string>{"up 2 1", "down 2 1"});
  CHECK(one.links->frames_skipped() == 2);
}

TEST_CASE("the frame after one of a newer peer's kind is read correctly") {
  Station one{NodeId{1}, three_ports()};
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  std::vector<std::byte> news = vote(NodeId{2});
  news[6] = static_cast<std::byte>(wire::kProtocolVersion + 1);
  news[16] = std::byte{101};
  plain.send(news);
  plain.send(vote(NodeId{2}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.frames.size() == 2; }));
  CHECK(one.core.frames[1] == as_text(vote(NodeId{2})));
}

TEST_CASE("the retired handshake of the previous release is dropped silently") {
  Station one{NodeId{1}, three_ports()};
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  std::vector<std::byte> retired = vote(NodeId{2});
  retired[6] = static_cast<std::byte>(wire::kPreviousProtocolVersion);
  retired[16] = static_cast<std::byte>(wire::kRetiredHandshakeKind);
  plain.send(retired);
  plain.send(vote(NodeId{2}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return !one.core.frames.empty(); }));
  // The core would reject the frame, and the peer would be logged as a newer version.
  CHECK(one.core.frames.front() == as_text(vote(NodeId{2})));
  CHECK(one.links->frames_skipped() == 0);
  CHECK(one.core.told == std::vector<std::string>{"up 2 1"});
}

TEST_CASE("a silent peer gets a ping, and is down if it does not answer") {
  Station one{NodeId{1}, three_ports(), milliseconds(200)};
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  CHECK(is_closed(one, plain));
  CHECK(one.core.told == std::vector<std::string>{"up 2 1", "down 2 1"});
  // The handshake and at least one ping.
  CHECK(plain.got.size() > hello(kCluster, NodeId{1}, NodeId{2}).size());
}

TEST_CASE("a connection that never says hello is closed") {
  Station one{NodeId{1}, three_ports(), milliseconds(200)};
  Plain plain{one.config.listen_peers.port};
  CHECK(is_closed(one, plain));
}

TEST_CASE("idle peers keep their link up with pings") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports, milliseconds(200)};
  Station two{NodeId{2}, ports, milliseconds(200)};
  const Instant end = monotonic_now() + milliseconds(700);
  while (monotonic_now() < end) {
    one.turn();
    two.turn();
  }
  CHECK(one.core.told == std::vector<std::string>{"up 2 1"});
  CHECK(two.core.told == std::vector<std::string>{"up 1 1"});
}

TEST_CASE("a vote overtakes the entries that wait, and these keep their order") {
  Station one{NodeId{1}, three_ports(), seconds(600)};  // keeps pings out of the stream
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 1; }));
  // More than the socket buffers hold.
  std::string entries;
  for (char i = 0; i < 28; ++i) {
    const std::vector<std::byte> frame(1 << 20, static_cast<std::byte>('a' + i));
    entries += as_text(frame);
    one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = frame});
    one.turn();
  }
  const auto urgent = vote(NodeId{1});
  one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = urgent});
  const std::size_t greeting = hello(kCluster, NodeId{1}, NodeId{2}).size();
  const auto turn = [&] {
    plain.receive();
    one.turn();
  };
  REQUIRE(turn_until(
      turn, [&] { return plain.got.size() >= greeting + entries.size() + urgent.size(); }));
  const auto at = plain.got.find(as_text(urgent));
  REQUIRE(at != std::string::npos);
  // At most what the sockets can hold, and one frame in progress.
  CHECK(at < 14U << 20);
  plain.got.erase(at, urgent.size());
  CHECK((plain.got.substr(greeting) == entries));
}

TEST_CASE("datagrams are dropped while a peer does not read, and sent once it does") {
  Station one{NodeId{1}, three_ports(), seconds(600)};  // This peer answers no ping.
  Plain plain{one.config.listen_peers.port};
  plain.send(hello(kCluster, NodeId{2}, NodeId{1}));
  REQUIRE(turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == 1; }));
  const std::vector<std::byte> frame(1 << 20);
  for (int i = 0; i < 100; ++i) {
    one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = frame});
  }
  const auto turn = [&] {
    plain.receive();
    one.turn();
  };
  REQUIRE(turn_until(turn, [&] { return plain.got.size() > 2 * frame.size(); }));
  const std::size_t before = plain.got.size();
  const std::vector<std::byte> later(frame.size(), std::byte{'x'});
  one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = later});
  REQUIRE(
      turn_until(turn, [&] { return plain.got.find("xxxxxxxx", before) != std::string::npos; }));
  CHECK(plain.got.size() < 40U << 20);
}

TEST_CASE(
    "only a few unlisted nodes are connected, and their epochs rise though they are forgotten") {
  Station one{NodeId{1}, three_ports()};
  one.config.limits.non_member_connections_max = 4;
  const auto hears = [&](std::size_t count) {
    return turn_until([&] { one.turn(); }, [&] { return one.core.told.size() == count; });
  };
  const auto connect = [&](u32 id) {
    auto plain = std::make_unique<Plain>(one.config.listen_peers.port);
    plain->send(hello(kCluster, NodeId{id}, NodeId{1}));
    return plain;
  };
  auto fourth = connect(4);
  REQUIRE(hears(1));
  const auto fifth = connect(5);
  REQUIRE(hears(2));
  CHECK(is_closed(one, *connect(6)));
  const auto member = connect(2);
  REQUIRE(hears(3));
  fourth.reset();
  REQUIRE(hears(4));
  fourth = connect(4);
  REQUIRE(hears(5));
  CHECK(one.core.told ==
        std::vector<std::string>{"up 4 1", "up 5 1", "up 2 1", "down 4 1", "up 4 2"});
}

TEST_CASE(
    "the lower id dials a member that knows no address, and keeps the link after its removal") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  const auto turn = [&] {
    one.turn();
    two.turn();
  };
  two.links->update({}, true, monotonic_now());
  one.links->update(one.config.peers, true, monotonic_now());
  REQUIRE(turn_until(turn, [&] { return one.links->is_up(NodeId{2}); }));
  one.links->update({}, true, monotonic_now());
  const auto frame = vote(NodeId{1});
  one.links->send({.to = NodeId{2}, .channel = node::Channel::datagram, .frame = frame});
  CHECK(turn_until(turn, [&] { return !two.core.frames.empty(); }));
}

TEST_CASE("a connection of the lower id does not replace that of the higher") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  REQUIRE(turn_until(
      [&] {
        one.turn();
        two.turn();
      },
      [&] { return two.links->is_up(NodeId{1}); }));
  Plain plain{ports[1]};
  plain.send(hello(kCluster, NodeId{1}, NodeId{2}));
  CHECK(is_closed(two, plain));
  CHECK(two.core.told == std::vector<std::string>{"up 1 1"});
}

TEST_CASE("a peer's report comes when it is asked for, and the core does not see it") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  Station two{NodeId{2}, ports};
  two.links->set_report_provider([] { return StatusReport{"term:7"}; });
  const auto turn = [&] {
    one.links->request_reports();
    one.turn();
    two.turn();
  };
  REQUIRE(turn_until(turn, [&] {
    const Link* link = one.links->link_to(NodeId{2});
    return link != nullptr && link->report.number("term") == 7;
  }));
  CHECK(one.core.frames.empty());
  CHECK(two.core.frames.empty());
}

TEST_CASE("a port in use is an error with a reason") {
  const auto ports = three_ports();
  Station one{NodeId{1}, ports};
  const auto again = Links::start(one.config, one.secrets, one.poller, one.core);
  REQUIRE(!again);
  CHECK(again.error().text ==
        "cannot listen at 127.0.0.1:" + std::to_string(ports[0]) + ": Address already in use");
}

}  // namespace snowflk::real

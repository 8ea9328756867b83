#include "sim/engine/network/streams.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {

namespace {

constexpr NodeId kFirst{1};
constexpr NodeId kSecond{2};

/// Two running nodes, and the stream events that they receive, in order.
struct Bench {
  Bench() { streams.schedule_reconnects(kFirst, schedule, {}); }

  void send(NodeId from, unsigned char number) {
    const NodeId to = from == kFirst ? kSecond : kFirst;
    const std::byte frame[] = {std::byte{number}};
    streams.send(from, to, epoch_of(from), frame, schedule, {});
  }
  u64 epoch_of(NodeId node) const { return epochs[node.value - 1]; }

  void run_for(Duration span) {
    const VirtualTime end = schedule.now() + span;
    while (!schedule.empty() && schedule.next().at <= end) take(schedule.pop());
    schedule.advance_to(end);
  }
  void take(const ScheduledEvent& pending) {
    const NodeId node{pending.node};
    StreamUp up;
    StreamDown down;
    if (pending.kind == EventKind::stream_connect) {
      streams.connect(pending.argument, both, schedule, {});
    } else if (pending.kind == EventKind::stream_partition_timeout) {
      streams.on_partition_timeout(pending.argument, !open, schedule, {});
    } else if (pending.kind == EventKind::stream_up) {
      if (!streams.up(node, pending.argument, up)) return;
      epochs[node.value - 1] = up.epoch;
      told.push_back("up " + std::to_string(node.value) + " " + std::to_string(up.epoch));
    } else if (pending.kind == EventKind::stream_down) {
      if (!streams.down(node, pending.argument, down, schedule, {})) return;
      told.push_back("down " + std::to_string(node.value) + " " + std::to_string(down.epoch));
    } else {
      const Message* message = streams.handle_arrival(pending.argument, open);
      if (message == nullptr) return;
      got.push_back(std::to_integer<unsigned>(message->bytes.front()));
      streams.release(pending.argument);
    }
  }

  Schedule schedule{1};
  Streams streams{1, 2, NetworkOptions{}};
  bool both = true;
  bool open = true;
  u64 epochs[2] = {};
  std::vector<std::string> told;
  std::vector<unsigned> got;
};

std::size_t count(const std::vector<std::string>& told, const std::string& what) {
  return static_cast<std::size_t>(std::count(told.begin(), told.end(), what));
}

}  // namespace

TEST_CASE("Two running nodes are each told once that their stream is up, with the same epoch") {
  Bench bench;
  bench.run_for(seconds(1));
  CHECK(bench.told.size() == 2);
  CHECK(count(bench.told, "up 1 1") == 1);
  CHECK(count(bench.told, "up 2 1") == 1);
}

TEST_CASE("A stream delivers everything in order while it is up") {
  Bench bench;
  bench.run_for(seconds(1));
  for (unsigned char i = 0; i < 50; ++i) bench.send(kFirst, i);
  bench.run_for(seconds(1));
  REQUIRE(bench.got.size() == 50);
  CHECK(std::is_sorted(bench.got.begin(), bench.got.end()));
}

TEST_CASE("A reset loses the frames in flight, both ends are told, and a new stream comes up") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.send(kFirst, 1);
  bench.streams.break_connection(kFirst, kSecond, BreakKind::reset, bench.schedule, {});
  bench.run_for(seconds(2));
  CHECK(bench.got.empty());
  CHECK(count(bench.told, "down 1 1") == 1);
  CHECK(count(bench.told, "down 2 1") == 1);
  CHECK(count(bench.told, "up 1 2") == 1);
  CHECK(count(bench.told, "up 2 2") == 1);
}

TEST_CASE("After a crash, only the peer is told that the old stream is down") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.both = false;
  bench.streams.crash(kFirst, BreakKind::silence, bench.schedule, {});
  bench.run_for(seconds(10));
  CHECK(count(bench.told, "down 1 1") == 0);
  CHECK(count(bench.told, "down 2 1") == 1);
  bench.both = true;
  bench.streams.schedule_reconnects(kFirst, bench.schedule, {});
  bench.run_for(seconds(1));
  CHECK(count(bench.told, "up 1 2") == 1);
  CHECK(count(bench.told, "up 2 2") == 1);
}

TEST_CASE(
    "A restarted node gets a new stream only after its peer is told that the old one is down") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.streams.crash(kFirst, BreakKind::silence, bench.schedule, {});
  bench.streams.schedule_reconnects(kFirst, bench.schedule, {});
  bench.run_for(seconds(20));
  REQUIRE(bench.told.size() == 5);
  CHECK(bench.told[2] == "down 2 1");
  CHECK(count(bench.told, "up 1 2") == 1);
}

TEST_CASE("While streams are held, each end is told only what the script says") {
  Bench bench;
  Streams& streams = bench.streams;
  streams.hold(true, bench.schedule, {});
  bench.run_for(seconds(5));
  CHECK(bench.told.empty());
  const auto hears = [&](NodeId node, NodeId peer, bool up) {
    const bool heard = streams.notify_now(node, peer, up, bench.both, bench.schedule, {});
    bench.run_for(Duration{0});
    return heard;
  };
  CHECK(!hears(kFirst, kSecond, false));
  REQUIRE(hears(kFirst, kSecond, true));
  CHECK(!hears(kFirst, kSecond, true));
  REQUIRE(hears(kSecond, kFirst, true));
  bench.send(kFirst, 1);
  REQUIRE(hears(kSecond, kFirst, false));
  CHECK(!hears(kSecond, kFirst, true));  // kFirst is not told yet that the first stream is down
  bench.run_for(seconds(5));
  REQUIRE(hears(kFirst, kSecond, false));
  bench.both = false;
  CHECK(!hears(kFirst, kSecond, true));
  bench.both = true;
  REQUIRE(hears(kSecond, kFirst, true));
  bench.run_for(seconds(5));
  CHECK(bench.told ==
        std::vector<std::string>{"up 1 1", "up 2 1", "down 2 1", "down 1 1", "up 2 2"});
  CHECK(bench.got.empty());
}

TEST_CASE("When streams are released, both ends are told what they missed, and have one stream") {
  for (const bool stream_is_up : {false, true}) {
    Bench bench;
    bench.streams.hold(true, bench.schedule, {});
    bench.run_for(seconds(1));
    REQUIRE(bench.streams.notify_now(kFirst, kSecond, true, true, bench.schedule, {}));
    bench.run_for(Duration{0});
    if (!stream_is_up) {
      bench.streams.break_connection(kFirst, kSecond, BreakKind::reset, bench.schedule, {});
    }
    bench.streams.hold(false, bench.schedule, {});
    bench.run_for(seconds(5));
    const std::string epoch = stream_is_up ? "1" : "2";
    CHECK(count(bench.told, "down 1 1") == (stream_is_up ? 0 : 1));
    CHECK(count(bench.told, "up 1 " + epoch) == 1);
    CHECK(count(bench.told, "up 2 " + epoch) == 1);
  }
}

TEST_CASE("Messages wait while the link is cut, and then arrive in order") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.open = false;
  for (unsigned char i = 0; i < 5; ++i) bench.send(kFirst, i);
  bench.run_for(milliseconds(100));
  REQUIRE(bench.got.empty());
  bench.open = true;
  bench.streams.reopen(kFirst, kSecond, bench.schedule);
  bench.send(kFirst, 5);
  bench.run_for(seconds(1));
  CHECK(bench.got == std::vector<unsigned>{0, 1, 2, 3, 4, 5});
}

TEST_CASE("Only a cut that lasts breaks the stream") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.streams.start_partition_timeout(kFirst, kSecond, bench.schedule, {});
  bench.run_for(seconds(30));  // the link was open again when it was checked
  CHECK(bench.streams.breaks() == 0);
  bench.open = false;
  bench.streams.start_partition_timeout(kFirst, kSecond, bench.schedule, {});
  bench.run_for(seconds(30));
  CHECK(bench.streams.breaks() == 1);
}

TEST_CASE("A frame that is sent under an old epoch is lost") {
  Bench bench;
  bench.run_for(seconds(1));
  bench.streams.break_connection(kFirst, kSecond, BreakKind::reset, bench.schedule, {});
  const std::byte frame[] = {std::byte{1}};
  const SendResult note = bench.streams.send(kFirst, kSecond, 1, frame, bench.schedule, {});
  CHECK(note.fate == SendOutcome::cut);
}

}  // namespace snowflk::sim

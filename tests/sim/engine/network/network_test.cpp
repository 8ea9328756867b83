#include <set>

#include "sim/engine/network/network.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {

namespace {

constexpr NodeId kA{1};
constexpr NodeId kB{2};
constexpr NodeId kC{3};

struct NetworkBench {
  explicit NetworkBench(NetworkOptions options = {}, u64 seed = 1)
      : network(seed, 3, options), schedule(seed) {}

  SendResult send(unsigned char number, NodeId from = kA, NodeId to = kB, std::size_t size = 100) {
    std::vector<std::byte> frame(size, std::byte{number});
    return network.send(from, to, frame, schedule, {});
  }
  /// Delivers everything that is in flight. Returns the first byte of each datagram.
  std::vector<unsigned> arrivals() {
    std::vector<unsigned> out;
    while (!schedule.empty()) {
      const ScheduledEvent pending = schedule.pop();
      const Message* message = network.handle_arrival(pending.argument);
      if (message == nullptr) continue;
      out.push_back(std::to_integer<unsigned>(message->bytes.front()));
      network.release(pending.argument);
    }
    return out;
  }

  Network network;
  Schedule schedule;
};

std::vector<unsigned> sequence(unsigned count) {
  std::vector<unsigned> out;
  for (unsigned i = 0; i < count; ++i) out.push_back(i);
  return out;
}

}  // namespace

TEST_CASE("Without faults every datagram arrives once, in order, after the minimum delay") {
  NetworkOptions options;
  options.delay_min = milliseconds(5);
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 50; ++i) bench.send(i);
  CHECK(bench.arrivals() == sequence(50));
  CHECK(bench.schedule.now() >= VirtualTime{5'000'000});
}

TEST_CASE("About the configured share of datagrams is lost") {
  NetworkOptions options;
  options.loss_ppm = 300'000;
  NetworkBench bench{options};
  for (int i = 0; i < 2000; ++i) bench.send(1);
  const std::size_t arrived = bench.arrivals().size();
  CHECK(arrived > 1300);
  CHECK(arrived < 1500);
  CHECK(bench.network.counters().lost + arrived == 2000);
}

TEST_CASE("A datagram arrives at most three times") {
  NetworkOptions options;
  options.duplicate_ppm = 1'000'000;
  NetworkBench bench{options};
  bench.send(7);
  CHECK(bench.arrivals() == std::vector<unsigned>{7, 7, 7});
}

TEST_CASE("With reordering, datagrams overtake each other, and none is lost") {
  NetworkOptions options;
  options.reorder_ppm = 500'000;
  options.delay_mean = milliseconds(5);
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 50; ++i) bench.send(i);
  std::vector<unsigned> arrived = bench.arrivals();
  CHECK(arrived != sequence(50));
  std::sort(arrived.begin(), arrived.end());
  CHECK(arrived == sequence(50));
}

TEST_CASE("A damaged datagram has one flipped bit, and is counted") {
  NetworkOptions options;
  options.flip_ppm = 1'000'000;
  NetworkBench bench{options};
  bench.send(0, kA, kB, 64);
  const ScheduledEvent pending = bench.schedule.pop();
  const Message* message = bench.network.handle_arrival(pending.argument);
  REQUIRE(message != nullptr);
  CHECK(message->damaged);
  int bits = 0;
  for (const std::byte byte : message->bytes) {
    bits += std::popcount(std::to_integer<unsigned>(byte));
  }
  CHECK(bits == 1);
  CHECK(bench.network.counters().damaged == 1);
}

TEST_CASE("With drop_oldest, a full queue drops its oldest datagram") {
  NetworkOptions options;
  options.queue_max = 4;
  options.drop_oldest = true;
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 10; ++i) bench.send(i);
  CHECK(bench.arrivals() == std::vector<unsigned>{6, 7, 8, 9});
  CHECK(bench.network.counters().queue_drops == 6);
}

TEST_CASE("Without drop_oldest, a full queue drops a random datagram") {
  std::set<std::vector<unsigned>> seen;
  for (u64 seed = 1; seed <= 20; ++seed) {
    NetworkOptions options;
    options.queue_max = 4;
    NetworkBench bench{options, seed};
    for (unsigned char i = 0; i < 6; ++i) bench.send(i);
    const auto arrived = bench.arrivals();
    REQUIRE(arrived.size() == 4);
    seen.insert(arrived);
  }
  CHECK(seen.size() > 5);
}

TEST_CASE("With limited bandwidth, each datagram waits for those before it") {
  NetworkOptions options;
  options.bytes_per_second = 64'000;
  options.delay_min = options.delay_mean = Duration{0};
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 3; ++i) bench.send(i, kA, kB, 16'000);
  CHECK(bench.arrivals() == sequence(3));
  CHECK(bench.schedule.now() >= VirtualTime{750'000'000});
}

TEST_CASE("An overloaded link drops datagrams, and its delay is bounded") {
  NetworkOptions options;
  options.bytes_per_second = 64'000;
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 200; ++i) bench.send(i, kA, kB, 16'000);
  CHECK(bench.arrivals().size() < 10);
  CHECK(bench.schedule.now() < VirtualTime{2'000'000'000});
}

TEST_CASE("A datagram in flight is lost if its link is cut before it arrives") {
  NetworkBench bench;
  bench.send(1);
  bench.network.set_link(kA, kB, LinkState::drop, bench.schedule);
  CHECK(bench.arrivals().empty());
  CHECK(bench.network.counters().cut == 1);
}

TEST_CASE("A send reports when its late duplicate is due") {
  NetworkOptions options;
  options.straggler_ppm = 1'000'000;
  options.straggler_delay = seconds(1);
  NetworkBench bench{options};
  const SendResult result = bench.send(1);
  CHECK(bench.arrivals() == std::vector<unsigned>{1, 1});
  CHECK(result.due == bench.schedule.now());
}

TEST_CASE("A late duplicate can reach an isolated node, but passes no other cut") {
  const auto arrivals = [](bool isolated_get_duplicates, std::initializer_list<NodeId> cut_from) {
    NetworkOptions options;
    options.straggler_ppm = 1'000'000;
    options.straggler_delay = seconds(1);
    options.isolated_get_duplicates = isolated_get_duplicates;
    NetworkBench bench{options};
    bench.send(1);
    for (const NodeId from : cut_from) {
      bench.network.set_link(from, kB, LinkState::drop, bench.schedule);
    }
    bench.send(2);  // What is sent during the cut never arrives.
    return bench.arrivals();
  };
  CHECK(arrivals(true, {kA, kC}) == std::vector<unsigned>{1});
  CHECK(arrivals(true, {kA}).empty());
  CHECK(arrivals(false, {kA, kC}).empty());
}

TEST_CASE("A cut affects one direction of one link") {
  NetworkBench bench;
  bench.network.set_link(kA, kB, LinkState::drop, bench.schedule);
  bench.send(1, kA, kB);
  bench.send(2, kB, kA);
  bench.send(3, kA, kC);
  auto arrived = bench.arrivals();
  std::sort(arrived.begin(), arrived.end());
  CHECK(arrived == std::vector<unsigned>{2, 3});
}

TEST_CASE("A jammed link holds datagrams, and delivers all of them when it opens") {
  std::set<std::vector<unsigned>> seen;
  for (u64 seed = 1; seed <= 20; ++seed) {
    NetworkBench bench{{}, seed};
    bench.network.set_link(kA, kB, LinkState::jam, bench.schedule);
    for (unsigned char i = 0; i < 4; ++i) bench.send(i);
    REQUIRE(bench.arrivals().empty());
    bench.network.set_link(kA, kB, LinkState::open, bench.schedule);
    auto arrived = bench.arrivals();
    seen.insert(arrived);
    std::sort(arrived.begin(), arrived.end());
    REQUIRE(arrived == sequence(4));
  }
  CHECK(seen.contains(sequence(4)));  // in order, for one half of the seeds
  CHECK(seen.size() > 3);             // shuffled, for the other
}

TEST_CASE("A jammed link that is cut loses the datagrams that it held") {
  NetworkBench bench;
  bench.network.set_link(kA, kB, LinkState::jam, bench.schedule);
  bench.send(1);
  REQUIRE(bench.arrivals().empty());
  bench.network.set_link(kA, kB, LinkState::drop, bench.schedule);
  bench.network.set_link(kA, kB, LinkState::open, bench.schedule);
  CHECK(bench.arrivals().empty());
}

TEST_CASE("Duplication does not change which datagrams are lost") {
  const auto arrivals_with = [](u32 duplicate_ppm) {
    NetworkOptions options;
    options.loss_ppm = 200'000;
    options.duplicate_ppm = duplicate_ppm;
    NetworkBench bench{options};
    for (unsigned char i = 0; i < 100; ++i) bench.send(i);
    const auto all = bench.arrivals();
    return std::set<unsigned>(all.begin(), all.end());
  };
  CHECK(arrivals_with(0) == arrivals_with(200'000));
}

TEST_CASE("A copy of a network and its schedule behaves like the original") {
  NetworkOptions options;
  options.loss_ppm = options.duplicate_ppm = options.reorder_ppm = 200'000;
  NetworkBench bench{options};
  for (unsigned char i = 0; i < 20; ++i) bench.send(i);
  NetworkBench copy = bench;
  for (unsigned char i = 20; i < 40; ++i) {
    bench.send(i);
    copy.send(i);
  }
  CHECK(bench.arrivals() == copy.arrivals());
}

}  // namespace snowflk::sim

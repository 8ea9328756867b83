// /ready of a real learner whose link to the leader is slow.
#include <poll.h>

#include <array>

#include "real/os/clock.hpp"
#include "tests/cluster/growing_cluster.hpp"

namespace snowflk::real::test {
namespace {

Endpoint loopback_at(u16 port) { return Endpoint::find({"127.0.0.1", port}).value().front(); }

/// Forwards one connection at a time, at 50 KB/s while it `is_slow`.
class ThrottledRelay {
 public:
  ThrottledRelay(u16 port, u16 target)
      : listener_(loopback_at(port).listen().value()),
        target_(loopback_at(target)),
        thread_([this](const std::stop_token& stop) {
          while (!stop.stop_requested()) forward_connection(stop);
        }) {}

  std::atomic<bool> is_slow{false};

 private:
  void forward_connection(const std::stop_token& stop) const {
    if (!wait_for(listener_.get(), POLLIN, monotonic_now() + milliseconds(20))) return;
    int error = 0;
    const auto from = accept_one(listener_.get(), error);
    const auto to = target_.dial();
    while (from && to && !stop.stop_requested() && forward(*from, *to) && forward(*to, *from)) {
      ::usleep(10'000);
    }
  }
  [[nodiscard]] bool forward(const Fd& from, const Fd& to) const {
    std::array<std::byte, 65536> buffer{};
    const ssize_t got = ::read(from.get(), buffer.data(), is_slow ? 500 : buffer.size());
    if (got <= 0) return got < 0 && errno == EAGAIN;
    return send_all(to.get(), Bytes{buffer}.first(static_cast<std::size_t>(got)),
                    monotonic_now() + kEnough)
        .has_value();
  }

  Fd listener_;
  Endpoint target_;
  std::jthread thread_;
};

TEST_CASE("a learner is ready only while it keeps up with the leader") {
  GrowingCluster cluster{{"--peer-timeout", "60s"}};
  const bool restarts = GENERATE(false, true);
  ThrottledRelay relay{cluster.node(3).peer_port, cluster.node(1).peer_port};
  // Nobody listens at the learner's advertised address, so the relay carries the only link.
  const GrowingCluster::Words flags{"--join",
                                    cluster.at(1),
                                    "--node-id",
                                    "2",
                                    "--peers",
                                    "1=" + cluster.peer_at(3) + ",2=" + cluster.peer_at(4),
                                    "--listen-metrics",
                                    cluster.at(5),
                                    "--request-timeout",
                                    restarts ? "60s" : "2s",
                                    "--election-timeout-min",
                                    "30s",
                                    "--election-timeout-max",
                                    "40s",
                                    "--park-timeout",
                                    "1s"};
  const testing::Scratch scratch;
  const auto readiness = [&] {
    return testing::run_program(scratch, "curl", "-s --noproxy '*' " + cluster.at(5) + "/ready")
        .out;
  };
  cluster.start(2, flags);
  REQUIRE(tells(cluster.node(2), "raft_state:waiting"));
  REQUIRE(cluster.ends_with_line(1, "member add 2 --learner", "voters: 1; learners: 2"));
  REQUIRE(wait_until(kEnough, [&] { return readiness() == "ok\n"; }));

  if (restarts) cluster.kill(2);
  relay.is_slow = true;
  for (int key = 0; key < 20; ++key) {
    REQUIRE(answers(cluster.node(1), {"SET", std::to_string(key), std::string(30'000, 'v')}, "OK"));
  }
  if (restarts) cluster.start(2, flags);
  REQUIRE(wait_until(kEnough, [&] { return readiness().contains("has not caught up"); }));
  ::usleep(500'000);
  CHECK(readiness().contains("has not caught up"));

  relay.is_slow = false;
  REQUIRE(wait_until(kEnough, [&] { return readiness() == "ok\n"; }));
  CHECK(ask(cluster.node(2), {"GETRANGE", "19", "0", "0"}) == "v");
}

}  // namespace
}  // namespace snowflk::real::test

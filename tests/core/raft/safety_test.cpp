// Figure 3 under any schedule: random walks of whole clusters of Raft values.
#include <algorithm>

#include "core/base/prng.hpp"
#include "tests/catch.hpp"
#include "tests/support/property.hpp"
#include "tests/support/raft_walk.hpp"

namespace snowflk::testing {
namespace {

std::string outcome(RaftWalk& walk) { return walk.broken().value_or("holds"); }

template <class E>
std::size_t count(const RaftCluster& cluster) {
  return static_cast<std::size_t>(std::ranges::count_if(
      cluster.events, [](const raft::Event& e) { return std::holds_alternative<E>(e); }));
}

/// Small messages and windows, so that walks often reach their limits.
raft::Options small_windows() {
  return {.self = {},
          .voters = {},
          .entries_per_message_max = 3,
          .bytes_per_message_max = 1500,
          .inflight_messages_max = 2,
          .inflight_bytes_max = 3000};
}

TEST_CASE("Figure 3 holds over any schedule, and a healed cluster converges") {
  check_property(
      "Figure 3 holds over any schedule",
      [] {
        const auto servers = *rc::gen::inRange<u32>(1, 6);
        const auto choices =
            *rc::gen::resize(600, rc::gen::container<std::vector<u32>>(rc::gen::arbitrary<u32>()));
        RaftWalk walk{servers, small_windows()};
        for (const u32 choice : choices) walk.step(mix64(choice));
        walk.heal();
        RC_ASSERT(outcome(walk) == "holds");
      },
      1000);
}

TEST_CASE("long walks meet elections, truncations and commits, and Figure 3 holds") {
  std::size_t leaders = 0;
  std::size_t truncations = 0;
  std::size_t committed = 0;
  const u64 walks = iteration_count(100, 1000, 1000);
  for (u64 seed = 1; seed <= walks; ++seed) {
    CAPTURE(seed);
    Prng random{seed, 0, 0};
    RaftWalk walk{static_cast<u32>(2 + random.below(4)), small_windows()};
    for (int i = 0; i < 3000; ++i) walk.step(random.next());
    walk.heal();
    REQUIRE(outcome(walk) == "holds");
    leaders += count<raft::BecameLeader>(walk.cluster());
    truncations += count<raft::LogTruncated>(walk.cluster());
    committed += walk.figure3().committed();
  }
  CAPTURE(leaders, truncations, committed);
  // A walk in which nothing happens proves nothing.
  CHECK(leaders > walks / 2);
  CHECK(truncations > walks / 10);
  CHECK(committed > walks * 2);
}

TEST_CASE("Figure 3 holds while members change and leaders transfer leadership") {
  std::size_t joint = 0;
  std::size_t transfers = 0;
  std::size_t truncations = 0;
  const u64 walks = iteration_count(100, 500, 2000);
  for (u64 seed = 1; seed <= walks; ++seed) {
    CAPTURE(seed);
    Prng random{seed, 0, 0};
    raft::Options options = small_windows();
    options.joint_changes = seed % 2 == 0;
    const auto newcomers = static_cast<u32>(1 + random.below(4));
    RaftWalk walk{static_cast<u32>(1 + random.below(4)) + newcomers, options, newcomers};
    for (int i = 0; i < 2000; ++i) {
      walk.step(random.next());
      if (random.below(20) == 0) walk.admin_step(random.next());
    }
    walk.heal();
    REQUIRE(outcome(walk) == "holds");
    for (const raft::Event& event : walk.cluster().events) {
      const auto* used = std::get_if<raft::ConfigurationUsed>(&event);
      joint += used != nullptr && used->outgoing > 0 ? 1U : 0U;
    }
    transfers += count<raft::TransferBegun>(walk.cluster());
    truncations += count<raft::LogTruncated>(walk.cluster());
  }
  CAPTURE(joint, transfers, truncations);
  CHECK(joint > walks);
  CHECK(transfers > walks / 2);
  CHECK(truncations > walks / 10);
}

}  // namespace
}  // namespace snowflk::testing

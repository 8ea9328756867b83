// Targeted faults are triggered by rare events, and hardly ever by common ones.
#include "sim/engine/plan/fault_targeter.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

struct AimedHits {
  u64 after_rare = 0;  // faults within eight steps of the rare event
  u64 others = 0;
};

/// A node applies an entry each millisecond. Every three seconds it also receives a snapshot.
AimedHits hits_with(u32 loaded) {
  constexpr i64 kSteps = 3'000;
  FaultTargeter aim{1};
  for (u32 fault = 0; fault < loaded; ++fault) aim.arm_fault();
  AimedHits hits;
  for (i64 step = 1; step <= 100 * kSteps; ++step) {
    node::Effects effects;
    effects.events.emplace_back(node::NodeEvent{node::Applied{}});
    if (step % kSteps == 0) effects.events.emplace_back(node::NodeEvent{node::SnapshotReceived{}});
    const VirtualTime now{milliseconds(step).value};
    if (!aim.observe(NodeId{2}, node::Phase::running, nullptr, effects, now)) continue;
    (step % kSteps < 8 ? hits.after_rare : hits.others) += 1;
  }
  return hits;
}

TEST_CASE("about one in four of the rare events gets a fault, and no common one does") {
  const AimedHits hits = hits_with(1'000);
  CHECK(hits.after_rare > 12);
  CHECK(hits.after_rare < 40);
  CHECK(hits.others == 0);
}

TEST_CASE("targeted faults do not exceed the number generated") {
  CHECK(hits_with(3).after_rare == 3);
}

}  // namespace
}  // namespace snowflk::sim

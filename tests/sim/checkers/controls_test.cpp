// Negative controls. Random worlds never have a disk that ignores fsync, but the checkers must
// detect any data loss that such a disk causes.
#include <string>

#include "sim/scenario/run/expectations.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr u64 kSeeds = 200;

/// All disks start ignoring fsync. Then five writes are acknowledged, and the power fails.
Scenario with_lies(const std::string& unsynced) {
  std::string writes;
  for (char key = 'a'; key < 'f'; ++key) {
    writes += R"({"propose": ["SET", ")" + std::string{key} + R"(", 1]}, {"until": "answered"},)";
  }
  auto scenario =
      parse(R"({"format": 3, "story": "s", "script": [{"until": "leader", "as": "first"},
    {"run": "200ms"}, {"ignore_syncs": "all"},)" +
            writes + R"({"power_cut": "all", "unsynced": ")" + unsynced + R"("},
    {"restart": "all"}, {"run": "2s"}]})");
  if (!scenario) FAIL(describe("s", scenario.error()));
  return *std::move(scenario);
}

/// Whether, at the end, a leader that has applied everything lacks one of the five writes.
class Loss final : public Watcher {
 public:
  void event(const World& world, const StepRecord&) override {
    lost = false;
    const NodeId leader = world.leader();
    if (leader.nobody() || !world.healed()) return;
    for (char key = 'a'; key < 'f'; ++key) {
      const auto value = stored_value(world, leader, std::string{key});
      if (value && !*value) lost = true;
    }
  }
  void narrate(const World&, std::string_view) override {}
  bool lost = false;
};

TEST_CASE("whenever a lying disk has lost an acknowledged write, a check reports it") {
  u64 flagged = 0;
  for (const std::string unsynced : {"lost", "random"}) {
    const Scenario scenario = with_lies(unsynced);
    for (u64 seed = 1; seed <= kSeeds; ++seed) {
      Loss loss;
      const RunResult result = run(scenario, seed, &loss);
      INFO(unsynced << " seed " << seed);
      if (result.violation) {
        flagged += 1;
        CHECK(result.violation->kind != ViolationKind::mistake);
      } else {
        CHECK(!loss.lost);
      }
      if (unsynced == "lost") CHECK(result.violation);
    }
  }
  CHECK(flagged >= kSeeds);
}

TEST_CASE("the same run with honest disks loses nothing and passes") {
  Scenario scenario = with_lies("lost");
  std::erase_if(scenario.script, [](const Step& step) { return step.verb == Verb::lie; });
  for (u64 seed = 1; seed <= kSeeds; ++seed) {
    Loss loss;
    const RunResult result = run(scenario, seed, &loss);
    INFO("seed " << seed);
    CHECK(!result.violation);
    CHECK(!loss.lost);
  }
}

}  // namespace
}  // namespace snowflk::sim::scenario

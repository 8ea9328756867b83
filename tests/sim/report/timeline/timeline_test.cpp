// Time travel: restores the world at any event of a run, including the effects of script steps.
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/world/state.hpp"
#include "sim/report/timeline/timeline.hpp"
#include "sim/report/timeline/world_summary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/catch.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::timeline {
namespace {

/// Records a digest of each world state, and forwards all callbacks.
class TimelineObserver final : public scenario::Watcher {
 public:
  explicit TimelineObserver(Timeline& timeline) : timeline_(&timeline) {}
  void event(const World& world, const StepRecord& record) override {
    if (record.event.value % snowflk::testing::iteration_count(397, 97, 97) == 1) {
      seen_.emplace_back(record.event.value, state::digest_of(world));
    }
    timeline_->event(world, record);
  }
  void narrate(const World&, std::string_view) override {}
  void on_world_modified(const World& world) override { timeline_->on_world_modified(world); }
  [[nodiscard]] const std::vector<std::pair<u64, Digest>>& seen() const { return seen_; }

 private:
  Timeline* timeline_;
  std::vector<std::pair<u64, Digest>> seen_;
};

void goes_back_and_forth(const std::string& text, u64 seed) {
  const auto scenario = scenario::parse(text);
  REQUIRE(scenario);
  Timeline timeline;
  TimelineObserver witness{timeline};
  scenario::run(*scenario, seed, &witness);
  REQUIRE(witness.seen().size() > snowflk::testing::iteration_count(2, 10, 10));
  Prng prng{seed, 0, 1};
  for (unsigned visit = 0; visit < snowflk::testing::iteration_count(10, 60, 60); ++visit) {
    const auto& [event, state] = witness.seen()[prng.below(witness.seen().size())];
    const auto moment = timeline.at(event);
    REQUIRE(moment);
    CHECK(moment->world.counters().events == event);
    CHECK(state::digest_of(moment->world) == state);
    CHECK(moment->line.starts_with("{\"i\":" + std::to_string(event) + ","));
  }
}

TEST_CASE("any event of a random world can be restored") {
  goes_back_and_forth(R"({"format": 3, "story": "A random world.", "swarm": true})", 3);
  goes_back_and_forth(R"({"format": 3, "story": "A random world.", "swarm": true})", 8);
}

TEST_CASE("what a script does manually is restored too") {
  goes_back_and_forth(R"({"format": 3,
    "story": "The leader is cut off, a node crashes and starts again, a disk is full for a while.",
    "nodes": 3,
    "workload": {"clients": 2, "operations": 50},
    "script": [
      {"until": "leader", "as": "old"}, {"propose": ["SET", "a", 1]},
      {"isolate": "old"}, {"run": "400ms"}, {"until": "leader", "as": "new"},
      {"crash": "new"}, {"run": "200ms"}, {"restart": "new"},
      {"heal": "all"}, {"fill": "old"}, {"run": "300ms"}, {"free": "old"}, {"run": "500ms"}]})",
                      5);
}

TEST_CASE("a time selects the last event that is not later") {
  const auto scenario =
      scenario::parse(R"({"format": 3, "story": "A random world.", "swarm": true})");
  REQUIRE(scenario);
  Timeline timeline;
  scenario::run(*scenario, 3, &timeline);
  CHECK(timeline.event_at(kEndOfTime) == timeline.events());
  const u64 half = timeline.events() / 2;
  const VirtualTime then = timeline.at(half)->world.now();
  CHECK(timeline.event_at(then) >= half);
  CHECK(timeline.event_at(then - nanoseconds(1)) < half);
}

TEST_CASE("the number of copies of a world is limited, however long the run is") {
  WorldOptions options;
  options.seed = 1;
  options.nodes = 3;
  World world{options};
  Timeline timeline;
  for (int event = 0; event < 400'000; ++event) {
    const auto record = world.step();
    REQUIRE(record);
    timeline.event(world, *record);
  }
  CHECK(timeline.copies() <= Timeline::kPeriodicCheckpointsMax + 1);
  CHECK(timeline.copies() >= Timeline::kPeriodicCheckpointsMax / 2);
  CHECK(timeline.at(399'999)->world.counters().events == 399'999);
}

TEST_CASE("a world summary shows the leader, in-flight messages and waiting clients") {
  const auto scenario = scenario::parse(R"({
    "format": 3, "story": "A leader, cut off.", "nodes": 3,
    "script": [{"until": "leader", "as": "old"}, {"isolate": "old"},
               {"propose": ["SET", "k", "v"], "to": "old"}, {"run": "100ms"}]})");
  REQUIRE(scenario);
  Timeline timeline;
  scenario::run(*scenario, 1, &timeline);
  bool cut = false;
  bool waits = false;
  for (u64 event = 1; event <= timeline.events(); event += 5) {
    const auto moment = timeline.at(event);
    REQUIRE(moment);
    const WorldSummary scene = summarize_world(moment->world);
    CHECK(scene.event == event);
    CHECK(scene.nodes.size() == 3);
    const std::string text = print(scene);
    cut = cut || text.find("links that are cut") != std::string::npos;
    waits = waits || text.find("SET k v") != std::string::npos;
  }
  CHECK(cut);
  CHECK(waits);
}

}  // namespace
}  // namespace snowflk::sim::timeline

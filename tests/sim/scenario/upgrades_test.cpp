// Protocol versions in scenarios: syntax, story output, and recording and shrinking of upgrades.
#include <algorithm>

#include "sim/scenario/coverage/ledger.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/fault_report.hpp"
#include "sim/search/record.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/shrink.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/timeline/world_summary.hpp"
#include "tests/sim/story/teller.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The number of upgrades.
u64 upgrades_in(FaultCounts faults) { return faults[fault_counter_index(FaultClass::upgrade)]; }

Scenario scenario_of(const std::string& members) {
  auto scenario = parse(R"({"story": "s", )" + members + "}");
  if (!scenario) FAIL(describe("s", scenario.error()));
  return *std::move(scenario);
}

std::string error_of(const std::string& members) {
  const auto scenario = parse(R"({"story": "s", )" + members + "}");
  REQUIRE_FALSE(scenario);
  return describe("x", scenario.error());
}

TEST_CASE("versions and upgrades stay the same when they are written and read again") {
  const Scenario scenario = scenario_of(R"("versions": {"1": 1, "3": -2}, "recorded": true,
    "script": [{"upgrade": [1, 2], "version": -1}, {"upgrade": 3, "version": 1, "under_way": "log"},
               {"deliver": "unknown", "link": "1->2"}])");
  CHECK(scenario.versions == std::vector<i64>{1, 0, -2});
  const WorldOptions options = options_of(scenario, fault_free_options(scenario));
  CHECK(options.versions == scenario.versions);
  REQUIRE(scenario.script.size() == 3);
  CHECK(scenario.script[0].verb == Verb::upgrade);
  CHECK(scenario.script[0].args<CrashArgs>().version == -1);
  CHECK(scenario.script[0].nodes.size() == 2);
  CHECK(scenario.script[1].args<CrashArgs>().in_flight_lane == "log");
  const std::string text = write(scenario, options, "{}");
  const auto again = parse(text);
  REQUIRE(again);
  CHECK(again->versions == scenario.versions);
  CHECK(write(*again, options, "{}") == text);
  CHECK(text.find(R"({"upgrade": 3, "version": 1, "under_way": "log"})") != std::string::npos);
}

TEST_CASE("an invalid version is refused with a reason") {
  CHECK(error_of(R"("script": [{"upgrade": 1}])") ==
        "x:1: $.script[0].upgrade: \"upgrade\" needs \"version\" (how many releases "
        "the nodes are ahead of node.release; negative: behind)");
  CHECK(error_of(R"("script": [{"upgrade": 1, "version": 3}])") ==
        "x:1: $.script[0].version: expected an integer from -2 to 2, found 3");
  CHECK(error_of(R"("script": [{"upgrad": 1, "version": 1}])") ==
        "x:1: $.script[0].upgrad: a step has no such key; the nearest is \"upgrade\"");
  CHECK(error_of(R"("script": [{"crash": 1, "version": 1}])") ==
        "x:1: $.script[0].version: \"version\" cannot be combined with \"crash\"");
  CHECK(error_of(R"("versions": {"4": 1})").starts_with("x:1: $.versions.4: "));
  CHECK(error_of(R"("version": {"1": 1})") ==
        "x:1: $.version: a scenario has no such key; the nearest is \"versions\"");
  CHECK(error_of(R"("faults": {"upgrade_ahead_max": 3})")
            .starts_with("x:1: $.faults.upgrade_ahead_max: "));
}

TEST_CASE("the story reports upgrades, and that versions refuse each other's messages") {
  const std::string text = story::told(
      R"({"story": "s", "script": [{"until": "leader", "as": "a"}, {"upgrade": 1, "version": 1},
          {"restart": 1}, {"run": "1s"}, {"upgrade": 1, "version": 0}, {"restart": 1}]})",
      1);
  CHECK(story::has(text, "is killed; it will start 1 version ahead of this build"));
  CHECK(story::has(text, "is killed; it will start with this build's version"));
  CHECK(story::has(text, "refuses a message from n1: its message type is unknown"));
  const std::string apart = story::told(
      R"({"story": "s", "heal": false, "versions": {"1": -2}, "script": [{"run": "1s"}]})", 1);
  CHECK(story::has(apart, "the two nodes' protocol versions are incompatible"));
}

TEST_CASE("a world summary shows a node's version only if it is not that of this build") {
  WorldOptions options;
  options.versions = {0, 1};
  World world{options};
  while (world.step(VirtualTime{1'000'000})) {
  }
  const std::string text = print(timeline::summarize_world(world));
  CHECK(story::count_of(text, "version +1 (releases ahead of node.release)") == 1);
  CHECK(story::count_of(text, "version ") == 1);
}

TEST_CASE("upgrades are counted as faults, and fault coverage lists them") {
  const Scenario scenario = scenario_of(R"("nodes": 5, "duration": "10s",
                                          "faults": {"upgrade_every": "3s"},
                                          "workload": {"operations": 300})");
  FaultCoverageCollector ledger;
  const RunResult result = run(scenario, 1, &ledger);
  CHECK_FALSE(result.violation);
  CHECK(upgrades_in(result.faults) > 3);
  CHECK(format_fault_counts(result.faults).find("upgrade=") != std::string::npos);
  CHECK(format_generated_options(run_options(scenario, 1)).find("upgrade=3.0s") !=
        std::string::npos);
  CHECK(fault_coverage_json(ledger.counts(), 1).find(R"("upgrade":{)") != std::string::npos);
}

// ---- What is recorded ------------------------------------------------------------------------

/// Counts the frames between versions, and keeps the versions and commits at the end of a run.
class Watching final : public Watcher {
 public:
  explicit Watching(search::Recorder* recorder) : recorder_(recorder) {}
  void event(const World& world, const StepRecord& record) override {
    if (recorder_ != nullptr) recorder_->event(world, record);
    const auto* frame = std::get_if<FrameDelivered>(&record.what);
    if (frame == nullptr) return;
    if (frame->ahead > 0) newer += 1;
    if (frame->ahead < 0) older += 1;
    if (frame->is_incompatible) is_incompatible += 1;
    if (frame->damaged) damaged += 1;
  }
  void narrate(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->narrate(world, text);
  }
  void ended(const World& world) override {
    for (const NodeId id : world.nodes()) {
      versions.push_back(world.host(id).version);
      commits.push_back(full_node(world, id).raft() == nullptr
                            ? 0
                            : full_node(world, id).raft()->commit_index().value);
    }
  }
  u64 newer = 0;
  u64 older = 0;
  u64 is_incompatible = 0;
  u64 damaged = 0;
  std::vector<i64> versions;
  std::vector<u64> commits;

 private:
  search::Recorder* recorder_;
};

TEST_CASE("a recorded run of mixed versions delivers the same frames again") {
  for (const std::string faults : {R"("upgrade_every": "2s")", R"("upgrade_every": "1s",
       "upgrade_ahead_max": 2, "process_crash_every": "5s")"}) {
    const Scenario scenario = scenario_of(R"("duration": "5s", "heal": false,
      "versions": {"2": 1}, "network": {"flip": "1%"},
      "workload": {"clients": 3, "operations": 200}, "faults": {"down_mean": "50ms", )" +
                                          faults + "}");
    for (u64 seed = 1; seed <= 4; ++seed) {
      INFO(faults << " seed " << seed);
      search::Recorder recorder;
      Watching first{&recorder};
      Watching again{nullptr};
      const WorldOptions options = run_options(scenario, seed);
      static_cast<void>(run_with_options(scenario, options, &first));
      const search::RecordedRun recording =
          search::with_wakes_if_due(recorder.recording(scenario, options, false));
      const RunResult result = run_with_options(recording.scenario, recording.options, &again);
      CHECK_FALSE(result.violation);
      CHECK(first.newer > 0);
      CHECK(first.is_incompatible > 0);
      CHECK(first.damaged > 0);
      CHECK(again.versions == first.versions);
      CHECK(again.commits == first.commits);
      CHECK(again.newer == first.newer);
      CHECK(again.older == first.older);
      CHECK(again.is_incompatible == first.is_incompatible);
      // The recorder omits damaged frames of newer kinds. They are rejected like all damaged ones.
      CHECK(again.damaged <= first.damaged);
      CHECK(again.damaged + 5 > first.damaged);
      const auto upgrades =
          std::ranges::count(recording.scenario.script, Verb::upgrade, &Step::verb);
      CHECK(upgrades_in(result.faults) == static_cast<u64>(upgrades));
      CHECK(upgrades > 0);
    }
  }
}

TEST_CASE("the shrinker removes upgrades that a failure does not need") {
  // Disks that ignore fsync cause a violation in any version.
  const Scenario scenario = scenario_of(R"("duration": "3s", "disk": {"lying_sync": "100%"},
    "versions": {"1": 1},
    "faults": {"power_cut_every": "900ms", "down_mean": "100ms", "upgrade_every": "2s"},
    "workload": {"clients": 2, "operations": 40, "keys": 3})");
  const WorldOptions options = run_options(scenario, 1);
  const search::Failure failure = search::run_candidate(scenario, 1).failure;
  REQUIRE_FALSE(failure.none());
  search::SearchContext effort;
  const auto recorded = search::record_failure(scenario, options, failure, effort);
  if (!recorded) FAIL(recorded.error());
  const search::ShrinkResult shrunk = search::shrink(*recorded, failure, {}, effort);
  CHECK(shrunk.recording.scenario.versions.empty());
  for (const Step& step : shrunk.recording.scenario.script) CHECK(step.verb != Verb::upgrade);
  CHECK(search::run_candidate(shrunk.recording).failure.is_same_failure(failure));
}

TEST_CASE("if the shrinker removes a node, the others keep their versions") {
  search::RecordedRun recording;
  recording.scenario = scenario_of(R"("versions": {"1": 1, "2": -1, "3": 2})");
  recording.options = options_of(recording.scenario, fault_free_options(recording.scenario));
  const auto smaller = search::smaller_clusters(recording);
  REQUIRE(smaller.size() >= 3);
  CHECK(smaller[0].options.versions == std::vector<i64>{1, -1});
  CHECK(smaller[1].options.versions == std::vector<i64>{1, 2});
  CHECK(smaller[2].options.versions == std::vector<i64>{-1, 2});
}

}  // namespace
}  // namespace snowflk::sim::scenario

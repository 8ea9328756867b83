// Protocol versions in scenarios: syntax, story output, and recording and shrinking of upgrades.
#include <algorithm>

#include "sim/report/timeline/world_summary.hpp"
#include "sim/scenario/coverage/ledger.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/fault_report.hpp"
#include "sim/search/record.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/shrink.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/sim/report/story/teller.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The number of upgrades.
u64 upgrades_in(FaultCounts faults) { return faults[fault_counter_index(FaultClass::upgrade)]; }

Scenario scenario_of(const std::string& members) {
  auto scenario = parse(R"({"format": 3, "story": "s", )" + members + "}");
  if (!scenario) FAIL(describe("s", scenario.error()));
  return *std::move(scenario);
}

std::string error_of(const std::string& members) {
  const auto scenario = parse(R"({"format": 3, "story": "s", )" + members + "}");
  REQUIRE_FALSE(scenario);
  return describe("x", scenario.error());
}

TEST_CASE("versions and upgrades stay the same when they are written and read again") {
  const Scenario scenario = scenario_of(R"("versions": {"1": 7, "3": 6}, "recorded": true,
    "script": [{"upgrade": [1, 2], "version": 6}, {"upgrade": 3, "version": 7, "in_flight": "log"},
               {"deliver": "unknown", "link": "1->2"}])");
  CHECK(scenario.versions == std::vector<u16>{7, 7, 6});
  const WorldOptions options = options_of(scenario, fault_free_options(scenario));
  CHECK(options.versions == scenario.versions);
  REQUIRE(scenario.script.size() == 3);
  CHECK(scenario.script[0].verb == Verb::upgrade);
  CHECK(scenario.script[0].args<CrashArgs>().version == 6);
  CHECK(scenario.script[0].nodes.size() == 2);
  CHECK(scenario.script[1].args<CrashArgs>().in_flight_lane == "log");
  const std::string text = write(scenario, options, "{}");
  const auto again = parse(text);
  REQUIRE(again);
  CHECK(again->versions == scenario.versions);
  CHECK(write(*again, options, "{}") == text);
  CHECK(text.find(R"({"upgrade": 3, "version": 7, "in_flight": "log"})") != std::string::npos);
}

TEST_CASE("an invalid version is refused with a reason") {
  CHECK(error_of(R"("script": [{"upgrade": 1}])") ==
        "x:1: $.script[0].upgrade: \"upgrade\" needs \"version\" (the highest protocol "
        "version that the nodes will offer)");
  CHECK(error_of(R"("script": [{"upgrade": 1, "version": 5}])") ==
        "x:1: $.script[0].version: expected an integer from 6 to 7, found 5");
  CHECK(error_of(R"("script": [{"upgrad": 1, "version": 7}])") ==
        "x:1: $.script[0].upgrad: a step has no such key; the nearest is \"upgrade\"");
  CHECK(error_of(R"("script": [{"crash": 1, "version": 7}])") ==
        "x:1: $.script[0].version: \"version\" cannot be combined with \"crash\"");
  CHECK(error_of(R"("versions": {"4": 6})").starts_with("x:1: $.versions.4: "));
  CHECK(error_of(R"("version": {"1": 6})") ==
        "x:1: $.version: a scenario has no such key; the nearest is \"versions\"");
  CHECK(error_of(R"("versions": {"1": 8})").starts_with("x:1: $.versions.1: "));
}

TEST_CASE("the story reports upgrades, and that a node refuses the messages of later versions") {
  const std::string text = story::told(
      R"({"format": 3, "story": "s", "versions": {"1": 6, "2": 6}, "script": [{"until": "leader"},
          {"upgrade": 1, "version": 7}, {"restart": 1}, {"run": "1s"},
          {"upgrade": 1, "version": 6}, {"restart": 1}]})",
      1);
  CHECK(story::has(text, "is killed; it will start with protocol version 7"));
  CHECK(story::has(text, "is killed; it will start with protocol version 6"));
  const std::string forged = story::told(
      R"({"format": 3, "story": "s", "duration": "20s", "network": {"forged": "10%"}})", 1);
  CHECK(story::has(forged, ": its message type is unknown"));
  CHECK(story::has(forged, "the two nodes' protocol versions are incompatible"));
}

TEST_CASE("a world summary shows a node's version only if it is not that of this build") {
  WorldOptions options;
  options.versions = {7, 6};
  World world{options};
  while (world.step(VirtualTime{1'000'000})) {
  }
  const std::string text = print(timeline::summarize_world(world));
  CHECK(story::count_of(text, "protocol version 6 (the previous release)") == 1);
  CHECK(story::count_of(text, "version ") == 1);
}

TEST_CASE("upgrades are counted as faults, and fault coverage lists them") {
  const Scenario scenario = scenario_of(R"("nodes": 5, "duration": "10s",
                                          "versions": {"1": 6, "2": 6, "3": 6, "4": 6, "5": 6},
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
  u64 damaged = 0;
  std::vector<u16> versions;
  std::vector<u64> commits;

 private:
  search::Recorder* recorder_;
};

TEST_CASE("a recorded run of mixed versions delivers the same frames again") {
  for (const std::string faults : {R"("upgrade_every": "2s")", R"("upgrade_every": "1s",
       "process_crash_every": "5s")"}) {
    const Scenario scenario = scenario_of(R"("duration": "5s", "heal": false,
      "versions": {"1": 6, "3": 6}, "network": {"flip": "1%"},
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
      CHECK(first.damaged > 0);
      CHECK(again.versions == first.versions);
      CHECK(again.commits == first.commits);
      CHECK(again.newer == first.newer);
      CHECK(again.older == first.older);
      CHECK(again.damaged == first.damaged);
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
    "versions": {"1": 6, "2": 6},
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
  recording.scenario = scenario_of(R"("versions": {"1": 7, "2": 6, "3": 7})");
  recording.options = options_of(recording.scenario, fault_free_options(recording.scenario));
  const auto smaller = search::smaller_clusters(recording);
  REQUIRE(smaller.size() >= 3);
  CHECK(smaller[0].options.versions == std::vector<u16>{7, 6});
  CHECK(smaller[1].options.versions == std::vector<u16>{7, 7});
  CHECK(smaller[2].options.versions == std::vector<u16>{6, 7});
}

}  // namespace
}  // namespace snowflk::sim::scenario

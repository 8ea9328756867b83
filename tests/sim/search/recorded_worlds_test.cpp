// The recording of a random world gives each node the same inputs again, also from its file.
#include <map>
#include <vector>

#include "sim/search/recording/recorder.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/scenario_export.hpp"
#include "tests/catch.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::search {
namespace {

/// What each node received, and when: from its peers, its clock and its disk.
class Inputs final : public scenario::Watcher {
 public:
  explicit Inputs(Recorder* recorder) : recorder_(recorder) {}
  void event(const World& world, const StepRecord& record) override {
    if (recorder_ != nullptr) recorder_->event(world, record);
    const bool counts = std::holds_alternative<NodeBooted>(record.what) ||
                        std::holds_alternative<FrameDelivered>(record.what) ||
                        std::holds_alternative<DeadlineReached>(record.what) ||
                        std::holds_alternative<DiskOpFinished>(record.what) ||
                        std::holds_alternative<ReadFinished>(record.what);
    if (!counts) return;
    Digest digest;
    digest.add(static_cast<u64>(record.at.value));
    digest.add(record.what.index());
    digest.add(record.bytes);
    of_nodes[record.node].push_back(digest);
  }
  void narrate(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->narrate(world, text);
  }

  std::map<NodeId, std::vector<Digest>> of_nodes;

 private:
  Recorder* recorder_;
};

bool is_told_whole(const scenario::Scenario& scenario, u64 seed, ReadScheduling reads) {
  Recorder recorder{reads};
  Inputs first{&recorder};
  Inputs again{nullptr};
  const WorldOptions options = scenario::run_options(scenario, seed);
  static_cast<void>(scenario::run_with_options(scenario, options, &first));
  const RecordedRun recording = with_wakes_if_due(recorder.recording(scenario, options, false));
  static_cast<void>(scenario::run_with_options(recording.scenario, recording.options, &again));
  return first.of_nodes == again.of_nodes;
}

TEST_CASE("the recording of a random world runs from its file as it does in memory") {
  const auto scenario = scenario::parse(R"({"format": 3, "story": "Any.", "swarm": true})");
  REQUIRE(scenario);
  const u64 worlds = snowflk::testing::iteration_count(2, 30, 200);
  u64 whole = 0;
  for (u64 seed = 1; seed <= worlds; ++seed) {
    CAPTURE(seed);
    Recorder recorder{ReadScheduling::manual_scheduling};
    Inputs first{&recorder};
    const WorldOptions options = scenario::run_options(*scenario, seed);
    static_cast<void>(scenario::run_with_options(*scenario, options, &first));
    const RecordedRun recording = recorder.recording(*scenario, options, false);
    Inputs again{nullptr};
    const auto in_memory =
        scenario::run_with_options(recording.scenario, recording.options, &again);
    // Firing a timer early advances the node's clock, which would break lease safety.
    const RecordedRun due = options.node.leases ? with_wakes_if_due(recording) : recording;
    CHECK_FALSE(scenario::run_with_options(due.scenario, due.options, nullptr).violation);
    if (first.of_nodes == again.of_nodes) whole += 1;
    SearchContext effort;
    const auto read = scenario::parse(
        shrunk_scenario_text(to_scenario_file_steps(recording, effort), {}, "a test"));
    if (!read) FAIL(scenario::describe("written", read.error()));
    CHECK(scenario::run(*read, seed, nullptr).digest == in_memory.digest);
  }
  CHECK(whole * 2 >= worlds);
}

// The disconnect of a client with no pending requests is not recorded, which occasionally shifts a
// timer deadline.
TEST_CASE("with the times of its reads, most runs are repeated input by input") {
  const auto scenario =
      scenario::parse(R"({"format": 3, "story": "Any.", "swarm": true, "duration": "4s"})");
  REQUIRE(scenario);
  u64 told = 0;
  u64 told_without = 0;
  const u64 runs = snowflk::testing::iteration_count(10, 20, 20);
  for (u64 seed = 1; seed <= runs; ++seed) {
    if (is_told_whole(*scenario, seed, ReadScheduling::manual_scheduling)) told += 1;
    if (is_told_whole(*scenario, seed, ReadScheduling::automatic)) told_without += 1;
  }
  CHECK(told >= runs * 16 / 20);
  CHECK(told_without < told / 2);
}

}  // namespace
}  // namespace snowflk::sim::search

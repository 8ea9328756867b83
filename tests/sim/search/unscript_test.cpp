// Shrinking hands parts of a schedule back to the simulator, and leaves the rest scripted.
#include <algorithm>

#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::search {
namespace {

RecordedRun schedule_with(const std::string& keys) {
  const auto read =
      scenario::parse(R"({"format": 3, "story": "Steps.", "recorded": true, )" + keys + "}");
  if (!read) FAIL(scenario::describe(keys, read.error()));
  return {.scenario = *read, .options = scenario::run_options(*read, 1)};
}

std::string finding_of(const RecordedRun& recording) {
  return run_candidate(recording).failure.sentence;
}

TEST_CASE("unscripting startup and timers leaves each disk unchanged") {
  const RecordedRun exact = schedule_with(R"("heal": false,
    "manual": ["timers", "messages", "disks"], "script": [
      {"release_disk": 1}, {"release_disk": 2}, {"campaign": 1}, {"exchange": [1, 2, 3]},
      {"propose": ["SET", "a", "1"]}, {"exchange": [1, 2, 3]}],
    "expect": {"applied": {"1": 2, "3": 0}})");
  REQUIRE(finding_of(exact).empty());
  CHECK(finding_of(with_unscripted_prefix(exact, "messages", 4)).empty());
  CHECK(finding_of(with_automatic_timers_from(exact, 4)).empty());
}

TEST_CASE("an unscripted disk stays automatic after a later by_hand step") {
  const RecordedRun exact = schedule_with(R"("heal": false, "nodes": 1, "manual": ["timers"],
    "script": [{"campaign": 1}, {"manual": ["disks"]}, {"propose": ["SET", "a", "1"]},
      {"finish": 1, "all": true}], "expect": {"value": {"a": "1"}})");
  REQUIRE(finding_of(exact).empty());
  CHECK(finding_of(with_automatic_disk(exact, 1, false)).empty());
  CHECK(finding_of(with_disk_released_from(exact, 1, 1)).empty());
}

TEST_CASE("unscripting the tail keeps commands and faults, and steps are removed by kind") {
  const RecordedRun exact = schedule_with(R"("heal": false, "manual": ["timers", "messages"],
    "script": [{"campaign": 1}, {"exchange": [1, 2]}, {"crash": 3},
      {"propose": ["GET", "a"]}, {"propose": ["GET", "b"]}, {"propose": ["GET", "c"]},
      {"propose": ["SET", "a", "1"]}, {"exchange": [1, 2]}],
    "expect": {"value": {"a": "1"}, "role": {"1": "leader", "3": "down"}})");
  const RecordedRun loose = with_unscripted_suffix(exact, 2);
  CHECK(finding_of(loose).empty());
  CHECK(std::ranges::count(loose.scenario.script, scenario::Verb::exchange,
                           &scenario::Step::verb) == 1);
  CHECK(frequent_step_kinds(exact) == std::vector<std::string>{"propose", "GET"});
  CHECK(without_steps_of_kind(exact, "GET").scenario.script.size() == 5);
  CHECK(without_steps_of_kind(exact, "propose").scenario.script.size() == 4);
}

TEST_CASE("a compaction replaces the writes that fill segments, also with reads manually") {
  std::string writes;
  for (int at = 0; at < 100; ++at) writes += R"(, {"propose": ["SET", "a", "1"]})";
  const RecordedRun exact = schedule_with(R"("heal": false, "nodes": 1, "manual": ["reads"],
    "node": {"segment_bytes": 65536, "batch_bytes_max": 16384},
    "expect": {"events_max": {"snapshot_taken": 0}}, "script": [{"run": "1s"})" +
                                          writes + "]");
  const Failure failure = run_candidate(exact).failure;
  REQUIRE(failure.property == "expectation");
  SearchContext effort;
  const ShrinkOptions options;
  ShrinkState best{exact, failure, options, effort};
  insert_compaction(best);
  CHECK(finding_of(without_steps(exact, 2, 101)).empty());
  CHECK(run_candidate(without_steps(*best, 2, 101)).failure.is_same_failure(failure));
}

TEST_CASE("a message that the run dropped need not arrive when faults heal") {
  const auto read = scenario::parse(R"({"format": 3, "story": "Nobody hears n1.", "heal": false,
    "node": {"bootstraps": false}, "script": [
    {"after": "10ms", "isolate": 1}, {"campaign": 1, "pre_vote": false}, {"run": "20ms"}]})");
  REQUIRE(read.has_value());
  const WorldOptions options = scenario::run_options(*read, 1);
  Recorder recorder;
  static_cast<void>(scenario::run_with_options(*read, options, &recorder));
  const RecordedRun end = schedule_with(R"("script": [{"manual": ["timers"]}],
    "expect": {"term": {"1": 1, "2": 0}})");
  const auto finding_after = [&](const std::vector<scenario::Step>& steps) {
    RecordedRun told = recorder.recording(*read, options, false);
    told.scenario.script.insert(told.scenario.script.end(), steps.begin(), steps.end());
    told.scenario.script.push_back(end.scenario.script.front());
    told.scenario.expect = end.scenario.expect;
    return finding_of(told);
  };
  CHECK(!finding_after({}).empty());
  CHECK(finding_after(recorder.drop_undelivered_steps()).empty());
}

}  // namespace
}  // namespace snowflk::sim::search

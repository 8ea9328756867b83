// Every bundled scenario is deterministic. Unmet expectations are reported.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::scenario {
namespace {

std::vector<std::string> scenario_files() {
  std::vector<std::string> files;
  const std::filesystem::path top = SNOWFLK_SOURCE_DIR "/scenarios";
  for (const auto& entry : std::filesystem::recursive_directory_iterator{top}) {
    if (entry.path().extension() == ".json") files.push_back(entry.path().string());
  }
  std::ranges::sort(files);
  return files;
}

Scenario load(const std::string& file) {
  const std::ifstream in{file, std::ios::binary};
  std::ostringstream text;
  text << in.rdbuf();
  auto scenario = parse(text.str());
  if (!scenario) FAIL(describe(file, scenario.error()));
  return *std::move(scenario);
}

// Each scenario is an entry of ctest too, which runs it with many seeds.
TEST_CASE("every scenario can be read, and has a story") {
  const auto files = scenario_files();
  REQUIRE(files.size() >= 15);
  for (const std::string& file : files) {
    INFO(file);
    CHECK(!load(file).story.empty());
  }
}

TEST_CASE("a seed gives the same digest every time, and another seed gives another one") {
  const auto files = scenario_files();
  for (std::size_t at = 0; at < files.size(); at += snowflk::testing::iteration_count(16, 1, 1)) {
    INFO(files[at]);
    const Scenario scenario = load(files[at]);
    const RunResult first = run(scenario, 7, nullptr);
    const RunResult second = run(scenario, 7, nullptr);
    CHECK(first.digest == second.digest);
    CHECK(first.events == second.events);
    CHECK(run(scenario, 8, nullptr).digest != first.digest);
  }
}

/// Runs `steps` in a cluster of three whose n1 leads. Returns the violation, or empty if none.
std::string failure_message_of(const std::string& steps) {
  const auto scenario = parse(R"({"format": 3, "story": "s", "manual": ["timers"], "script": [
    {"until": {"role": {"1": "follower", "2": "follower", "3": "follower"}}}, {"until": "idle"},
    {"campaign": 1}, {"until": "leader", "as": "first"}, {"until": "idle"},)" +
                              steps + "]}");
  if (!scenario) FAIL(describe("steps", scenario.error()));
  const RunResult result = run(*scenario, 1, nullptr);
  return result.violation ? result.violation->sentence : std::string{};
}

bool ends(const std::string& sentence, std::string_view with) {
  INFO(sentence);
  CHECK(sentence.ends_with(with));
  return sentence.ends_with(with);
}

TEST_CASE("an expectation that is not met says what was found") {
  CHECK(ends(failure_message_of(R"({"expect": {"role": {"2": "leader"}}})"),
             "n2 is follower, expected leader"));
  CHECK(ends(failure_message_of(R"({"expect": {"term": {"first": 2}}})"),
             "the term of n1 (first) is 1, expected 2"));
  CHECK(ends(failure_message_of(R"({"expect": {"vote": {"2": 3}}})"),
             "the vote of n2 in term 1 went to n1, expected n3"));
  CHECK(ends(failure_message_of(R"({"expect": {"log": {"2": [1, 2]}}})"),
             "the log of n2 has the terms [1], expected [1 2]"));
  CHECK(ends(failure_message_of(R"({"expect": {"last_index": {"2": 9}}})"),
             "the last index of n2 is 1, expected 9"));
  CHECK(ends(failure_message_of(R"({"expect": {"commit": {"1": 9}}})"),
             "the commit index of n1 (first) is 1, expected 9"));
  CHECK(ends(failure_message_of(R"({"expect": {"commit_min": {"1": 9}}})"),
             "the commit index of n1 (first) is 1, expected 9 or more"));
  CHECK(ends(failure_message_of(R"({"expect": {"applied": {"1": 9}}})"),
             "the applied index of n1 (first) is 1, expected 9"));
  CHECK(ends(failure_message_of(R"({"expect": {"value_at": {"2": {"x": "1"}}}})"),
             "n2 has nil for key x, expected \"1\""));
  CHECK(ends(failure_message_of(R"({"expect": {"value": {"x": 1}}})"),
             "n1 (first) has nil for key x, expected \"1\""));
  CHECK(ends(failure_message_of(R"({"expect": {"leader": 2}})"), "n1 (first) leads, expected n2"));
  CHECK(ends(failure_message_of(R"({"expect": {"leader": 0}})"),
             "n1 (first) leads, expected nobody"));
  CHECK(ends(failure_message_of(R"({"expect": {"logs_equal": false}})"),
             "the logs of all nodes are equal, expected a difference"));
  CHECK(ends(failure_message_of(R"({"expect": {"term_max": 0}})"),
             "n3 is in term 1, expected 0 at most"));
  CHECK(ends(failure_message_of(R"({"expect": {"leaders_per_term_max": 0}})"),
             "term 1 had 1 leaders, expected 0 at most"));
  CHECK(ends(failure_message_of(R"({"expect": {"elections_max": 0}})"),
             "nodes started an election 1 times, expected 0 at most"));
  CHECK(ends(failure_message_of(R"({"expect": {"events_min": {"rot_found": 1}}})"),
             "rot_found 0 times, expected 1 at least"));
  CHECK(ends(failure_message_of(R"({"expect": {"events_max": {"became_leader": 0}}})"),
             "became_leader 1 times, expected 0 at most"));
}

TEST_CASE("a reply is expected as redis-cli prints it, and an outcome by its name") {
  const std::string ask = R"({"propose": ["SET", "x", 1], "as": "w"}, {"until": "answered"},
    {"propose": ["GET", "y"], "as": "r"}, {"until": "answered"},)";
  CHECK(failure_message_of(ask + R"({"expect": {"reply": {"w": "OK", "r": null},
                                         "outcome": {"w": "ok"}}})")
            .empty());
  CHECK(ends(failure_message_of(ask + R"({"expect": {"reply": {"w": "KO"}}})"),
             "\"w\" was answered \"OK\", expected \"KO\""));
  CHECK(ends(failure_message_of(ask + R"({"expect": {"outcome": {"w": "unknown"}}})"),
             "the outcome of \"w\" is ok, expected unknown"));
}

TEST_CASE("a held message is delivered, doubled or dropped by type and link") {
  const std::string hold = R"({"hold": "append_entries", "link": "1->2"},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": {"reply": {"w": "OK"}}},)";
  CHECK(failure_message_of(hold + R"({"expect": {"last_index": {"2": 1, "3": 2}}},
    {"deliver": "append_entries", "link": "1->2"}, {"until": "idle"},
    {"expect": {"last_index": {"2": 2}}})")
            .empty());
  CHECK(failure_message_of(hold + R"({"drop": "append_entries", "link": "1->2", "all": true},
    {"until": "idle"}, {"expect": {"last_index": {"2": 1}}})")
            .empty());
  CHECK(failure_message_of(hold +
                           R"({"duplicate": "append_entries", "link": "1->2"}, {"until": "idle"},
    {"deliver": "append_entries", "link": "1->2", "newest": true}, {"until": "idle"},
    {"expect": {"last_index": {"2": 2}}})")
            .empty());
  CHECK(ends(failure_message_of(hold + R"({"deliver": "request_vote", "link": "1->2"})"),
             "no held message matches this step: deliver request_vote on 1 -> 2"));
}

TEST_CASE("a held disk operation is finished manually, and a failed one stops the node") {
  CHECK(failure_message_of(R"({"hold_disk": 2}, {"propose": ["SET", "x", 1], "to": 1},
    {"until": {"last_index": {"2": 2}}}, {"finish": 2, "operation": "write"}, {"run": "1ms"},
    {"finish": 2, "operation": "sync"}, {"until": "idle"}, {"release_disk": 2})")
            .empty());
  CHECK(ends(failure_message_of(R"({"hold_disk": 2}, {"finish": 2})"),
             "no disk operation of n2 is pending"));
  CHECK(ends(failure_message_of(R"({"flip_bit": 2, "entry": 50})"),
             "n2 has no durable entry 50 with a payload"));
  CHECK(
      failure_message_of(R"({"fail": 2, "operation": "sync"}, {"propose": ["SET", "x", 1], "to": 1},
    {"until": {"role": {"2": "down"}}})")
          .empty());
}

TEST_CASE("a node crashes at the effect that a script names") {
  CHECK(failure_message_of(R"({"crash": 2, "at": "before append_entries_reply"},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": {"role": {"2": "down"}}},
    {"until": {"reply": {"w": "OK"}}}, {"restart": 2}, {"until": {"role": {"2": "follower"}}})")
            .empty());
}

}  // namespace
}  // namespace snowflk::sim::scenario

// The effect and timing of each script command.
#include <algorithm>

#include "sim/checkers/outcomes.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

RunResult run_of(const std::string& members, Watcher* watcher = nullptr) {
  return run(scenario_of(members), 1, watcher);
}

/// A script that elects n1 of three nodes with manual timers, and then runs `steps`.
std::string with_leader(const std::string& steps) {
  return R"("manual": ["timers"], "script": [
    {"until": {"role": {"1": "follower", "2": "follower", "3": "follower"}}}, {"until": "idle"},
    {"campaign": 1}, {"until": "leader", "as": "first"}, {"until": "idle"},)" +
         steps + "]";
}

bool passes(const std::string& members) {
  const RunResult result = run_of(members);
  if (result.violation) UNSCOPED_INFO(result.violation->sentence);
  return !result.violation;
}

/// Whether the run fails with a scenario error whose message ends in `with`.
bool is_scenario_error(const std::string& members, std::string_view with) {
  const RunResult result = run_of(members);
  if (!result.violation) return false;
  UNSCOPED_INFO(result.violation->sentence);
  return result.violation->kind == ViolationKind::mistake &&
         result.violation->sentence.starts_with("$.script[") &&
         result.violation->sentence.ends_with(with);
}

class Counter final : public Watcher {
 public:
  void event(const World&, const StepRecord& record) override {
    const auto* crash = std::get_if<NodeCrashed>(&record.what);
    if (crash == nullptr) return;
    causes.push_back(record.cause);
    (crash->kind == CrashKind::process ? processes : machines) += 1;
  }
  void narrate(const World&, std::string_view text) override { said.emplace_back(text); }
  int processes = 0;
  int machines = 0;
  std::vector<EventId> causes;
  std::vector<std::string> said;
};

TEST_CASE("an impossible step is an error, not a violation by the core") {
  CHECK(is_scenario_error(with_leader(R"({"deliver": "request_vote"})"),
                          "no held message matches this step: deliver request_vote"));
  CHECK(is_scenario_error(with_leader(R"({"hold_disk": 2}, {"finish": 2})"),
                          "no disk operation of n2 is pending"));
  CHECK(is_scenario_error(with_leader(R"({"flip_bit": 2, "entry": 9})"),
                          "n2 has no durable entry 9 with a payload"));
  CHECK(is_scenario_error(with_leader(R"({"crash": 2}, {"campaign": 2})"),
                          "n2 is down: it has no election timeout"));
  CHECK(is_scenario_error(with_leader(R"({"restart": 2})"), "n2 is up"));
  CHECK(is_scenario_error(with_leader(R"({"crash": 2}, {"pause": 2})"), "n2 is down"));
  CHECK(is_scenario_error(with_leader(R"({"pause": [2, 2]})"), "n2 is paused already"));
  CHECK(is_scenario_error(with_leader(R"({"resume": 2})"), "n2 is not paused"));
  CHECK(passes(R"("script": [{"pause": 2}, {"pause": "all"}, {"resume": "all"},
                             {"crash": 1}, {"restart": "all"}])"));
}

TEST_CASE("a node that is told to stop goes down, and can be restarted") {
  CHECK(passes(with_leader(R"({"manual": []},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": "answered"},
    {"stop": 1}, {"until": {"role": {"1": "down"}}}, {"run": "3s"},
    {"expect": {"role": {"1": "down"}, "reply": {"w": "OK"}, "events_min": {"stepped_down": 1}}},
    {"restart": 1}, {"until": {"value_at": {"1": {"x": 1}}}})")));
  CHECK(is_scenario_error(with_leader(R"({"crash": 2}, {"stop": 2})"), "n2 is down"));
  CHECK(passes(R"("script": [{"run": "1s"}, {"crash": 1}, {"stop": "all"}, {"run": "1s"},
    {"expect": {"role": {"1": "down", "2": "down", "3": "down"}}}])"));
  // It starts again after the script, like every node that is down.
  CHECK(passes(R"("script": [{"until": "leader", "as": "old"}, {"stop": "old"}])"));
  CHECK(passes(R"("script": [{"until": "leader"}, {"stop": "all"}])"));
}

TEST_CASE("a script can start an election without a pre-vote") {
  CHECK(passes(with_leader(R"({"isolate": 1}, {"run": "1s"}, {"campaign": 2, "pre_vote": false},
    {"expect": {"role": {"2": "candidate"}, "term": {"2": 2},
                "events_max": {"pre_vote_started": 1}}},
    {"until": {"role": {"2": "leader"}}})")));
  CHECK(is_scenario_error(with_leader(R"({"campaign": 1, "pre_vote": false})"),
                          "n1 (first) is already the leader"));
}

TEST_CASE("a crash or a failure that a script expects and that never comes is an error") {
  CHECK(is_scenario_error(
      R"("script": [{"crash": 2, "at": "before forward"}])",
      "this deferred fault was never triggered: will be killed before its next forward: n2"));
  CHECK(is_scenario_error(
      R"("script": [{"run": "1s"}, {"fail": 1, "operation": "unlink"}])",
      "this deferred fault was never triggered: the next unlink of n1 will fail"));
}

TEST_CASE("all nodes are started before the first step") {
  CHECK(
      passes(R"("script": [{"crash": "all"}, {"expect": {"role": {"1": "down", "2": "down"}}}])"));
  CHECK(passes(R"("script": [{"pause": "all"}, {"expect": {"role": {"1": "paused"}}}])"));
  CHECK(is_scenario_error(R"("script": [{"campaign": 1}])",
                          "n1 is booting: it has no election timeout"));
}

TEST_CASE("consecutive steps can finish one disk operation each") {
  CHECK(
      passes(R"("manual": ["disks"], "script": [{"run": "10ms"}, {"finish": 1}, {"finish": 1}])"));
}

TEST_CASE("a disk operation that has begun before the hold does not wait") {
  CHECK(is_scenario_error(with_leader(R"({"propose": ["SET", "x", 1], "to": 1},
    {"until": {"last_index": {"1": 2}}}, {"hold_disk": 1}, {"finish": 1})"),
                          "no disk operation of n1 (first) is pending"));
}

TEST_CASE("a power cut takes what a dead process has left in the page cache") {
  CHECK(passes(with_leader(R"({"hold_disk": 2},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": {"last_index": {"2": 2}}},
    {"until": "idle"}, {"finish": 2, "operation": "write"}, {"until": "idle"},
    {"crash": 2}, {"power_cut": 2, "unsynced": "lost"}, {"release_disk": 2}, {"restart": 2},
    {"until": {"role": {"2": "follower"}}}, {"expect": {"log": {"2": [1]}}}, {"manual": []})")));
}

TEST_CASE("messages that are no longer delivered manually arrive by themselves") {
  CHECK(passes(R"("manual": ["timers", "messages"], "script": [
    {"until": {"role": {"1": "follower", "2": "follower", "3": "follower"}}}, {"campaign": 1},
    {"hold": "append_entries", "link": "1->3"}, {"manual": ["timers"]},
    {"until": {"role": {"1": "leader"}, "commit": {"1": 1}}, "within": "1s"},
    {"expect": {"last_index": {"3": 0}}}, {"release": "any"}, {"manual": []}])"));
}

TEST_CASE("a leader that campaigns sends heartbeats, whatever else is due") {
  CHECK(passes(with_leader(R"({"propose": ["SET", "x", 1], "to": 1, "as": "w"},
    {"until": {"commit": {"1": 2, "2": 2, "3": 2}}}, {"until": "idle"},
    {"manual": ["timers", "messages"]},
    {"campaign": 1}, {"deliver": "append_entries", "link": "1->2"}, {"drop": "any", "all": true},
    {"campaign": 1}, {"deliver": "append_entries", "link": "1->2"}, {"drop": "any", "all": true},
    {"campaign": 1}, {"deliver": "append_entries", "link": "1->2"}, {"manual": []})")));
}

TEST_CASE("a cluster whose clients think for a minute is healthy") {
  CHECK(passes(R"("duration": "3m",
                  "workload": {"clients": 2, "operations": 20, "think_mean": "60s"})"));
}

TEST_CASE("a client can read data from the initial log") {
  CHECK(passes(R"("start": {"1": {"log": [1]}, "2": {"log": [1]}, "3": {"log": [1]}}, "script": [
    {"until": "leader"}, {"propose": ["SET", "x", 1], "as": "w"}, {"until": "answered"}])"));
}

TEST_CASE("a message that a step delivers arrives before the next step") {
  CHECK(passes(R"("manual": ["timers"], "script": [
    {"until": {"role": {"1": "follower", "2": "follower", "3": "follower"}}}, {"until": "idle"},
    {"hold": "request_vote_reply"}, {"campaign": 1}, {"until": "idle"},
    {"expect": {"role": {"1": "candidate"}}},
    {"deliver": "request_vote_reply"}, {"expect": {"role": {"1": "leader"}}}])"));
}

TEST_CASE("a cluster is idle while everything waits for the script") {
  CHECK(passes(with_leader(R"({"hold_disk": 2}, {"propose": ["SET", "x", 1], "to": 1, "as": "w"},
    {"until": "idle"}, {"expect": {"last_index": {"2": 2}, "reply": {"w": "OK"}}})")));
  CHECK(passes(with_leader(R"({"hold": "append_entries"},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": "idle"},
    {"expect": {"outcome": {"w": "pending"}}})")));
}

TEST_CASE("a crash by the script is an event with a cause, at whichever effect it comes") {
  for (const std::string at : {"before write", "after write", "before sync", "after sync",
                               "before append_entries_reply", "after append_entries_reply"}) {
    INFO(at);
    Counter counter;
    const RunResult result = run_of(with_leader(R"({"crash": 2, "at": ")" + at + R"("},
      {"propose": ["SET", "x", 1], "to": 1}, {"until": {"role": {"2": "down"}}})"),
                                    &counter);
    CHECK(!result.violation);
    CHECK(counter.processes == 1);
    REQUIRE(counter.causes.size() == 1);
    CHECK(counter.causes[0].value != 0);
  }
  Counter counter;
  CHECK(
      !run_of(with_leader(R"({"power_cut": "all"}, {"expect": {"role": {"1": "down"}}})"), &counter)
           .violation);
  CHECK(counter.machines == 3);
}

TEST_CASE("a run does not end while a proposal has no answer") {
  struct LastView final : Watcher {
    void event(const World& world, const StepRecord&) override {
      outcome = world.history().operations().empty() ? Outcome::pending
                                                     : world.history().operations()[0].outcome;
    }
    void narrate(const World&, std::string_view) override {}
    Outcome outcome = Outcome::pending;
  } last;
  const RunResult result =
      run_of(R"("script": [{"run": "20ms"}, {"propose": ["SET", "x", 1], "to": 1}])", &last);
  CHECK(!result.violation);
  CHECK(last.outcome != Outcome::pending);
}

TEST_CASE("a vote that is requested twice is counted once") {
  CHECK(passes(R"("manual": ["timers"], "script": [
    {"until": {"role": {"1": "follower", "2": "follower", "3": "follower"}}}, {"until": "idle"},
    {"cut": ["1<->3"]}, {"hold": "request_vote", "link": "1->2"}, {"campaign": 1},
    {"until": {"role": {"1": "candidate"}}}, {"until": "idle"},
    {"duplicate": "request_vote"}, {"until": "idle"}, {"deliver": "request_vote"},
    {"until": "idle"},
    {"expect": {"vote": {"2": 1}, "events_min": {"vote_granted": 1},
                "events_max": {"vote_granted": 1}}}])"));
}

TEST_CASE("manual network and disk faults report what they cannot do") {
  CHECK(is_scenario_error(with_leader(R"({"ring": "all"})"),
                          "a ring must list all nodes, and needs at least four"));
  CHECK(is_scenario_error(R"("nodes": 4, "script": [{"ring": [1, 2, 3, 3]}])",
                          "n3 is in the ring twice"));
  CHECK(is_scenario_error(R"("nodes": 2, "script": [{"bridge": 1}])",
                          "a bridge needs three nodes or more"));
  CHECK(is_scenario_error(with_leader(R"({"bad_sector": 2, "entry": 9})"),
                          "n2 has no durable entry 9 with a payload"));
  CHECK(is_scenario_error(with_leader(R"({"misdirected_read": 2, "entry": 1, "other": 9})"),
                          "n2 has no durable entry 1 or 9 with a payload"));
  CHECK(is_scenario_error(with_leader(R"({"stale_read": 2, "entry": 1})"),
                          "n2 has no durable entry 1 with a payload"));
  CHECK(is_scenario_error(with_leader(R"({"lose_file": 2, "file": "seg-00000000000000ff.log"})"),
                          "n2 has no file seg-00000000000000ff.log"));
}

TEST_CASE("a wiped node does not start, and the others continue without it") {
  CHECK(passes(with_leader(R"(
    {"manual": []}, {"wipe": 3}, {"restart": 3}, {"run": "500ms"},
    {"expect": {"role": {"3": "down"}}},
    {"propose": ["SET", "x", 1], "to": 1, "as": "w"}, {"until": "answered"},
    {"expect": {"reply": {"w": "OK"}}})")));
}

TEST_CASE("a node refuses a page that reads wrong, and recovers when the page is repaired") {
  for (const std::string blemish :
       {R"({"stale_read": 3, "entry": 2})", R"({"misdirected_read": 3, "entry": 2, "other": 4})",
        R"({"misdirected_write": 3, "entry": 2, "other": 3})"}) {
    INFO(blemish);
    CHECK(passes(with_leader(R"(
      {"manual": []}, {"propose": ["SET", "x", 1], "to": 1}, {"until": "answered"},
      {"propose": ["SET", "x", 2], "to": 1}, {"until": "answered"},
      {"propose": ["SET", "x", 3], "to": 1}, {"until": {"commit_min": {"3": 4}}},)" +
                             blemish + R"(,
      {"crash": 3}, {"restart": 3}, {"run": "500ms"},
      {"expect": {"role": {"3": "refusing"}, "events_min": {"rot_found": 1}}},
      {"clear_disk_faults": 3}, {"run": "5s"}, {"expect": {"role": {"3": "follower"}}})")));
  }
}

TEST_CASE("a node with a bad sector cannot start until the sector can be read again") {
  CHECK(passes(with_leader(R"(
    {"manual": []}, {"propose": ["SET", "x", 1], "to": 1}, {"until": {"commit_min": {"3": 2}}},
    {"crash": 3}, {"bad_sector": 3, "entry": 2}, {"restart": 3}, {"run": "2s"},
    {"expect": {"events_max": {"rot_found": 0, "started": 3}}},
    {"clear_disk_faults": 3}, {"run": "5s"}, {"expect": {"role": {"3": "follower"}}})")));
}

TEST_CASE("a node starts even if one of the two copies of its metadata is lost") {
  CHECK(passes(with_leader(R"(
    {"lose_file": 3, "file": "meta.0"}, {"restart": 3}, {"run": "500ms"},
    {"expect": {"role": {"3": "follower"}}})")));
}

TEST_CASE("a jammed link can release its messages in any order that a script may choose") {
  const auto lets_go = [](const std::string& order) {
    return passes(with_leader(R"(
      {"propose": ["SET", "x", 1]}, {"until": "answered"}, {"until": "idle"}, {"jam": "1->3"},
      {"propose": ["SET", "x", 2]}, {"until": "answered"},
      {"propose": ["SET", "x", 3]}, {"until": "answered"},
      {"expect": {"last_index": {"3": 2}}}, {"heal": "1->3")" +
                              order +
                              R"(}, {"until": "idle"}, {"expect": {"last_index": {"2": 4}}})"));
  };
  CHECK(lets_go(R"(, "order": "kept")"));
  CHECK(lets_go(R"(, "order": "reversed")"));
  CHECK(lets_go(""));
}

TEST_CASE("a cluster serves while its clocks drift and jump") {
  CHECK(passes(with_leader(R"(
    {"manual": []}, {"drift": 1, "ppm": 50000}, {"drift": 2, "ppm": -50000},
    {"jump": 3, "ms": -10000}, {"run": "1s"}, {"propose": ["SET", "x", 1], "to": 1, "as": "w"},
    {"until": "answered"}, {"expect": {"reply": {"w": "OK"}}})")));
}

TEST_CASE("the reply to a leadership transfer counts as a check of the operator model") {
  const RunResult result = run_of(R"("script": [
    {"until": "leader"}, {"run": "1s"}, {"transfer": 1}, {"run": "2s"}])");
  CHECK(outcomes_of(result.property_checks, WorldOptions{}, "")[Property{"operator_model"}.index] ==
        "held");
}

TEST_CASE("a scenario with a verdict passes only if it ends in that violation") {
  const std::string lies = R"("script": [{"until": "leader", "as": "a"}, {"ignore_syncs": "all"},
    {"propose": ["SET", "x", 1], "as": "w"}, {"until": "answered"},
    {"power_cut": "all", "unsynced": "lost"}, {"restart": "all"}, {"run": "1s"}])";
  const RunResult lost = run_of(lies);
  REQUIRE(lost.violation);
  CHECK(lost.violation->details.contains("outside the fault model"));
  CHECK(passes(lies + R"(, "verdict": "safety")"));
  CHECK(!passes(lies + R"(, "verdict": "liveness")"));
  CHECK(!passes(lies + R"(, "verdict": "safety", "property": "log_matching")"));
  const RunResult wrong = run_of(R"("script": [{"run": "1s"}], "verdict": "liveness")");
  REQUIRE(wrong.violation);
  CHECK(wrong.violation->sentence == "expected a violation of liveness, but the run passed");
}

}  // namespace
}  // namespace snowflk::sim::scenario

// Optional steps, running to quiescence after each step, advancing a single node's clock, and
// per-node expectations.
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

std::string fault_of(const std::string& members) {
  const RunResult result = run(scenario_of(members), 1, nullptr);
  return result.violation ? result.violation->sentence : std::string{};
}

/// n1 leads n2 and n3.
std::string rested_leader(const std::string& steps) {
  return R"("manual": ["timers"], "quiesce_after_steps": true, "script": [
    {"campaign": 1}, {"until": "leader", "as": "first"},)" +
         steps + "]";
}

std::string refused_step(const std::string& step) {
  const auto scenario = parse(R"({"format": 3, "story": "s", "script": [)" + step + "]}");
  REQUIRE(!scenario);
  return describe("x.json", scenario.error());
}

TEST_CASE("an optional step that finds nothing to act on is skipped") {
  CHECK(fault_of(rested_leader(R"({"deliver": "pre_vote"})")).ends_with("deliver pre_vote"));
  CHECK(fault_of(rested_leader(R"({"deliver": "pre_vote", "optional": true}, {"resume": 1,
    "optional": true}, {"finish": 2, "optional": true}, {"manual": []})"))
            .empty());
  // An optional deferred fault need not fire. A later non-optional one still must.
  const std::string never = R"({"fail": 1, "operation": "unlink", "optional": true}, )";
  CHECK(fault_of(rested_leader(never + R"({"manual": []})")).empty());
  CHECK(fault_of(rested_leader(never + R"({"fail": 2, "operation": "unlink"}, {"manual": []})"))
            .find("this deferred fault was never triggered") != std::string::npos);
  CHECK(refused_step(R"({"run": "1s", "optional": true})") ==
        "x.json:1: $.script[0].optional: \"optional\" cannot be combined with \"run\"");
}

TEST_CASE("with rest_after_steps, all that follows from a step happens before the next one") {
  const std::string steps = R"("manual": ["timers"], "heal": false, "script": [{"campaign": 1},
    {"expect": {"role": {"1": "leader"}, "commit": {"1": 1}}}])";
  CHECK(!fault_of(steps).empty());
  CHECK(fault_of(R"("quiesce_after_steps": true, )" + steps).empty());
  // Unlike a recorded schedule, it has no steps that are skipped silently.
  CHECK(!fault_of(R"("quiesce_after_steps": true, "script": [{"deliver": "pre_vote"}])").empty());
  const Scenario scenario = scenario_of(R"("quiesce_after_steps": true, "heal": false)");
  const auto again = parse(write(scenario, run_options(scenario, 1), "{}"));
  REQUIRE(again.has_value());
  CHECK(again->quiesce_after_steps);
  CHECK(!again->recorded);
}

TEST_CASE("time can pass on one node alone") {
  // A minute passes on one node, so its election timeout passes, but that of no other.
  CHECK(fault_of(R"("quiesce_after_steps": true, "heal": false, "manual": ["messages"], "script": [
    {"expect": {"elections_max": 0}}, {"advance": 2, "by": "1m"}, {"run": "1ms"},
    {"expect": {"role": {"1": "follower", "2": "pre_candidate", "3": "follower"}}}])")
            .empty());
  CHECK(refused_step(R"({"advance": 2})") ==
        "x.json:1: $.script[0].advance: \"advance\" needs \"by\" (how far the node's clocks "
        "advance)");
}

TEST_CASE("a script can expect a role of several, another role, and bounds of a node") {
  CHECK(fault_of(rested_leader(R"({"expect": {
    "role": {"1": ["candidate", "leader"], "2": "follower"}, "role_not": {"2": ["leader", "down"]},
    "term_min": {"1": 1}, "term_max": {"1": 1}, "commit_max": {"1": 1}, "leaders": 1,
    "follows": {"1": 0, "2": 1, "3": "first"}}}, {"expect": {"term_max": 1}}, {"manual": []})"))
            .empty());
  const auto says = [](const std::string& expected, std::string_view what) {
    const std::string fault =
        fault_of(rested_leader(R"({"expect": {)" + expected + R"(}}, {"manual": []})"));
    INFO(fault);
    CHECK(fault.ends_with(what));
  };
  says(R"("role": {"2": ["candidate", "leader"]})", "n2 is follower, expected candidate or leader");
  says(R"("role_not": {"2": "follower"})", "n2 is follower, expected none of: follower");
  says(R"("role_not": {"2": ["follower", "down"]})",
       "n2 is follower, expected none of: follower, down");
  says(R"("term_min": {"2": 2})", "the term of n2 is 1, expected 2 or more");
  says(R"("term_max": {"2": 0})", "the term of n2 is 1, expected 0 or less");
  says(R"("commit_max": {"1": 0})", "the commit index of n1 (first) is 1, expected 0 or less");
  says(R"("leaders": 2)", "1 node leads: n1 (first), expected 2");
  says(R"("follows": {"2": 3})", "n2 follows n1, expected n3");
}

TEST_CASE("a wrong expectation of a node is refused with its place") {
  CHECK(refused_step(R"({"expect": {"role": {"2": ["leader", "king"]}}})")
            .starts_with("x.json:1: $.script[0].expect.role.2[1]: expected one of "));
  CHECK(refused_step(R"({"expect": {"term_max": {"4": 1}}})") ==
        "x.json:1: $.script[0].expect.term_max.4: there is no node 4: nodes are 1 to 3");
  CHECK(refused_step(R"({"expect": {"term_max": "one"}})")
            .starts_with("x.json:1: $.script[0].expect.term_max: expected an integer from 0 to "));
  CHECK(refused_step(R"({"expect": {"follows": {"1": "boss"}}})")
            .starts_with("x.json:1: $.script[0].expect.follows.1: expected a node"));
}

}  // namespace
}  // namespace snowflk::sim::scenario

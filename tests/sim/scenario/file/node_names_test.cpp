// The words that a scenario may use for nodes, and the suggestions for words that it may not use.
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The parse error or the violation of a scenario with these members; empty if it passes.
std::string naming_error(const std::string& members) {
  const auto parsed = parse(R"({"format": 3, "story": "s", )" + members + "}");
  if (!parsed) return parsed.error().text;
  const RunResult result = run(*parsed, 1, nullptr);
  return result.violation ? result.violation->sentence : "";
}

TEST_CASE("n1 means node 1") {
  const Scenario named = scenario_of(R"("start": {"n2": {"term": 1, "vote": "n3"}},
    "script": [{"crash": "n1"}, {"cut": "n2->n3"}], "expect": {"follows": {"n1": "n2"}})");
  CHECK(named.start[1].voted_for.value == 3);
  CHECK(named.script[0].nodes[0].number == 1);
  CHECK(named.script[1].links[0].to.number == 3);
  CHECK(named.expect[0].other.number == 2);
  CHECK(naming_error(R"("script": [{"crash": "n4"}])").contains("there is no node 4"));
  CHECK(naming_error(R"("start": {"1": {}, "n1": {}})").contains("listed twice"));
}

TEST_CASE("leader means the node that leads at that step") {
  CHECK(naming_error(R"("script": [{"until": "leader", "as": "old"}, {"crash": "leader"},
    {"until": {"role": {"leader": "leader", "old": "down"}}}, {"cut": "leader->*"}])") == "");
  CHECK(naming_error(R"("script": [{"crash": "leader"}])").contains("there is no leader now"));
  CHECK(naming_error(R"("script": [{"crash": "leader", "optional": true}])") == "");
  CHECK(naming_error(R"("script": [{"change": "remove leader"}])")
            .contains("there is no leader now"));
  CHECK(
      naming_error(R"("script": [{"expect": {"term": {"leader": 1}}}])").contains("no leader now"));
  CHECK(naming_error(R"("start": {"leader": {}})").contains("before the run starts"));
}

TEST_CASE("a name that the script defines hides the built-in one") {
  CHECK(naming_error(R"("script": [{"until": "leader", "as": "leader"}, {"crash": "leader"},
    {"until": "leader", "as": "n9"}, {"expect": {"role": {"leader": "down", "n9": "leader"}}}])") ==
        "");
}

TEST_CASE("an unknown key gets a suggestion by its meaning") {
  CHECK(naming_error(R"("script": [{"kill": 1}])").contains("mean \"crash\"? Kills"));
  CHECK(naming_error(R"("script": [{"Kill": 1}])").contains("mean \"crash\""));
  CHECK(naming_error(R"("script": [{"sleep": "1s"}])").contains("mean \"run\""));
  CHECK(naming_error(R"("script": [{"partition": [1]}])").contains("mean \"split\""));
  CHECK(naming_error(R"("steps": [])").contains("mean \"script\""));
  CHECK(!naming_error(R"("kill": 1)").contains("crash"));
}

}  // namespace
}  // namespace snowflk::sim::scenario

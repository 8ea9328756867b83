// Scenarios with Raft-only nodes.
#include <fstream>
#include <sstream>

#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

TEST_CASE("a scenario without storage holds for Raft-only nodes too") {
  const std::string name = GENERATE("replication/figure8", "election/isolated_leader");
  std::ostringstream text;
  text << std::ifstream{SNOWFLK_SOURCE_DIR "/scenarios/" + name + ".json"}.rdbuf();
  const auto scenario = parse(R"({"mode": "protocol",)" + text.str().substr(1));
  if (!scenario) FAIL(describe(name, scenario.error()));
  REQUIRE(run_options(*scenario, 1).system == &raft_only_system());
  const RunResult result = run(*scenario, 1, nullptr);
  if (result.violation) FAIL(result.violation->sentence);
  CHECK(result.steps_done == scenario->script.size());
}

TEST_CASE("a scenario with Raft-only nodes is refused if it needs full nodes") {
  const auto why_not = [](const std::string& members) {
    const auto scenario = parse(R"({"story": "s", "mode": "protocol", )" + members + "}");
    return scenario ? "" : scenario.error().text;
  };
  using Catch::Contains;
  CHECK_THAT(why_not(R"("script": [{"wipe": 1}])"), Contains("\"wipe\" needs full nodes"));
  CHECK_THAT(why_not(R"("script": [{"propose": ["INCR", "k"]}])"), Contains("accepts only GET"));
  CHECK_THAT(why_not(R"("faults": {"disk_full_every": "1s"})"),
             Contains("disk_full_every\" is not supported by"));
  CHECK_THAT(why_not(R"("node": {"compacts": true})"),
             Contains("\"node.compacts\" is not supported by"));
}

TEST_CASE("an election timer from before the healing does not count against the leader") {
  const Scenario scenario = scenario_of(R"("swarm": true, "mode": "protocol", "generator": 11)");
  for (const u64 seed : {6907U, 8390U, 90910U}) CHECK_FALSE(run(scenario, seed, nullptr).violation);
}

TEST_CASE("a world of Raft-only nodes continues from a copy as it does itself") {
  const Scenario scenario = scenario_of(R"("swarm": true, "mode": "protocol")");
  for (u64 seed = 1; seed <= 10; ++seed) {
    const RunResult plain = run(scenario, seed, nullptr, {.digests_final_state = true});
    const RunResult copied =
        run(scenario, seed, nullptr, {.copy_every_events = 37, .digests_final_state = true});
    CHECK(plain.digest == copied.digest);
    CHECK(plain.state == copied.state);
  }
}

}  // namespace
}  // namespace snowflk::sim::scenario

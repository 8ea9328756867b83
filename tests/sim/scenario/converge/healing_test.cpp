// A cluster recovers promptly once faults stop, whatever state they left it in.
#include <string>

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

void check_seeds(const std::string& members, u64 last) {
  const Scenario scenario = scenario_of(members);
  for (u64 seed = 1; seed <= last; ++seed) {
    const RunResult result = run(scenario, seed, nullptr);
    INFO("seed " << seed << ": " << (result.violation ? result.violation->sentence : ""));
    CHECK(!result.violation);
  }
}

TEST_CASE("a stalled disk works again once the faults stop") {
  check_seeds(R"("duration": "1s",
      "workload": {"clients": 4, "operations": 200, "think_mean": "2ms"},
      "faults": {"stall_every": "500ms", "stall_mean": "100s"})",
              10);
}

// The followers have heard no heartbeat for a while, so one of them may still ask for an election.
TEST_CASE("a leader that was cut off may be challenged right after the faults stop") {
  check_seeds(R"("node": {"park_timeout": "20ms", "election_timeout_min": "300ms",
                          "election_timeout_max": "310ms"},
      "workload": {"clients": 8, "operations": 16, "think_mean": "100ms"},
      "script": [{"until": "leader", "as": "old"}, {"run": "4s"}, {"isolate": "old"},
                 {"run": "250ms"}])",
              50);
}

}  // namespace
}  // namespace snowflk::sim::scenario

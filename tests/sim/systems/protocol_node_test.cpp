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
    const auto scenario =
        parse(R"({"format": 3, "story": "s", "mode": "protocol", )" + members + "}");
    return scenario ? "" : scenario.error().text;
  };
  using Catch::Contains;
  CHECK_THAT(why_not(R"("script": [{"wipe": 1}])"), Contains("\"wipe\" needs full nodes"));
  CHECK_THAT(why_not(R"("script": [{"propose": ["INCR", "k"]}])"), Contains("accepts only GET"));
  CHECK_THAT(why_not(R"("faults": {"disk_full_every": "1s"})"),
             Contains("disk_full_every\" is not supported by"));
  CHECK_THAT(why_not(R"("node": {"leases": true})"),
             Contains("\"node.leases\" is not supported by"));
}

/// In these worlds, an election timer from before the healing expires right after it.
constexpr const char* kWorldsWithLateTimers[] = {
    R"("nodes": 5, "seed": 6907, "duration": "11171358.684us", "converge_within": "1m",
       "network": {"loss": "281932/1000000", "reorder": "32379/1000000",
       "tail": "1353/1000000", "flip": "321/1000000", "delay_min": "7252.921us",
       "delay_mean": "6680.022us"}, "disk": {"sync_mean": "1671.277us"},
       "clock": {"drift_ppm_max": 0, "synchronized": false},
       "faults": {"pause_every": "7325514.905us", "pause_mean": "800ms",
       "jam_every": "3306111.6us", "cut_mean": "947919.961us",
       "drift_change_every": "16530.558ms"}, "workload": {"clients": 4, "operations": 24,
       "keys": 2, "value_bytes": 0, "think_mean": "1403492.074us", "timeout": "165417.912us",
       "pinned_clients": "477897/1000000", "readers": 2},
       "node": {"election_timeout_min": "150ms", "election_timeout_max": "200ms",
       "heartbeat_interval": "50ms", "request_timeout": "2s", "check_quorum": false,
       "leader_stickiness": false})",
    R"("nodes": 5, "seed": 8390, "duration": "11114442.928us", "converge_within": "1m",
       "network": {"loss": "77654/1000000", "duplicate": "7854/1000000",
       "reorder": "592910/1000000", "flip": "888/1000000", "delay_min": "207.678us",
       "delay_mean": "1715.977us", "straggler": "17166/1000000",
       "straggler_delay": "93429.974us"}, "disk": {"sync_mean": "987.983us"},
       "clock": {"drift_ppm_max": 5170, "synchronized": false},
       "faults": {"cut_mean": "505770.496us", "swizzle_every": "1029128.84us"},
       "workload": {"clients": 4, "operations": 14, "keys": 1, "value_bytes": 0,
       "think_mean": "1899502.7us", "timeout": "548174.845us", "readers": 1},
       "node": {"election_timeout_min": "150ms", "election_timeout_max": "200ms",
       "heartbeat_interval": "50ms", "request_timeout": "2s", "check_quorum": false,
       "leader_stickiness": false, "entries_per_message_max": 1, "inflight_messages_max": 3})",
    R"("nodes": 3, "seed": 90910, "duration": "6303516.868us", "converge_within": "1m",
       "network": {"loss": "292195/1000000", "reorder": "376016/1000000",
       "flip": "149/1000000", "delay_min": "176.659us", "delay_mean": "655.77us"},
       "disk": {"sync_mean": "4838.098us"}, "clock": {"drift_ppm_max": 588,
       "synchronized": false}, "faults": {"reset_every": "8831796.416us",
       "drift_change_every": "10845670.941us", "crash_loop_every": "3261495.896us",
       "crash_loop_uptime_mean": "47283.894us"}, "workload": {"clients": 4, "operations": 18,
       "keys": 2, "value_bytes": 0, "think_mean": "1575879.216us", "timeout": "141325.853us"},
       "node": {"election_timeout_min": "150ms", "election_timeout_max": "300ms",
       "heartbeat_interval": "50ms", "request_timeout": "2s", "entries_per_message_max": 2})",
};

TEST_CASE("an election timer from before the healing does not count against the leader") {
  for (const std::string world : kWorldsWithLateTimers) {
    const Scenario scenario = scenario_of(R"("mode": "protocol", )" + world);
    CHECK_FALSE(run(scenario, scenario.seed, nullptr).violation);
  }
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

// A scenario simulates the server that this build ships.
#include "real/config/config.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/systems/raft/node_options.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {

TEST_CASE("the current release has the server's defaults, apart from sizes") {
  const node::Options server = real::server_options();
  const node::Options simulated =
      node_options(run_options(scenario_of(R"("nodes": 3)"), 1), NodeId{1});
  CHECK(simulated.version == server.version);
  CHECK(simulated.election_timeout_min == server.election_timeout_min);
  CHECK(simulated.election_timeout_max == server.election_timeout_max);
  CHECK(simulated.heartbeat_interval == server.heartbeat_interval);
  CHECK(simulated.park_timeout == server.park_timeout);
  CHECK(simulated.request_timeout == server.request_timeout);
  CHECK(simulated.scrub_interval == server.scrub_interval);
  CHECK(simulated.leases == server.leases);
  CHECK(simulated.drift_ppm_max == server.drift_ppm_max);
  CHECK(simulated.check_quorum == server.check_quorum);
  CHECK(simulated.leader_stickiness == server.leader_stickiness);
  CHECK(simulated.joint_changes == server.joint_changes);
  CHECK(simulated.compacts == server.compacts);
  CHECK(simulated.compacts_on_request == server.compacts_on_request);
  CHECK(simulated.reserves == server.reserves);
}

}  // namespace snowflk::sim::scenario

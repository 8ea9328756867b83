// A script may skip time on a voter's clock. The lease checker forgives that for one promise only.
#include "sim/scenario/run/run_state.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

TEST_CASE("skipped time counts towards the current lease promise, but not towards later ones") {
  const auto file = *scenario::parse(
      R"({"story": "S.", "format": 3, "node": {"leases": true},
          "script": [{"until": "leader"}]})");
  scenario::RunState run{file, run_options(file, 1), nullptr};
  REQUIRE(execute_script(run));
  REQUIRE(run.run_for(seconds(2)));
  Host& voter = run.controls().host(NodeId{run.world.leader().value % 3 + 1});
  const auto is_covered_at_expiry = [&] {
    const raft::Raft& raft = *voter.replica().raft();
    REQUIRE(raft.is_promised(voter.clock.monotonic(run.world.now())));
    return voter.keeps_promise(raft, raft.promised_until());
  };
  CHECK_FALSE(is_covered_at_expiry());

  voter.skip_time(run.world.now(), milliseconds(10));
  CHECK(is_covered_at_expiry());

  REQUIRE(run.run_for(seconds(2)));
  CHECK_FALSE(is_covered_at_expiry());
}

}  // namespace
}  // namespace snowflk::sim

// All checkers together, on randomly generated worlds.
#include "sim/checkers/checks.hpp"
#include "sim/checkers/clients/log_replay.hpp"
#include "sim/systems/full/check/state/keydir_matches_map.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/checked_run.hpp"

namespace snowflk::sim {
using snowflk::sim::testing::CheckedRun;

TEST_CASE("swarm worlds satisfy all properties") {
  u64 entries = 0;
  for (u64 seed = 1; seed <= 60; ++seed) {
    WorldOptions options = swarm_options(seed);
    options.chaos = std::min(options.chaos, seconds(4));
    CheckedRun run{options};
    const auto& violation = run.run();
    INFO("seed " << seed << ": " << (violation ? violation->property : "") << ": "
                 << (violation ? violation->sentence : ""));
    CHECK_FALSE(violation);
    entries += full_node(run.world, NodeId{1}).applied_index().value;
  }
  CHECK(entries > 500);
}

TEST_CASE("a node whose keys differ from those of the log is detected") {
  WorldOptions options;
  options.workload.operations = 40;
  options.workload.think_mean = milliseconds(2);
  options.node.value_cache_bytes = 0;  // every value is read from its file
  CheckedRun run{options};
  CHECK_FALSE(run.run());
  const Host& host = std::as_const(run.world).host(NodeId{1});
  Model::Map map;
  full_node(host).replica().records().for_each([&](Bytes key, const bitcask::KeyLookup&) {
    map.emplace(as_text(key), "nothing of the kind");
  });
  REQUIRE_FALSE(map.empty());
  CHECK(keydir_matches_map(host, map, Instant{})->property == "keydir_matches_map");
  map.clear();
  CHECK(keydir_matches_map(host, map, Instant{}));
  const CheckedRun unused{options};
  const Host& fresh = unused.world.host(NodeId{1});
  CHECK_FALSE(keydir_matches_map(fresh, map, Instant{}));
  map.emplace("k", "v");
  CHECK(keydir_matches_map(fresh, map, Instant{})->sentence ==
        "node 1: key \"k\" has no value after entry 0, but according to the log it has \"v\" "
        "(seen at 0.000000 s)");
}

}  // namespace snowflk::sim

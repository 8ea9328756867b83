#include "sim/systems/full/journal/node_state.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::journal {
namespace {

/// The bytes that loaded nodes borrow.
using Saved = std::vector<std::vector<std::byte>>;

/// Replaces each node that is up by one that was made from its saved state.
void reload(World& world, Saved& saved) {
  for (const NodeId id : world.nodes()) {
    if (!world.is_up(id) || full_node(world, id).is_recovering()) continue;
    std::vector<std::byte>& bytes = saved.emplace_back();
    save(full_node(world, id), bytes);
    node::Node loaded{full_node(world, id).options()};
    REQUIRE(load(bytes, loaded));
    std::vector<std::byte> again;
    save(loaded, again);
    REQUIRE(again == bytes);
    full_node(world.host(id)) = loaded;
  }
}

TEST_CASE("nodes that were loaded from their saved states continue as before") {
  for (u64 seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    WorldOptions options = swarm_options(seed);
    options.check_expensive_invariants = false;
    World world{options};
    World twin{options};
    Saved saved;
    const VirtualTime end{seconds(2).value};
    u64 events = 0;
    while (world.step(end)) {
      REQUIRE(twin.step(end));
      events += 1;
      if (events % 101 == 0) reload(twin, saved);
      REQUIRE(twin.digest() == world.digest());
    }
  }
}

TEST_CASE("bytes that are not a state of a node are refused") {
  const WorldOptions options;
  World world{options};
  while (world.step(VirtualTime{seconds(1).value})) {
  }
  std::vector<std::byte> saved;
  save(full_node(world, NodeId{1}), saved);
  for (const std::size_t size : {std::size_t{0}, saved.size() / 2, saved.size() - 1}) {
    node::Node loaded{full_node(world, NodeId{1}).options()};
    CHECK_FALSE(load(Bytes{saved}.first(size), loaded));
  }
  saved.push_back({});
  node::Node loaded{full_node(world, NodeId{1}).options()};
  CHECK_FALSE(load(saved, loaded));
}

}  // namespace
}  // namespace snowflk::sim::journal

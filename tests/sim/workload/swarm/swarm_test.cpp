// The options generated from a seed, in each mode.
#include <algorithm>

#include "core/node/membership/versions.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/raft/node_options.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kDrawn = 500;

TEST_CASE(
    "within the fault model only a minority of disks is damaged, and no sector becomes garbage") {
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed);
    // A single node keeps serving despite corrupt values.
    CHECK((options.nodes == 1 || options.faults.corruptible_nodes_max * 2 < options.nodes));
    CHECK(options.disk.garbage_ppm == 0);
    CHECK(!options.safety_only);
  }
}

TEST_CASE("outside the fault model, half of the disks or more may be damaged") {
  u64 hopeless = 0;
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed, Mode::beyond);
    CHECK(options.safety_only);
    if (options.faults.corruptible_nodes_max * 2 >= options.nodes) hopeless += 1;
  }
  CHECK(hopeless > kDrawn / 4);
}

TEST_CASE("permanent faults leave a majority") {
  u64 with_permanent_faults = 0;
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed);
    CHECK(options.faults.permanent_faults_max * 2 < options.nodes);
    with_permanent_faults += options.faults.permanent_faults_max != 0 ? 1 : 0;
  }
  CHECK(with_permanent_faults > kDrawn / 8);
}

TEST_CASE("some worlds have no faults at all") {
  u64 calm = 0;
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed);
    const bool has_faults = std::ranges::any_of(kFaultClassSpecs, [&](const FaultClassSpec& row) {
      return options.faults.*row.every != Duration{0};
    });
    if (!has_faults && options.network.loss_ppm == 0 && options.disk.sync_error_ppm == 0) calm += 1;
  }
  CHECK(calm > kDrawn / 24);
  CHECK(calm < kDrawn / 8);
}

TEST_CASE("no mode draws a disk that lies about syncs") {
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    for (const Mode mode : {Mode::lite, Mode::swarm, Mode::beyond}) {
      CHECK(swarm_options(seed, mode).disk.lying_sync_ppm == 0);
    }
  }
}

TEST_CASE("lite worlds are small, and have reliable disks and clocks") {
  for (u64 seed = 1; seed <= kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed, Mode::lite);
    CHECK(options.nodes <= 5);
    CHECK(options.chaos <= milliseconds(1500));
    CHECK(options.workload.operations <= 48);
    CHECK(options.disk.sync_error_ppm == 0);
    CHECK(options.faults.bit_rot_every == Duration{0});
    CHECK(options.faults.machine_crash_every == Duration{0});
    CHECK(options.clock.drift_ppm_max == ClockOptions{}.drift_ppm_max);
  }
}

TEST_CASE("stress profiles occur alone, and mixed with other faults") {
  u64 one_by_one = 0;
  u64 full_and_damaged = 0;
  for (u64 seed = 1; seed <= 4 * kDrawn; ++seed) {
    const WorldOptions options = swarm_options(seed);
    const bool is_damaged = options.faults.bit_rot_every != Duration{0};
    one_by_one += options.faults.stop_one_by_one && !is_damaged ? 1 : 0;
    full_and_damaged += options.disk.capacity_bytes != 0 && is_damaged ? 1 : 0;
  }
  CHECK(one_by_one > 0);
  CHECK(full_and_damaged > 0);
}

TEST_CASE("nine in ten worlds of full nodes bootstrap and run as a server does") {
  const node::Options server;
  for (const Mode mode : {Mode::lite, Mode::swarm, Mode::beyond}) {
    CAPTURE(name_of(mode));
    u64 as_a_server = 0;
    for (u64 seed = 1; seed <= kDrawn; ++seed) {
      const WorldOptions options = swarm_options(seed, mode);
      const node::Options node = node_options(options, NodeId{1});
      const bool bootstraps = options.node.bootstraps && options.start.empty() &&
                              node.always_sends_handshake == server.always_sends_handshake &&
                              node.first_version == server.first_version;
      const bool stores_as_a_server = node.compacts == server.compacts &&
                                      node.reserves == server.reserves &&
                                      node.compacts_on_request == server.compacts_on_request;
      as_a_server += bootstraps && stores_as_a_server ? 1 : 0;
    }
    CHECK(as_a_server * 10 >= kDrawn * 9);
  }
}

/// Notes whether a cluster used the previous protocol version, and in the end the current one.
class RollingUpgrade final : public scenario::Watcher {
 public:
  void event(const World& world, const StepRecord& record) override {
    if (!record.stepped || world.host(record.node).version == wire::kProtocolVersion) return;
    if (version_in_use(world, record.node) == wire::kPreviousProtocolVersion) began_ = true;
  }
  void ended(const World& world) override {
    is_complete = began_ && std::ranges::all_of(world.nodes(), [&](NodeId id) {
                    return world.is_up(id) && version_in_use(world, id) == wire::kProtocolVersion;
                  });
  }

  bool is_complete = false;

 private:
  static u16 version_in_use(const World& world, NodeId id) {
    const node::Node& node = full_node(world, id);
    return node.raft() == nullptr ? 0 : node.versions().in_use(node.applied_index());
  }

  bool began_ = false;
};

TEST_CASE("some worlds complete a rolling upgrade from the previous protocol version") {
  constexpr u64 kWorlds = 30;
  scenario::Scenario swarm;
  swarm.swarm = true;
  u64 tried = 0;
  u64 completed = 0;
  for (u64 seed = 1; seed <= 2 * kDrawn && tried < kWorlds; ++seed) {
    const WorldOptions options = scenario::run_options(swarm, seed);
    if (lowest_initial_version(options) == wire::kProtocolVersion) continue;
    CAPTURE(seed);
    CHECK(options.faults.upgrade_every != Duration{0});
    RollingUpgrade upgrade;
    CHECK_FALSE(scenario::run(swarm, seed, &upgrade).violation);
    tried += 1;
    completed += upgrade.is_complete ? 1 : 0;
  }
  CHECK(tried == kWorlds);
  CHECK(completed >= kWorlds / 10);
}

TEST_CASE("each bound is small in some worlds, and as shipped in most") {
  for (const BoundRow& row : kBoundRows) {
    CAPTURE(row.field.name);
    u64 shipped = 0;
    u64 smallest = row.shipped;
    for (u64 seed = 1; seed <= kDrawn; ++seed) {
      const u64 bound = swarm_options(seed).node.*row.field.member;
      shipped += bound == row.shipped ? 1 : 0;
      smallest = std::min(smallest, bound);
    }
    CHECK(smallest <= 2 * row.least + 2);
    CHECK(shipped > kDrawn / 3);
  }
}

TEST_CASE("a bound outside its range is refused by its name") {
  for (const BoundRow& row : kBoundRows) {
    // NOLINTNEXTLINE(misc-const-correctness): the check overlooks pointers to members.
    WorldOptions options;
    u64& bound = options.node.*row.field.member;
    bound = row.most + 1;
    CHECK(invalid(options).value_or("").starts_with(row.field.name));
    bound = row.least;
    CHECK_FALSE(invalid(options));
  }
}

}  // namespace
}  // namespace snowflk::sim

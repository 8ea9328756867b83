// Rolling upgrades of a user type in simulated clusters.
#include "core/typed/typed_service.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/catch.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::sim {
namespace {

/// Runs random worlds, and counts the upgrade situations that occur.
class Upgrades final : public scenario::Watcher {
 public:
  /// The first violation, or empty if none.
  template <class State>
  std::string make_step_violation(u64 seeds) {
    const std::unique_ptr<kv::Service> service = typed::make_service(type_of<State>());
    scenario::Scenario random;
    random.type = service.get();
    random.swarm = true;
    for (u64 seed = 1; seed <= seeds; ++seed) {
      seen_ = {};
      const scenario::RunResult result = scenario::run(random, seed, this, {});
      if (result.violation) return result.violation->property + ": " + result.violation->sentence;
      checked += !result.property_checks.skip_reason_at(Property{"invariant"}.index);
      switched += std::ranges::any_of(seen_, [](const Seen& it) { return it.version == 2; });
    }
    return {};
  }

  void event(const World& world, const StepRecord& record) override {
    if (!record.stepped) return;
    const NodeId id = record.node;
    const node::Node& node = full_node(world, id);
    Seen& seen = seen_.at(id.value);
    const u32 version = node.replica().machine().type_version();
    const bool is_older = world.host(id).replica().runs_older_state_machine(world.options());
    const bool any_switched = std::ranges::any_of(seen_, [](auto it) { return it.version == 2; });
    if (version == 2 && !any_switched && !members_may_change(world.options())) {
      too_early += std::ranges::any_of(
          world.nodes(), [&](NodeId it) { return it != id && !seen_.at(it.value).ran_newer; });
    }
    went_back += record.booted && is_older && seen.ran_newer && !any_switched;
    stopped += is_older && any_switched && node.phase() == node::Phase::stopped;
    installed += version == 2 && seen.version == 1 && seen.installs;
    seen.installs = node.is_installing() || (seen.installs && node.raft() == nullptr);
    seen.ran_newer = seen.ran_newer || !is_older;
    seen.version = std::max(seen.version, version);
  }
  void narrate(const World&, std::string_view) override {}

  int switched = 0;   // worlds that switched to version 2
  int checked = 0;    // worlds in which check() ran
  int too_early = 0;  // worlds that switched before each member had run the newer program
  int went_back = 0;  // rollbacks to the older program before the switch
  int stopped = 0;    // exits of the older program after the switch
  int installed = 0;  // nodes that came to version 2 by a leader's snapshot

 private:
  struct Seen {
    u32 version = 1;
    bool ran_newer = false;
    bool installs = false;
  };
  std::array<Seen, kNodesMax + 1> seen_;
};

TEST_CASE("a type is upgraded in random worlds, with restarts, rollbacks and installs") {
  Upgrades worlds;
  CHECK(worlds.make_step_violation<till::V2>(60) == "");
  CHECK(worlds.switched >= 40);
  CHECK(worlds.checked >= 40);
  CHECK(worlds.too_early == 0);
  CHECK(worlds.went_back > 0);
  CHECK(worlds.stopped > 0);
  CHECK(worlds.installed > 0);
}

TEST_CASE("a program without version 1 bootstraps clusters") {
  Upgrades worlds;
  CHECK(worlds.make_step_violation<till::only2::Till>(10) == "");
  CHECK(worlds.switched >= 8);
}

}  // namespace
}  // namespace snowflk::sim

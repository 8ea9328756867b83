#include "sim/systems/maelstrom/maelstrom_system.hpp"

#include <bit>
#include <set>

#include "sim/base/property_spec.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/maelstrom/maelstrom_checks.hpp"
#include "sim/systems/maelstrom/maelstrom_faults.hpp"
#include "sim/systems/maelstrom/maelstrom_node.hpp"
#include "sim/systems/maelstrom/maelstrom_worlds.hpp"
#include "sim/systems/user_store/store_system.hpp"
#include "sim/systems/user_store/store_worlds.hpp"
#include "sim/workload/commands/command_workload.hpp"

namespace snowflk::sim {
namespace {

class MaelstromNodes final : public StoreNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<MaelstromNode>(options, id);
  }
  [[nodiscard]] std::optional<std::string> settings_error(
      const WorldOptions& /*options*/) const override {
    return std::nullopt;  // It uses none of Raft's settings.
  }
  [[nodiscard]] std::optional<std::string> user_code_error(const AnyProtocol& code) const override {
    return invalid(fault_model_of(code));
  }
  [[nodiscard]] const AnyProtocol* with_named_faults(const AnyProtocol* code,
                                                     std::string_view names) const override {
    return with_maelstrom_faults(*code, names);
  }
};

class MaelstromWorlds final : public StoreWorlds {
 public:
  // A scenario's clocks drift by default, but that needs --faults drift.
  void restrict_options(WorldOptions& options) const override {
    StoreWorlds::restrict_options(options);
    if (fault_model_of(options).drift_ppm == 0) options.clock.drift_ppm_max = 0;
  }
  // Few of these programs are written for one or two nodes, and each node costs a process.
  void complete_scope(Scope& scope) const override {
    if (scope.limits_cluster_size()) return;
    scope.nodes_min = 3;
    scope.nodes_max = 5;
  }
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override {
    options = swarm::adapt_world_to_store(options, *user_code, {7, 8});
  }
  void apply_profile(u32 number, WorldOptions& options) const override {
    swarm::apply_maelstrom_profile(number, options);
  }
};

class MaelstromFaults final : public StoreFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override {
    StoreFaults::limit_to_fault_model(options);
    options.faults.client_cut_every = Duration{0};  // It would delay requests.
  }
  // The node that replies may only have forwarded the request, so guess the leader from traffic.
  [[nodiscard]] NodeId fault_target(const World& world) const override {
    const auto last_broadcast = [](const Host& host) {
      return host.running ? host.node->as<MaelstromNode>().last_broadcast() : VirtualTime{};
    };
    const auto& hosts = world.supervisor().hosts();
    const Host& sender = *std::ranges::max_element(hosts, {}, last_broadcast);
    return last_broadcast(sender) == VirtualTime{} ? StoreFaults::fault_target(world) : sender.id;
  }
  // Most partitions isolate one node. A leader that keeps a follower is just as important.
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override {
    if (fault.kind == FaultClass::partition && world.size() >= 5 &&
        std::has_single_bit(fault.side)) {
      fault.side |= 1U << (mix64(static_cast<u64>(world.now().value)) % world.size());
    }
    return StoreFaults::admit_fault(world, fault);
  }
  // Crashes are on by default, so the user has asked for that with --no-faults or --nodes.
  [[nodiscard]] bool misses_crashes(const WorldOptions& /*options*/) const override {
    return false;
  }
  // The message types are not declared, so choose among those in flight.
  [[nodiscard]] std::string choose_crash_trigger(World& world, const Fault& fault) const override {
    std::set<std::string> effects{"reply", "sync"};
    const auto& messages = world.links().network().messages();
    for (const u64 slot : messages.slots_in_use()) {
      effects.emplace(frame_name(messages[slot].bytes));
    }
    const u64 choice = world.faults().target_stream(fault.kind).below(effects.size());
    return *std::next(effects.begin(), static_cast<std::ptrdiff_t>(choice));
  }
};

}  // namespace

const System& maelstrom_system() {
  static const System kSystem = [] {
    System system = user_store_system();
    system.nodes = instance_of<MaelstromNodes>();
    system.make_workload = make_command_workload<CommandMix::integer_registers>;
    system.checking = instance_of<MaelstromChecking>();
    system.worlds = instance_of<MaelstromWorlds>();
    system.faults = instance_of<MaelstromFaults>();
    SystemTraits& traits = system.traits;
    traits.ignored_options.insert(traits.ignored_options.end(), {"election", "heartbeat"});
    traits.starts_clocks_at_zero = traits.needs_integers = true;
    // Without latency, a script can repeat a run's requests at their exact times.
    traits.has_client_latency = false;
    traits.nodes_max = kHostsMax;
    traits.bisect_caveat = {};
    traits.replay_caveat =
        "note: A program also needs the same libraries and environment variables, such as "
        "RUST_BACKTRACE or PYTHONUNBUFFERED.\n";
    system.tuning.has_expensive_runs = true;
    system.tuning.shrinks_by_random_edits = false;
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim

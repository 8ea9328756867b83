// The System implementation for full nodes, which run the same core as the real server.
#include <algorithm>

#include "core/node/membership/versions.hpp"
#include "sim/base/property_spec.hpp"
#include "sim/engine/faults/common_faults.hpp"
#include "sim/systems/full/check/full_checks.hpp"
#include "sim/systems/full/converge/converge.hpp"
#include "sim/systems/full/converge/operator_duties.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/node/coverage.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"
#include "sim/systems/full/probes/connection_order.hpp"
#include "sim/systems/full/verbs/compaction.hpp"
#include "sim/workload/commands/command_workload.hpp"
#include "sim/workload/swarm/table.hpp"

namespace snowflk::sim {
namespace {

/// Returns true while faults that lose data must wait, because the cluster is still forming.
bool is_cluster_still_forming(const World& world) {
  if (!world.options().faults.waits_for_bootstrap) return false;
  const auto uses_initial_version = [&](const Host& node_host) {
    return full_node(node_host).versions().in_use(node_host.replica().applied_index()) >=
           lowest_initial_version(world.options());
  };
  const auto initial_members =
      world.supervisor().hosts().first(initial_member_count(world.options()));
  return !std::ranges::all_of(initial_members, &Host::has_started) ||
         std::ranges::none_of(world.supervisor().hosts(), uses_initial_version);
}

/// Returns true if the cluster could recover from disk corruption. It cannot while it is still
/// forming (FaultOptions::waits_for_bootstrap), or if the fault-free disks are not a majority.
bool can_tolerate_corruption(const World& world) {
  if (is_cluster_still_forming(world)) return false;
  if (world.options().faults.membership_change_every == Duration{0} ||
      world.options().safety_only) {
    return true;
  }
  u32 fault_free_nodes = 0;
  for (const Host& node_host : world.supervisor().hosts()) {
    fault_free_nodes |= world.faults().may_damage(node_host.id) ? 0 : node_mask_of(node_host.id);
  }
  return world.is_majority(fault_free_nodes);
}

class FullNodes final : public NodeFactory {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<FullNode>(options, id);
  }
  void prepare_disk(const WorldOptions& options, NodeId id, Disk& disk) const override {
    if (id.value > options.start.size() || id.value > initial_member_count(options)) return;
    preload_directory(id, options.start[id.value - 1], options, disk);
  }
  [[nodiscard]] std::optional<std::string> settings_error(
      const WorldOptions& options) const override {
    return node::invalid(node_options(options, NodeId{1}));
  }
};

class FullWorlds final : public WorldRules {
 public:
  [[nodiscard]] std::string unsupported_scope(const Scope& scope) const override {
    std::string why = WorldRules::unsupported_scope(scope);
    if (!why.empty() || !scope.limits_cluster_size()) return why;
    return "--nodes needs your own Raft or Raft-only nodes (--mode protocol, or --without "
           "whole in a hunt); for full nodes, write a scenario with \"swarm\": true and \"nodes\"";
  }
  /// Adjusts the timeouts so that "broadcastTime << electionTimeout" (Raft paper, §5.6).
  void repair_mutated_options(const WorldOptions& /*before*/,
                              WorldOptions& options) const override {
    NodeSettings& node = options.node;
    const Duration one_way_delay = options.network.delay_min + options.network.delay_mean;
    node.election_timeout_min = std::max(node.election_timeout_min, one_way_delay * 6);
    node.election_timeout_max =
        std::max(node.election_timeout_max, node.election_timeout_min * 3 / 2);
    node.heartbeat_interval = std::min(node.heartbeat_interval, node.election_timeout_min / 3);
    if (options.clock.tick == Duration{0}) return;
    for (Duration* time : {&node.election_timeout_min, &node.election_timeout_max,
                           &node.heartbeat_interval, &node.park_timeout, &node.request_timeout}) {
      time->value -= time->value % options.clock.tick.value;
    }
  }
  void apply_profile(u32 number, WorldOptions& options) const override {
    if (options.nodes < 3 || options.type->newest_version() > 1) return;
    const auto profiles = swarm::stress_profiles();
    WorldOptions profiled_options = options;
    profiles[number % profiles.size()].profile(stream_of(number, 0, Stream::hunt),
                                               profiled_options);
    if (members_may_change(options)) profiled_options.nodes = options.nodes;
    options = profiled_options;
  }
};

class FullFaults final : public FaultModel {
 public:
  [[nodiscard]] const FaultEffect* fault_effect(FaultClass kind) const override {
    return find_effect(kind, {network_faults(), host_faults(), disk_faults(), operator_faults()});
  }
  [[nodiscard]] bool admit_fault(const World& world, Fault& fault) const override {
    return row_of(fault.kind).target_kind != FaultTarget::damaged_node ||
           can_tolerate_corruption(world);
  }
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override {
    return is_cluster_still_forming(world) ? std::vector<FaultyNode>{}
                                           : choose_faulty_minority(world, {});
  }
};

class FullChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return make_full_checks(options);
  }
  [[nodiscard]] bool probe_under_faults(scenario::RunState& run) const override {
    const WorldOptions& options = run.world.options();
    if (!options.node.runs_connection_probe || options.type != &kv::key_value_type()) return true;
    return !run.settings.runs_probes || run.run_probe(check_connections);
  }
  [[nodiscard]] bool prepare_healing(scenario::RunState& run) const override {
    return upgrade_outdated_members(run) && stop_outdated_state_machines(run);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return full_nodes_converge(run, limit);
  }
  [[nodiscard]] const ConvergenceRules& convergence_rules() const override {
    return full_convergence_rules();
  }
  [[nodiscard]] std::unique_ptr<hunt::Coverage> make_coverage() const override {
    return hunt::make_full_coverage();
  }
};

class FullScripts final : public ScriptRules {
 public:
  [[nodiscard]] std::string unsupported_key(std::string_view key) const override {
    if (key == "snapshot") return {};
    return key.starts_with("nodes") ? "this key needs Raft-only nodes" : kKeyNeedsUserCode;
  }
  [[nodiscard]] bool prepare_script(scenario::RunState& run) const override {
    return run.scenario->initial_snapshot_steps.empty() ? ScriptRules::prepare_script(run)
                                                        : compact_starting_logs(run);
  }
  [[nodiscard]] std::string_view step_precondition_error(const scenario::RunState& run,
                                                         const scenario::Step& step,
                                                         NodeId node) const override {
    const bool is_recorded = run.scenario->recorded;
    if (const auto* compact = step.args_if<scenario::CompactArgs>()) {
      // A recorded schedule replays the input even if it has no effect.
      return is_recorded ? "" : why_cannot_compact(run, *compact, node);
    }
    // Shrinking a schedule can change the directory id that a node ends up with.
    const bool has_wrong_directory =
        is_recorded && adds_wrong_directory(run.world, step.args<scenario::RequestArgs>().words());
    return has_wrong_directory ? "the joining node has a different directory id" : "";
  }
  [[nodiscard]] std::string_view why_outside_fault_model(
      const scenario::RunState& run, const scenario::Step& step) const override {
    return adds_unstored_directory(run.world, step.args<scenario::RequestArgs>().words())
               ? "a node was added before it had stored its directory id"
               : "";
  }
};

}  // namespace

const System& full_system() {
  using enum PropertyFamily;
  static const System kSystem{
      .nodes = instance_of<FullNodes>(),
      .make_workload = make_command_workload<CommandMix::all>,
      .checking = instance_of<FullChecking>(),
      .worlds = instance_of<FullWorlds>(),
      .faults = instance_of<FullFaults>(),
      .scripts = instance_of<FullScripts>(),
      .traits = {.property_families = {raft, core_raft, full},
                 .replicates_user_types = true,
                 .uses_peer_connections = true},
      .tuning = {.has_option_profiles = true, .search_crash_probe_budget_ppm = kMillion / 2}};
  return kSystem;
}

}  // namespace snowflk::sim

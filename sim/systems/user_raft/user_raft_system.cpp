#include "sim/systems/user_raft/user_raft_system.hpp"

#include <fmt/format.h>

#include "sim/base/properties.hpp"
#include "sim/base/property_spec.hpp"
#include "sim/base/random.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/in_memory/raft_convergence.hpp"
#include "sim/systems/raft/liveness.hpp"
#include "sim/systems/raft/raft_checks.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "sim/systems/user/fault_model_monitor.hpp"
#include "sim/systems/user/user_node.hpp"
#include "sim/systems/user/user_worlds.hpp"
#include "sim/systems/user_raft/step_checker.hpp"
#include "sim/systems/user_raft/user_raft_node.hpp"
#include "sim/workload/commands/command_workload.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim {
namespace {

/// Checks the invariants that every Raft must keep. Message contents and reads are not verified.
class UserRaftChecks final : public RaftChecks {
 public:
  explicit UserRaftChecks(const WorldOptions& options) : RaftChecks(options, ElectionSafety{true}) {
    if (!fault_model_of(options).restarts) warn("no_restarts", kNoRestartsWarning);
    if (fault_model_of(options).down_for_good == 0) {
      warn("no_failover",
           "no node may fail permanently, so it was not tested that a majority can elect a leader "
           "and commit; remove \"down_for_good\" from \"survives\"");
    }
  }
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<UserRaftChecks>(*this);
  }
  void expect(const std::string& property) override { expected_property_ = property; }
  void observe_faults(const World& world, const StepRecord& record) override {
    fault_model_monitor_.observe(world, record);
  }
  void observe_clock_jump(const World& world) override {
    fault_model_monitor_.require(fault_model_of(world.options()).clock_jumps, "clock_jumps");
  }
  [[nodiscard]] std::string exceeded_limit() const override { return fault_model_monitor_.note(); }

 protected:
  void check_step(const World& world, const StepView& view) override {
    mark_user_properties_checked(view);
    view.mark_property_checked("terms_rise");
    record_finding(vote_once_.observe_user_raft(view));
    for (Violation& step_violation : step_checker_.observe(world, view)) {
      if (!waive(step_violation) &&
          (!expected_property_ || expected_property_ == step_violation.property)) {
        record_finding(std::move(step_violation));
      }
    }
    record_finding(leader_append_only_.observe(view));
    const u64 commit = world.host(view.node).node->as<UserRaftNode>().mirror().reported_commit();
    if (!view.events.empty()) {
      check_raft_safety_properties(view);
      committed_log_.observe(view);
    }
    view.mark_property_checked("commit_index_rises");
    if (commit >= view.commit.value) return;
    record_finding(
        make_step_violation(view, "commit_index_rises",
                            fmt::format("lowers its commit index from {} to {} without a restart",
                                        view.commit.value, commit)));
  }

 private:
  UserRaftStepChecker step_checker_;
  FaultModelMonitor fault_model_monitor_;
  std::optional<std::string> expected_property_;
};

bool check_user_raft_serving(scenario::RunState& run, VirtualTime limit) {
  return await_write_and_quiescence(run, limit, true);
}

class UserRaftNodes final : public UserNodes {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<UserRaftNode>(options, id);
  }
  [[nodiscard]] std::optional<std::string> user_code_error(const AnyProtocol& code) const override {
    const u32 lost_nodes = fault_model_of(code).down_for_good;
    if (lost_nodes == 0 || lost_nodes == stores::kMinority) {
      return UserNodes::user_code_error(code);
    }
    return "down_for_good of a Raft must be 0 or \"minority\"";
  }
};

class UserRaftWorlds final : public UserWorlds {
 public:
  void restrict_options(WorldOptions& options) const override {
    UserWorlds::restrict_options(options);
    options.workload.readers = 0;
  }
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override {
    Prng prng = stream_of(options.seed, 1, Stream::swarm_protocol);
    user_raft_system().adopt(options, user_code);  // The profiles need its fault model.
    if (prng.chance({1, 8})) swarm::use_sparse_load(prng, options);
    if (prng.chance(swarm::kHeavyLoadShare)) swarm::use_heavy_load(prng, options);
    swarm::vary_inputs(options);
    user_raft_system().adopt(options, user_code);
  }
  /// Forces frequent leader changes. A user's Raft may append no no-ops, so logs diverge only if
  /// clients write to each leader. Other faults would cut most of these leader changes short.
  void apply_profile(u32 number, WorldOptions& options) const override {
    Prng prng = stream_of(number, 0, Stream::hunt);
    options = swarm::with_faults_disabled(options);
    options.nodes = prng.chance({1, 4}) ? 3 : 5;
    options.faults.forced_leader_change_every = log_uniform(prng, milliseconds(700), seconds(2));
    WorkloadOptions& workload = options.workload;
    workload.clients = 3;
    workload.pinned_client_ppm = workload.burst_ppm = 0;
    workload.operations = 200;
    workload.think_mean = workload.timeout = log_uniform(prng, milliseconds(50), milliseconds(200));
  }

 protected:
  [[nodiscard]] Duration default_recovery_time() const override { return seconds(60); }
};

class UserRaftFaults final : public UserFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override {
    UserFaults::limit_to_fault_model(options);
    options.faults.permanent_faults_max =
        std::min(options.faults.permanent_faults_max, permanent_faults_max(options.nodes));
  }
  // In basic Raft (Figure 2), a node that can send but not receive can block progress.
  [[nodiscard]] std::vector<FaultyNode> choose_permanent_faults(World& world) const override {
    using enum PermanentFault;
    const stores::Survives fault_model = fault_model_of(world.options());
    if (fault_model.restarts && fault_model.loss && may_pause(fault_model) &&
        fault_model.down_for_good != 0 &&
        nodes_down_max(fault_model, world.size()) == world.size()) {
      return choose_faulty_minority(world, {disk_full, disk_stalled, deaf});
    }
    // The convergence check must not wait for a node that never restarts.
    u32 lost_nodes = fault_model.restarts ? 0 : down_node_mask(world);
    for (const FaultyNode& crashed : draw_permanent_crashes(world)) {
      lost_nodes |= node_mask_of(crashed.node);
    }
    std::vector<FaultyNode> faulty_nodes;
    for (const NodeId node : world.nodes()) {
      if ((lost_nodes & node_mask_of(node)) == 0 || world.has_permanent_fault(node)) continue;
      faulty_nodes.push_back({.node = node, .fault = PermanentFault::down});
    }
    return faulty_nodes;
  }
};

class UserRaftChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<UserRaftChecks>(options);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return in_memory_raft_converges(run, limit, check_user_raft_serving);
  }
  [[nodiscard]] std::string violation_notes(const Violation& violation) const override {
    const std::string rule{paper_rule_of(violation.property)};
    if (rule.empty()) return Checking::violation_notes(violation);
    return violation.details + "the rule in the paper: " + rule + '\n';
  }
};

class UserRaftScripts final : public UserScripts {
 protected:
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* user_code) const override {
    const std::vector<std::byte> command = encode_or_empty(words);
    const auto call = parse_register_call(command);
    return call && call->value ? "" : user_code->name + " takes only SET key value";
  }
};

}  // namespace

const System& user_raft_system() {
  static const System kSystem = [] {
    using enum PropertyFamily;
    System system = user_code_defaults();
    system.nodes = instance_of<UserRaftNodes>();
    system.make_workload = make_command_workload<CommandMix::set>;
    system.checking = instance_of<UserRaftChecking>();
    system.worlds = instance_of<UserRaftWorlds>();
    system.faults = instance_of<UserRaftFaults>();
    system.scripts = instance_of<UserRaftScripts>();
    system.traits.property_families = {raft, in_memory_raft, user_code, user_raft};
    system.traits.reports_election_timeouts =
        false;  // A user's Raft need not report its pre-votes.
    // Without pre-vote, unscripted timers fill the run with irrelevant elections.
    system.tuning.shrinks_timers = false;
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim

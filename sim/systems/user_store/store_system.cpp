#include "sim/systems/user_store/store_system.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/property_spec.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "sim/systems/user_store/coverage.hpp"
#include "sim/systems/user_store/store_checks.hpp"
#include "sim/systems/user_store/store_rules.hpp"
#include "sim/systems/user_store/store_worlds.hpp"
#include "sim/workload/commands/command_workload.hpp"

namespace snowflk::sim {
namespace {

std::string raft_required_error(std::string_view key) {
  return fmt::format("\"{}\" needs a Raft, and this program runs a store", key);
}

std::unique_ptr<Workload> make_store_workload(const WorldOptions& options) {
  return options.user_code->store->has_cas
             ? make_command_workload<CommandMix::registers_with_cas>(options)
             : make_command_workload<CommandMix::registers>(options);
}

}  // namespace

std::unique_ptr<SimNode> StoreNodes::make_node(const WorldOptions& options, NodeId id) const {
  return std::make_unique<StoreNode>(options, id);
}

std::unique_ptr<Checks> StoreChecking::make_checks(const WorldOptions& options) const {
  return std::make_unique<StoreChecks>(options);
}

void StoreWorlds::restrict_options(WorldOptions& options) const {
  UserWorlds::restrict_options(options);
  if (!has_recovery_time_bound(fault_model_of(options))) {
    options.converge_within = options.scope.scaled_timeout(default_recovery_time());
  }
  options.faults.forced_leader_change_every = options.faults.message_type_loss_every = Duration{0};
}

void StoreWorlds::adapt_generated_options(WorldOptions& options,
                                          const AnyProtocol* user_code) const {
  options = swarm::adapt_world_to_store(options, *user_code, {3, 4});
}

void StoreFaults::limit_to_fault_model(WorldOptions& options) const {
  UserFaults::limit_to_fault_model(options);
  swarm::limit_workload_for_checker(options);
}

bool StoreFaults::admit_fault(const World& world, Fault& fault) const {
  const WorldOptions& options = world.options();
  fault.by = fault.by / 10;  // Store runs are short, so limit clock jumps to a second.
  // Scale only forward jumps: a backward jump freezes the clock, which could delay recovery.
  if (fault.by > Duration{0}) fault.by = options.scope.scaled(fault.by);
  return fault.kind != FaultClass::forced_leader_change &&
         fault.kind != FaultClass::message_type_loss && UserFaults::admit_fault(world, fault);
}

NodeId StoreFaults::fault_target(const World& world) const {
  return world.clients().last_replying_node();
}

std::string StoreFaults::choose_crash_trigger(World& world, const Fault& fault) const {
  const std::vector<std::string>& messages = world.options().user_code->messages;
  const u64 choice = world.faults().target_stream(fault.kind).below(messages.size() + 2);
  return choice == 0 ? "sync" : choice == 1 ? "reply" : messages[choice - 2];
}

// choose_permanent_faults() applies the store's own limit.
u32 StoreFaults::permanent_faults_max(u32 /*nodes*/) const { return UINT32_MAX; }

std::vector<FaultyNode> StoreFaults::choose_permanent_faults(World& world) const {
  return draw_permanent_crashes(world);
}

bool StoreChecking::converges(scenario::RunState& run, VirtualTime limit) const {
  return check_store_liveness(run, limit);
}

std::vector<OperationId> StoreChecking::highlighted_operations(const World& world) const {
  return check_store_history(world.history()).operations;
}

void StoreWorlds::apply_profile(u32 number, WorldOptions& options) const {
  swarm::apply_store_profile(number, options);
}

std::unique_ptr<hunt::Coverage> StoreChecking::make_coverage() const {
  return hunt::make_store_coverage();
}

std::string StoreChecking::violation_notes(const Violation& violation) const {
  if (violation.property != "convergence") return Checking::violation_notes(violation);
  return violation.details +
         "the rule: After the faults stop, the store serves clients within `served_within`.\n";
}

std::string StoreWorlds::unsupported_scope(const Scope& scope) const {
  if (scope.stage != Stage::elections) return {};
  return "--stage: a store has no elections stage; the first stage of a store is replication";
}

std::string StoreNodes::white_box_feature_error(WhiteBoxFeature inspection,
                                                const AnyProtocol* user_code) const {
  if (inspection == WhiteBoxFeature::fault_coverage) {
    return "--ledger: fault coverage by protocol phase is not available for a store; use "
           "--report";
  }
  if (inspection == WhiteBoxFeature::user_property) {
    return "a property cannot inspect a store's state: let its nodes call agree() or fail()";
  }
  return UserNodes::white_box_feature_error(inspection, user_code);
}

Duration StoreWorlds::default_recovery_time() const {
  return Duration{stores::Survives{}.served_within.count()};
}

std::string StoreScripts::unsupported_step(const scenario::Step& step,
                                           const AnyProtocol* user_code) const {
  if (auto why = UserScripts::unsupported_step(step, user_code); !why.empty()) return why;
  if (step.verb == scenario::Verb::campaign) return raft_required_error("campaign");
  if (step.verb != scenario::Verb::until) return {};
  return step.args<scenario::ConditionArgs>().keyword == "leader" ? raft_required_error("leader")
                                                                  : "";
}

std::string StoreScripts::unsupported_expectation(
    const scenario::ScenarioExpectation& expectation) const {
  using scenario::ExpectationKind;
  if (expectation.subject == ExpectationKind::reply ||
      expectation.subject == ExpectationKind::outcome) {
    return {};
  }
  return raft_required_error(name_of(expectation.subject));
}

// A store may rely on bounded clock drift, so advance time on all nodes until the timer is due.
bool StoreScripts::wake(scenario::RunState& run, const scenario::Step& step, NodeId node) const {
  constexpr Duration kWaitMax = seconds(3600);
  const World& world = run.world;
  const Duration wait =
      world.host(node).clock.when(world.host(node).deadline, world.now()) - world.now();
  if (wait > kWaitMax) {
    return run.mistake(step,
                       run.bindings.print(node) +
                           " has no timer within an hour of now, so \"wake\" has nothing to fire");
  }
  if (wait > Duration{0} && !run.run_for(wait)) return false;
  return !world.host(node).is_due(world.now()) || UserScripts::wake(run, step, node);
}

std::string StoreScripts::unsupported_command(std::span<const std::string_view> words,
                                              const AnyProtocol* user_code) const {
  if (!std::ranges::all_of(words, is_utf8)) return "a store takes only text in UTF-8";
  const bool has_cas = user_code->store->has_cas;
  const auto request = parse_store_request(encode_or_empty(words));
  if (request && (has_cas || request->operation != stores::Operation::cas)) return {};
  return has_cas ? "this store takes only GET key and SET key value [IFEQ old]"
                 : "this store takes only GET key and SET key value";
}

const System& user_store_system() {
  static const System kSystem = [] {
    System system = user_code_defaults();
    system.nodes = instance_of<StoreNodes>();
    system.make_workload = make_store_workload;
    system.checking = instance_of<StoreChecking>();
    system.worlds = instance_of<StoreWorlds>();
    system.faults = instance_of<StoreFaults>();
    system.scripts = instance_of<StoreScripts>();
    system.traits.property_families = {PropertyFamily::user_code, PropertyFamily::user_store};
    system.traits.default_expectation_json = {};
    system.traits.routes_writes_to_leaders = false;  // Its leader is unknown.
    system.tuning.prefers_new_seeds = true;  // A black-box store gives little coverage feedback.
    system.tuning.shrinks_event_order = system.tuning.shrinks_by_random_edits = true;
    return system;
  }();
  return kSystem;
}

}  // namespace snowflk::sim

// Operator-induced faults (upgrades, restarts, wipes, mistakes) and silent state corruption.
#include <algorithm>

#include "core/kv/service.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/workload/commands/random_call.hpp"

namespace snowflk::sim {
namespace {

// A simulated operator who issues random admin commands at random times.

/// Stateless; create one for each event.
class Operator {
 public:
  explicit Operator(World& world) : world_(world) {}
  /// Issues a random admin command. Its arguments are usually valid and usually name `member`.
  void issue_random_command(NodeId member);
  /// Requests a random, usually valid, membership change. If it removes nodes, `preferred_node` is
  /// usually one of them.
  void change_members(NodeId preferred_node);
  /// Requests a leadership transfer to `member`, or to any voter if `member` is the leader.
  void transfer(NodeId member);

 private:
  /// Sends a command to the leader or to a random member.
  void send_command(Prng& prng, const std::vector<std::string>& words);

  World& world_;
};

constexpr Duration kOperatorTimeout = seconds(3);

/// Builds a RAFT.CHANGE command and tracks the resulting set of voters.
class MembershipChangeBuilder {
 public:
  MembershipChangeBuilder(const World& world, const raft::Configuration& members) : world_(world) {
    for (const raft::Member& member : members.members()) {
      if (member.is_voter) voters_.push_back(member.id);
    }
  }

  void add_step(std::string_view verb, NodeId member) {
    append_member_change_clause(world_, verb, member, words_);
    if (verb == "remove" || verb == "promote") std::erase(voters_, member);
    if (verb == "promote") voters_.push_back(member);
  }
  [[nodiscard]] const std::vector<std::string>& words() const { return words_; }
  [[nodiscard]] bool is_empty() const { return words_.size() == 1; }
  /// Returns true if the voters whose disks may be corrupted remain a minority. An empty voter set
  /// passes, because the leader rejects that change anyway.
  [[nodiscard]] bool is_within_fault_model() const {
    const auto damageable_count =
        std::ranges::count_if(voters_, [&](NodeId id) { return world_.faults().may_damage(id); });
    return damageable_count == 0 || static_cast<std::size_t>(damageable_count) * 2 < voters_.size();
  }

 private:
  const World& world_;
  std::vector<NodeId> voters_;
  std::vector<std::string> words_{"RAFT.CHANGE"};
};

void add_random_nodes(const World& world, const raft::Configuration& members, Prng& prng,
                      MembershipChangeBuilder& change) {
  for (u32 id = members.highest().value + 1; id <= world.size(); ++id) {
    if (!is_ready_to_join(world, NodeId{id}) || !prng.chance({change.is_empty() ? 4U : 2U, 6})) {
      break;
    }
    change.add_step("add", NodeId{id});
  }
}

/// Removes `first` and random other members, occasionally most of the cluster.
void remove_random_members(NodeId first, const raft::Configuration& members, Prng& prng,
                           MembershipChangeBuilder& change) {
  change.add_step("remove", first);
  const Ratio removal_probability = prng.chance({1, 3}) ? Ratio{4, 5} : Ratio{1, 5};
  for (const NodeId other : members.ids()) {
    if (other != first && prng.chance(removal_probability)) change.add_step("remove", other);
  }
}

void Operator::send_command(Prng& prng, const std::vector<std::string>& words) {
  const std::vector<NodeId>& members = world_.members().ids();
  const NodeId random_member = members[prng.below(members.size())];
  const NodeId recipient =
      prng.chance({1, 2}) || world_.leader().nobody() ? random_member : world_.leader();
  ScriptControls{world_}.propose(
      recipient, std::vector<std::string_view>(words.begin(), words.end()), kOperatorTimeout);
}

void Operator::change_members(NodeId preferred_node) {
  Prng& prng = world_.faults().target_stream(FaultClass::change);
  const raft::Configuration members = world_.members().after_joint();
  const bool uses_preferred_node = members.has(preferred_node) || prng.chance({1, 8});
  const NodeId member =
      uses_preferred_node ? preferred_node : world_.membership().after(preferred_node);
  MembershipChangeBuilder change{world_, members};
  const bool was_within_fault_model = change.is_within_fault_model();
  for (const raft::Member& learner : members.members()) {
    if (!learner.is_voter && prng.chance({2, 3})) change.add_step("promote", learner.id);
  }
  const bool has_promotions = !change.is_empty();
  add_random_nodes(world_, members, prng, change);
  // Node ids are not reused, so shrink less often once every node has been a member.
  const bool has_no_spare_nodes =
      members.ids().size() <= 3 && members.highest().value == world_.size();
  const u32 standalone_removal_eighths = has_no_spare_nodes ? 1 : 4;
  const u32 combined_removal_eighths = has_promotions ? 4 : 0;
  if (prng.chance({change.is_empty() ? standalone_removal_eighths : combined_removal_eighths, 8})) {
    remove_random_members(member, members, prng, change);
  }
  if (change.is_empty() && !prng.chance({1, 3})) return;
  if (change.is_empty()) change.add_step("address", member);
  if (was_within_fault_model && !change.is_within_fault_model()) return;
  world_.faults().count(FaultClass::change);
  send_command(prng, change.words());
}

void Operator::transfer(NodeId member) {
  Prng& prng = world_.faults().target_stream(FaultClass::transfer);
  world_.faults().count(FaultClass::transfer);
  std::vector<std::string> words{"RAFT.TRANSFER"};
  if (member != world_.leader()) words.push_back(std::to_string(member.value));
  send_command(prng, words);
}

void Operator::issue_random_command(NodeId member) {
  Prng& prng = world_.faults().target_stream(FaultClass::command);
  world_.faults().count(FaultClass::command);
  // BGREWRITEAOF is the only admin command that the core receives as a dedicated input.
  if (prng.chance({1, 3})) {
    return ScriptControls{world_}.inject_input(member, ScriptedInput::compact);
  }

  std::vector<std::string> words;
  const auto argument_for = [&](std::string_view name) {
    const bool is_first_argument = words.size() == 1;  // Later member arguments are random.
    const bool is_mistyped = prng.chance({1, 4});
    if (name == "directory") {
      return std::to_string(directory_of(world_, member) + (is_mistyped ? 1 : 0));
    }
    return std::to_string(is_first_argument && !is_mistyped ? member.value
                                                            : prng.below(world_.size() + 2));
  };
  draw_command_from_syntax(prng, 3, argument_for, words, CommandSet::admin);
  if (words.front() == "raft.giveup") world_.healing().record_outdated_members();
  const NodeId recipient{static_cast<u32>(1 + prng.below(world_.size()))};
  const std::vector<std::string_view> call{words.begin(), words.end()};
  ScriptControls{world_}.propose(recipient, call, kOperatorTimeout);
}

/// Returns true if the upgrade procedure allows starting the node on `version`:
/// - A downgrade is allowed only while some node has never run the current version and the cluster
///   has not abandoned that node, since the cluster cannot be using the version yet.
/// - The last node is upgraded only when all others run the current version.
bool may_start_on_version(const World& world, const Host& node_host, u16 version) {
  bool all_others_ever_ran = true;
  bool all_others_run = true;
  for (const Host& other : world.supervisor().hosts()) {
    if (other.id == node_host.id) continue;
    all_others_ever_ran = all_others_ever_ran && other.newest_version == wire::kProtocolVersion;
    all_others_run = all_others_run && other.next_version == wire::kProtocolVersion;
  }
  if (version < wire::kProtocolVersion) {
    return !all_others_ever_ran && !world.healing().may_have_outdated_members();
  }
  return node_host.newest_version == version || !all_others_ever_ran || all_others_run;
}

// One node of a rolling upgrade or downgrade: it restarts with the other version.
bool upgrade_node(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (!node_host.running) return false;
  const u16 version = node_host.version == wire::kProtocolVersion ? wire::kPreviousProtocolVersion
                                                                  : wire::kProtocolVersion;
  if (!may_start_on_version(world, node_host, version)) return false;
  // With membership changes, a subset of the nodes may form the cluster and adopt a version.
  if (members_may_change(world.options())) {
    if (version < node_host.newest_version) return false;
    world.healing().record_outdated_members();
  }
  node_host.set_next_version(version);
  record.what = NodeUpgraded{.version = version};
  crash_and_restart(world, node_host, CrashKind::process, record);
  return true;
}

/// The health check that a careful operator makes before stopping the next node.
bool all_follow_one_leader(const World& world) {
  const NodeId leader = world.leader();
  return !leader.nobody() &&
         std::ranges::all_of(world.supervisor().hosts(), [&](const Host& node_host) {
           const raft::Raft* raft = node_host.running ? node_host.replica().raft() : nullptr;
           return raft != nullptr && raft->leader() == leader;
         });
}

bool stop_node(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (!node_host.running || node_host.paused) return false;
  if (world.faults().options().stop_one_by_one && !all_follow_one_leader(world)) return false;
  node_host.auto_restart = true;
  record.what = ScriptedInputInjected{.input = ScriptedInput::stop};
  drive(world, node_host, node::Stop{}, record);
  return true;
}

void schedule_member_replace(World& world, const Fault& fault) {
  constexpr Duration kRetryInterval = milliseconds(500);
  world.ongoing().add({.fault = fault, .next_phase_duration = Duration{0}}, kRetryInterval,
                      world.event_context());
}

// Kills the node and wipes its disk. It restarts with an empty data directory.
bool wipe_directory(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (!node_host.has_started || node_host.disk.used_bytes() == 0) return false;
  const bool was_running = node_host.running;
  record.stopped = was_running;
  if (was_running) {
    world.supervisor().kill_process(node_host, CrashKind::process, Unsynced::drawn,
                                    world.lifecycle_context());
  }
  static_cast<void>(node_host.disk.wipe());
  node_host.wiped = true;
  node_host.lost_state_before_rejoin = true;
  node_host.starts_with_bootstrap = chance_ppm(world.faults().target_stream(fault.kind),
                                               world.faults().options().wrong_bootstrap_ppm);
  if (node_host.starts_with_bootstrap) schedule_member_replace(world, fault);
  if (was_running) world.supervisor().schedule_restart(node_host, world.lifecycle_context());
  record.what = NodeWiped{};
  return true;
}

// Retries `member replace` until the node has rejoined. Other faults continue meanwhile.
bool replace_member(World& world, const OngoingFault& ongoing_fault, u64 /*place*/,
                    StepRecord& /*record*/) {
  const Fault& fault = ongoing_fault.fault;
  if (world.host(fault.node).lost_state_before_rejoin) {
    if (waits_for_replacement(world, fault.node)) {
      request_member_replace(world, ScriptControls{world}, fault.node,
                             directory_of(world, fault.node));
    }
    schedule_member_replace(world, fault);
  }
  return false;
}

// Runs `member replace` for the wrong member or with a mistyped directory id.
bool issue_wrong_replace(World& world, const Fault& fault, StepRecord& /*record*/) {
  const bool is_mistyped = world.faults().target_stream(fault.kind).chance({1, 2});
  const u64 directory = directory_of(world, fault.node) + (is_mistyped ? 1 : 0);
  const Host& node_host = world.host(fault.node);
  // For a node that really lost its data, the command might not be a mistake.
  if (node_host.wiped || node_host.rolled_back) return false;
  if (request_member_replace(world, ScriptControls{world}, fault.node, directory)) {
    world.faults().count(fault.kind);
  }
  return false;
}

// Performs the next step of a rollback: copy the directory, restore the copy, or readmit the node.
bool advance_rollback(World& world, const Fault& fault, StepRecord& record) {
  Host& node_host = target_host_of(world, fault, record);
  if (waits_for_replacement(world, node_host.id)) {
    request_member_replace(world, ScriptControls{world}, node_host.id,
                           directory_of(world, node_host.id));
    return false;
  }
  if (!all_follow_one_leader(world) || !can_compare_state_with_leader(world, node_host)) {
    return false;
  }
  if (!would_detect_rollback(world, node_host) ||
      world.faults().target_stream(fault.kind).chance({1, 4})) {
    copy_directory(node_host);
    record.what = NodeTampered{.how = Tampering::copy};
    return true;
  }
  record.what = NodeTampered{.how = Tampering::roll_back};
  crash_and_restart(world, node_host, CrashKind::process, record);
  roll_back(node_host);
  return true;
}

bool inject_divergence(World& world, const Fault& fault, StepRecord& record) {
  constexpr Duration kTimeout = seconds(3);
  Host& node_host = target_host_of(world, fault, record);
  if (!node_host.running || kv::service_of(world.options().type).type() != nullptr) return false;
  if (canary_key_state(node_host) == CanaryKeyState::absent && !any_node_has_diverged(world)) {
    ScriptControls{world}.propose(node_host.id, kCanaryWriteCommand, kTimeout);
    return false;
  }
  record.what = NodeTampered{.how = Tampering::diverge};
  return diverge(node_host);
}

template <void (Operator::*kAction)(NodeId)>
bool run_operator_action(World& world, const Fault& fault, StepRecord& /*record*/) {
  (Operator{world}.*kAction)(fault.node);
  return false;
}

}  // namespace

std::span<const FaultEffect> operator_faults() {
  static constexpr auto kFaultEffects = std::to_array<FaultEffect>({
      {FaultClass::upgrade, upgrade_node},
      {FaultClass::stop, stop_node},
      {FaultClass::wipe, wipe_directory, nullptr, replace_member},
      {FaultClass::operator_error, issue_wrong_replace},
      {FaultClass::roll_back, advance_rollback},
      {FaultClass::diverge, inject_divergence},
      {FaultClass::command, run_operator_action<&Operator::issue_random_command>},
      {FaultClass::change, run_operator_action<&Operator::change_members>},
      {FaultClass::transfer, run_operator_action<&Operator::transfer>},
  });
  return kFaultEffects;
}

}  // namespace snowflk::sim

// Operator-induced faults (upgrades, restarts, wipes, mistakes) and silent state corruption.
#include <algorithm>

#include "core/kv/service.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/faults/operator.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/faults/tampering.hpp"

namespace snowflk::sim {
namespace {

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

// Operator-induced faults (upgrades, restarts, wipes, mistakes) and silent state corruption.
#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/faults/full_faults.hpp"
#include "sim/systems/full/faults/operator.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/faults/tampering.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if the upgrade procedure allows starting the node on `version`:
/// - A downgrade is allowed only while some node has never run the newer version and the cluster
///   has not abandoned that node, since the cluster cannot be using the version yet.
/// - The last node is upgraded only when all others run the newer version.
/// - Incompatible versions may coexist only if `upgrade_ahead_max` is above 1.
bool may_run(const World& world, const Host& at, i64 version) {
  if (world.healing().may_have_outdated_members() && version < at.newest_version) return false;
  const bool all_compatible =
      std::ranges::all_of(world.supervisor().hosts(), [&](const Host& other) {
        return other.id == at.id || versions_compatible(version, other.next_version);
      });
  if (!all_compatible && world.faults().options().upgrade_ahead_max == 1) return false;
  for (i64 later = 1; later <= kVersionOffsetMax; ++later) {
    bool all_had = true;
    bool all_have = true;
    for (const Host& other : world.supervisor().hosts()) {
      if (other.id == at.id) continue;
      all_had = all_had && other.newest_version >= later;
      all_have = all_have && other.next_version >= later;
    }
    const bool had = at.newest_version >= later;
    if (version < later ? all_had && had : all_had && !all_have && !had) return false;
  }
  return true;
}

// One node of a rolling upgrade or downgrade: it restarts with another version.
bool upgrade_node(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (!at.running) return false;
  // Old versions store no directory ids. If their first boot is interrupted, a newer version would
  // mistake the directory for a new one.
  if (!has_ids(at.node->options().version) && at.node->phase() != node::Phase::running) {
    return false;
  }
  const i64 versions = i64{world.faults().options().upgrade_ahead_max} + 1;
  // A scenario may have set a version outside this range. Then any version in it is a change.
  const bool is_in_range = at.version >= 0 && at.version < versions;
  const i64 version = is_in_range ? (at.version + fault.nth) % versions : fault.nth - 1;
  if (!may_run(world, at, version)) return false;
  // With membership changes, a subset of the nodes may form the cluster and adopt a version.
  if (members_may_change(world.options())) {
    if (version < at.newest_version) return false;
    world.healing().record_outdated_members();
  }
  at.set_next_version(version);
  record.what = NodeUpgraded{.version = version};
  crash_and_restart(world, at, CrashKind::process, record);
  return true;
}

/// The health check that a careful operator makes before stopping the next node.
bool all_follow_one_leader(const World& world) {
  const NodeId leader = world.leader();
  return !leader.nobody() && std::ranges::all_of(world.supervisor().hosts(), [&](const Host& at) {
    const raft::Raft* raft = at.running ? at.node->raft() : nullptr;
    return raft != nullptr && raft->leader() == leader;
  });
}

bool stop_node(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (!at.running || at.paused) return false;
  if (world.faults().options().stop_one_by_one && !all_follow_one_leader(world)) return false;
  at.comes_back = true;
  record.what = InputGiven{.input = ScriptedInput::stop};
  drive(world, at, node::Stop{}, record);
  return true;
}

void replace_later(World& world, const Fault& fault) {
  constexpr Duration kPause = milliseconds(500);
  world.ongoing().add({.fault = fault, .begins = Duration{0}}, kPause, world.present());
}

// Kills the node and wipes its disk. It restarts with an empty data directory.
bool wipe_directory(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (!at.has_started || at.disk.used_bytes() == 0) return false;
  const bool ran = at.running;
  record.stopped = ran;
  if (ran) {
    world.supervisor().end(at, CrashKind::process, Unsynced::drawn, world.lifecycle_context());
  }
  static_cast<void>(at.disk.wipe());
  at.wiped = true;
  at.forgot = true;
  const bool wrong =
      happens(world.faults().target_stream(fault.kind), world.faults().options().wrong_start_ppm);
  at.bootstraps = wrong && supports_directory_ids(at.node->options());
  if (at.bootstraps) replace_later(world, fault);
  if (ran) world.supervisor().boot_later(at, world.lifecycle_context());
  record.what = NodeWiped{};
  return true;
}

// Retries `member replace` until the node has rejoined. Other faults continue meanwhile.
bool replace_member(World& world, const OngoingFault& part, u64 /*place*/, StepRecord& /*record*/) {
  const Fault& fault = part.fault;
  if (world.host(fault.node).forgot) {
    if (waits_for_replacement(world, fault.node)) {
      ask_to_replace(world, ScriptControls{world}, fault.node, directory_of(world, fault.node));
    }
    replace_later(world, fault);
  }
  return false;
}

// Runs `member replace` for the wrong member or with a mistyped directory id.
bool issue_wrong_replace(World& world, const Fault& fault, StepRecord& /*record*/) {
  const bool mistyped = world.faults().target_stream(fault.kind).chance({1, 2});
  const u64 directory = directory_of(world, fault.node) + (mistyped ? 1 : 0);
  const Host& at = world.host(fault.node);
  // For a node that really lost its data, the command might not be a mistake.
  if (at.wiped || at.rolled_back) return false;
  if (ask_to_replace(world, ScriptControls{world}, fault.node, directory)) {
    world.faults().count(fault.kind);
  }
  return false;
}

// Performs the next step of a rollback: copy the directory, restore the copy, or readmit the node.
bool advance_rollback(World& world, const Fault& fault, StepRecord& record) {
  Host& at = target_of(world, fault, record);
  if (waits_for_replacement(world, at.id)) {
    ask_to_replace(world, ScriptControls{world}, at.id, directory_of(world, at.id));
    return false;
  }
  if (!all_follow_one_leader(world) || !is_audited(world, at)) return false;
  if (!would_detect_rollback(world, at) ||
      world.faults().target_stream(fault.kind).chance({1, 4})) {
    copy_directory(at);
    record.what = NodeTampered{.how = Tampering::copy};
    return true;
  }
  record.what = NodeTampered{.how = Tampering::roll_back};
  crash_and_restart(world, at, CrashKind::process, record);
  roll_back(at);
  return true;
}

bool inject_divergence(World& world, const Fault& fault, StepRecord& record) {
  constexpr Duration kTimeout = seconds(3);
  Host& at = target_of(world, fault, record);
  if (!at.running || kv::service_of(world.options().type).type() != nullptr) return false;
  if (planted_key_state(at) == PlantedKeyState::absent && !any_has_diverged(world)) {
    ScriptControls{world}.propose(at.id, kPlantingCommand, kTimeout);
    return false;
  }
  record.what = NodeTampered{.how = Tampering::diverge};
  return diverge(at);
}

template <void (Operator::*kAction)(NodeId)>
bool run_operator_action(World& world, const Fault& fault, StepRecord& /*record*/) {
  (Operator{world}.*kAction)(fault.node);
  return false;
}

}  // namespace

std::span<const FaultEffect> operator_faults() {
  static constexpr auto kEffects = std::to_array<FaultEffect>({
      {FaultClass::upgrade, upgrade_node},
      {FaultClass::stop, stop_node},
      {FaultClass::wipe, wipe_directory, nullptr, replace_member},
      {FaultClass::mistake, issue_wrong_replace},
      {FaultClass::roll_back, advance_rollback},
      {FaultClass::diverge, inject_divergence},
      {FaultClass::command, run_operator_action<&Operator::give_command>},
      {FaultClass::change, run_operator_action<&Operator::change_members>},
      {FaultClass::transfer, run_operator_action<&Operator::transfer>},
  });
  return kEffects;
}

}  // namespace snowflk::sim

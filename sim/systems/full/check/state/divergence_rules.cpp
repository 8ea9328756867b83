#include "sim/systems/full/check/state/divergence_rules.hpp"

#include <algorithm>

#include "core/base/describe.hpp"
#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// An operator can admit a node's old data directory before the leader learns that it was lost. The
/// node is then correctly told that its current directory is not the admitted one.
bool directory_may_be_replaced(const Host& host, const StepView& view) {
  const auto kind = peek_kind(view.received_frame);
  return host.may_have_other_directory() && kind == wire::kFrameKindOf<wire::Directories>;
}

/// Reading a hint file's backup copy indicates corruption only during recovery. A running node
/// scrubs the copies routinely, even in the step in which it shuts Raft down.
bool is_still_recovering(const StepView& view) {
  return view.log == nullptr && view.halt.empty() &&
         (view.state == nullptr || !view.state->is_installing());
}

/// Returns the text of an alarm about a member's directory or version that nothing explains.
std::string false_alarm_about_member(const World& world, const StepView& view) {
  if (world.replay().step) return {};  // A journal does not say what has happened to the peers.
  std::string alarm;
  const auto check_directory = [&](NodeId node) {
    if (may_have_unknown_directory(world, node)) return;
    alarm = "that the cluster has another data directory on record for node " + text_of(node);
  };
  for_each_event(
      view, [&](const node::MemberRefused& event) { check_directory(event.member); },
      [&](const node::DirectoryRejected&) { check_directory(view.node); },
      [&](const node::MemberTooOld& event) {
        if (may_have_run_older_version(world)) return;
        alarm = "that node " + text_of(event.member) + " runs too old a version";
      });
  return alarm;
}

}  // namespace

Finding check_alarms(const World& world, const DamageRecord& damage, const StepView& view) {
  const Host& host = world.host(view.node);
  std::string alarm = false_alarm_about_member(world, view);
  // Without this check, automatic repair would mask a node that corrupts its own files.
  const bool may_find_damage = may_find_corruption(world, host);
  if (!may_find_damage) view.mark_property_checked("true_alarms");
  for_each_event(
      view,
      [&](const node::StatesCompared& event) {
        if (damage.states_may_differ(world)) return;
        alarm = "that replica states differ after entry " + std::to_string(event.index.value);
      },
      [&](const node::RollbackDetected&) {
        if (host.rolled_back || directory_may_be_replaced(host, view)) return;
        alarm = "that its data directory was rolled back to an older copy";
      },
      [&](const bitcask::CorruptionFound& event) {
        if (may_find_damage) return;
        alarm = "damage in file " + std::to_string(event.segment);
      },
      [&](const node::CorruptValueSkipped& event) {
        if (may_find_damage || damage.may_have_lost_values(world, view.node)) return;
        alarm = "that entry " + std::to_string(event.index.value) + " needs a damaged value";
      },
      [&](const node::SnapshotDamaged&) {
        if (!may_find_damage) alarm = "that its snapshot is damaged";
      });
  for (const bitcask::DiskRead& read : view.reads) {
    const bool reads_backup_hint =
        read.file.kind == bitcask::FileKind::hint_copy && is_still_recovering(view);
    if (reads_backup_hint && !may_find_damage) {
      alarm = "that it needs the backup copy of a hint file";
    }
  }
  if (alarm.empty()) return std::nullopt;
  return violation_of("true_alarms",
                      "node " + text_of(view.node) + " reported at " + text_of(view.at) + " " +
                          alarm + ", but the simulator injected no fault that could cause this");
}

Finding check_halt_justified(const Host& host, const StepRecord& record) {
  const std::vector<node::Halt>& halt = record.effects->halt;
  if (halt.empty() || halt.front().kind != node::HaltKind::disk_failed) return std::nullopt;
  const Disk& disk = host.disk;
  if (!disk.damages().empty() || disk.counters().sector_fault_reads != 0) return std::nullopt;
  // Recovery tries every copy of the metadata first, so the failure may be from an earlier step.
  if (full_node(host).store().disk_failed() && disk.has_had_data_fault()) return std::nullopt;
  const auto* finished_op = std::get_if<DiskOpFinished>(&record.what);
  const auto* read = std::get_if<ReadFinished>(&record.what);
  if (finished_op != nullptr && finished_op->refused) return std::nullopt;
  if (read != nullptr && disk.has(read->file) && record.bytes_returned < read->length) {
    return std::nullopt;
  }
  return violation_of("true_alarms",
                      "node " + text_of(host.id) + " halted at " +
                          text_of(Instant{record.at.value}) +
                          ", though no disk operation failed: " + halt.front().reason,
                      "halt");
}

namespace {

constexpr u64 kKeySpacePositions = u64{1} << 32;

Violation divergence_violation(const StepView& view, const std::string& what) {
  return make_step_violation(view, "divergence_contained", what);
}

bool is_snapshot_chunk(const node::Send& send) {
  const auto kind = peek_kind(send.frame);
  return kind == wire::kFrameKindOf<wire::InstallSnapshot> ||
         kind == wire::kFrameKindOf<wire::InstallState>;
}

/// The size of the key range that `frame` is about, or 0 unless it is a `Message`.
template <class Message>
u64 positions_named_in(Bytes frame) {
  if (peek_kind(frame) != wire::kFrameKindOf<Message>) return 0;
  const auto round = peek_fields<Message>(frame);
  return round ? kKeySpacePositions >> node::KeySlice{round->slice}.bits() : 0;
}

/// The size of the key range of the round that the node has begun or heard the result of in this
/// step. The end of a leader's own round is not visible if no peer is connected then.
u64 positions_compared_in(const StepView& view) {
  u64 positions = positions_named_in<wire::ComparisonResult>(view.received_frame);
  for (const node::Send& send : view.sends) {
    positions = std::max(positions, positions_named_in<wire::CompareRequest>(send.frame));
  }
  return positions;
}

}  // namespace

Finding DivergenceContained::observe(const Host& host, const StepView& view) {
  if (!has_divergence_been_reported_ && !has_event<node::StatesCompared>(view.events)) return {};
  has_divergence_been_reported_ = true;
  view.mark_property_checked("divergence_contained");
  const node::Node& node = *view.state;
  Member& member = members_[view.node.value - 1];
  if (Finding finding = view.booted ? check_restart(host, view, member) : std::nullopt) {
    return finding;
  }
  const Verdict now{.is_suspect = node.directories().suspect_slice_midpoint() != 0,
                    .has_diverged = node.directories().state_has_diverged()};
  if (now.is_suspect && member.current.is_suspect &&
      std::ranges::any_of(view.sends, is_snapshot_chunk)) {
    return divergence_violation(view, "sends a snapshot, though its own state may be wrong");
  }
  if (const node::ComparisonResult& result = node.comparison().result();
      view.raft != nullptr && result.agreement != node::Agreement::no_majority &&
      std::ranges::count(result.differing, view.node) != 0) {
    return divergence_violation(view, "keeps serving, though its state differs from a majority's");
  }
  if (now.is_suspect && view.raft != nullptr && !node.comparison().is_state_suspect()) {
    return divergence_violation(view, "trusts its state, which its directory records as suspect");
  }
  // While booting, a node may have read a verdict that a killed process left unsynced.
  const bool is_saved = view.halt.empty() && node.phase() != node::Phase::booting &&
                        node.disk_is_idle() && !may_lack_space(host);
  member.durable = {.is_suspect = now.is_suspect && (member.durable.is_suspect || is_saved),
                    .has_diverged = now.has_diverged && (member.durable.has_diverged || is_saved)};
  member.current = now;
  return check_resolution(view, member);
}

Finding DivergenceContained::check_restart(const Host& host, const StepView& view,
                                           const Member& member) {
  const node::Node& node = *view.state;
  const bool is_suspect = node.directories().suspect_slice_midpoint() != 0;
  const bool is_trusted = node.options().clears_suspected_divergence;
  if (is_trusted && is_suspect) {
    return divergence_violation(view, "still suspects its state, though the operator trusts it");
  }
  if (!has_intact_files(host.disk) || host.may_have_other_directory() ||
      host.has_wrong_member_list || !view.halt.empty()) {
    return std::nullopt;
  }
  if (member.durable.has_diverged && !node.directories().state_has_diverged()) {
    return divergence_violation(view, "forgets in a restart that its state has diverged");
  }
  if (member.durable.is_suspect && !is_suspect && !is_trusted) {
    return divergence_violation(view, "forgets in a restart that its state is suspect");
  }
  return std::nullopt;
}

// Any key may have caused a difference, so only rounds that cover all keys resolve it. A node may
// also learn that it is the one to be rebuilt, or become the only voter, which confirms itself.
Finding DivergenceContained::check_resolution(const StepView& view, Member& member) {
  const node::Comparison& comparison = view.state->comparison();
  const bool is_unresolved = view.raft != nullptr && comparison.has_unresolved_divergence();
  if (!std::exchange(member.has_unresolved_divergence, is_unresolved)) {
    member.compared_positions = 0;
    return std::nullopt;
  }
  member.compared_positions += positions_compared_in(view);
  const auto is_this_node = [&](NodeId node) { return node == view.node; };
  if (is_unresolved || view.raft == nullptr || member.compared_positions >= kKeySpacePositions ||
      comparison.differs_from_majority() ||
      view.state->members().holds_for_majority(is_this_node)) {
    return std::nullopt;
  }
  return divergence_violation(view,
                              "considers a divergence resolved before all keys were compared");
}

}  // namespace snowflk::sim

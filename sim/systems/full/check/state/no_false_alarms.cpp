#include "sim/systems/full/check/state/no_false_alarms.hpp"

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/world/nodes/host.hpp"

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

}  // namespace snowflk::sim

#include "core/node/snapshot/compactor.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/snapshot/snapshot_state.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {
namespace {

/// Take a snapshot once this many segments can be compacted. One is enough on an idle node.
constexpr std::size_t kSnapshotTriggerSegments = 2;
/// Sealed segments retained for slightly lagging followers.
constexpr std::size_t kSegmentsRetainedForFollowers = 1;
/// Sealed segments retained while peers may request repairs. Every restart seals a segment.
constexpr std::size_t kSegmentsRetainedForRepairs = 3;
/// No extra segments are retained if that would pin more than this many segments in total.
constexpr std::size_t kPinnedSegmentsMax = 8;

/// Encodes everything in a snapshot other than its keys, as of the last applied entry.
std::vector<std::byte> snapshot_state(const Context& context, const Membership& membership,
                                      WallTime last_timestamp) {
  const LogIndex applied = context.replica.applied();
  SNOWFLK_ASSERT(applied <= context.raft->commit_index());
  std::vector<std::byte> terms;
  std::vector<std::byte> machine;
  std::vector<std::byte> directories;
  const DirectoryTable& table = membership.directories().table();
  if (!table.has_membership_changed()) table.encode_directory_ids(directories);
  encode_terms(term_runs_up_to(context.raft->log(), applied), terms);
  context.replica.machine().save(machine);
  const auto [activated_at, version] = membership.versions().last_activation_at(applied);
  std::vector<std::byte> encoded;
  trace::encode(SnapshotState{.index = applied,
                              .digest = context.replica.digest(),
                              .stamp = last_timestamp,
                              .version_since = activated_at,
                              .version = version,
                              .as_of = membership.directories().as_of(),
                              .directories = directories,
                              .terms = terms,
                              .machine = machine},
                encoded);
  const bitcask::ExpiryTable& expiries = context.records().expiries();
  append_extension(context.raft->log().configured_at(applied), table, context.replica.sessions(),
                   {.time = expiries.time(), .count = expiries.keys().size()},
                   expiries.clock_lead_ms(), encoded);
  return encoded;
}

/// Whether the snapshot of a user-defined type still identifies fields by position, as it did
/// before `kFullStateMinVersion`. Users can reorder the fields only once a newer snapshot exists.
bool snapshot_uses_positional_format(const Context& context, const Versions& versions) {
  const LogIndex snapshot = context.store.snapshot();
  if (context.replica.machine().typed() == nullptr || snapshot == LogIndex{}) return false;
  const auto [activated_at, version] = versions.last_activation_at(context.replica.applied());
  return version >= machine::kFullStateMinVersion && snapshot < activated_at;
}

/// Whether the log has entries from before the last upgrade of a user-defined type. They are
/// compacted early, so that support for the old version can be removed from the program.
bool log_predates_type_upgrade(const Context& context) {
  return context.store.floor() < context.replica.machine().upgraded_at();
}

}  // namespace

void Compactor::cancel() {
  snapshotter_ = {};
  merger_ = {};
  snapshots_at_last_merge_ = 0;
  compactable_index_ = {};
  manual_compaction_stage_ = ManualCompaction::none;
  is_mid_task_ = false;
  hint_copies_.abandon_work();
}

Compactor::Outcome Compactor::make_progress(const Context& context, const Membership& membership,
                                            const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.options.compacts);
  SNOWFLK_ASSERT(context.phase == Phase::running);
  bitcask::Store& store = context.store;
  bitcask::Records& records = context.records();
  const bitcask::Output out = context.out();
  Outcome outcome;
  if (retain_for_repairs_until_ == kNever && !context.raft->leader().nobody()) {
    retain_log_for_repairs(context);
  }
  if (log_predates_type_upgrade(context) && !node_status.disk_space.is_full) {
    store.retire_segment(
        store.record_location(context.replica.machine().upgraded_at(), 0, 1).segment);
  }
  const bitcask::Snapshotter::LogRetention retention = log_retention(context, node_status);
  const u64 disk_space =
      node_status.disk_space.is_full ? node_status.disk_space.reserve_bytes : UINT64_MAX;
  if (snapshot_is_due(context, membership, node_status, retention) && store.can_edit_manifest()) {
    snapshotter_.begin(records, store, disk_space / 16);
  }
  is_mid_task_ = snapshotter_.make_progress(context.now, retention, records, store, out);
  if (snapshotter_.needs_freeze() && !merger_.is_partly_relocated()) {
    const u64 obsolete_files = merger_.ready().obsolete_inputs.size();
    if (obsolete_files != 0) context.emit(FilesMerged{.files = obsolete_files});
    lost_values_in_snapshot_ = records.lost_values();
    snapshotter_.freeze(context.replica.applied(),
                        snapshot_state(context, membership, node_status.last_timestamp),
                        merger_.take_results(), records, store);
  }
  const bool idle = can_begin_merge(store);
  if (idle && is_manual_stage_done(store)) advance_manual_stage();
  if (idle && merge_is_due(context)) {
    snapshots_at_last_merge_ = store.snapshots();
    merger_.begin(records, store, is_merging_manually() || node_status.disk_space.is_full,
                  node_status.disk_space.is_full ? disk_space / 4 * 3 : UINT64_MAX);
  }
  if (merger_.make_progress(context.now, records, store, out)) is_mid_task_ = true;
  if (context.options.reserves) {
    hint_copies_.make_progress(node_status.files,
                               !node_status.disk_space.is_full && !snapshotter_.has_corrupt_hints(),
                               store, out);
  }
  if (store.snapshots() == reported_snapshots_) return outcome;
  reported_snapshots_ = store.snapshots();
  context.emit(SnapshotTaken{.index = store.snapshot(), .floor = store.floor()});
  outcome.took_snapshot = true;
  return outcome;
}

bool Compactor::has_work(const Context& context, const Membership& membership,
                         const NodeStatus& node_status) const {
  const bitcask::Store& store = context.store;
  if (is_mid_task_) return true;
  if (!store.can_edit_manifest()) return false;
  if (can_begin_merge(store) && (is_manual_stage_done(store) || merge_is_due(context))) return true;
  return snapshot_is_due(context, membership, node_status, log_retention(context, node_status));
}

/// Returns how much log to retain so that followers can catch up without a snapshot.
bitcask::Snapshotter::LogRetention Compactor::log_retention(const Context& context,
                                                            const NodeStatus& node_status) const {
  SNOWFLK_ASSERT(node_status.retain_log_after <= context.replica.applied());
  if (context.options.compacts_on_request) return {.after = compactable_index_};
  if (context.is_only_member()) return {.after = context.replica.applied()};
  if (node_status.disk_space.is_full) return {.after = node_status.retain_log_after};
  const bool retains_log_for_repairs =
      context.now < retain_for_repairs_until_ && !is_compacting_manually();
  if (!retains_log_for_repairs && log_predates_type_upgrade(context)) {
    return {.after = node_status.retain_log_after};
  }
  const bitcask::Snapshotter::LogRetention retention{
      .after = node_status.retain_log_after,
      .segments =
          retains_log_for_repairs ? kSegmentsRetainedForRepairs : kSegmentsRetainedForFollowers};
  // The log can be compacted only up to a segment boundary with no retained entry before it. After
  // a truncation, retaining a few segments may therefore pin many more. Limit that number.
  const bitcask::Store& store = context.store;
  if (retain_for_repairs_until_ == kNever) {
    return retention;  // No leader yet: retain the log for repairs.
  }
  if (store.sealed_segments() <= kPinnedSegmentsMax) return retention;
  const std::size_t pinned_segments =
      store.compactable_segments(retention.after, 0) -
      store.compactable_segments(retention.after, retention.segments);
  return pinned_segments > kPinnedSegmentsMax
             ? bitcask::Snapshotter::LogRetention{.after = retention.after}
             : retention;
}

bool Compactor::snapshot_is_due(const Context& context, const Membership& membership,
                                const NodeStatus& node_status,
                                const bitcask::Snapshotter::LogRetention& retention) const {
  const bitcask::Store& store = context.store;
  const LogIndex applied = context.replica.applied();
  if (applied == LogIndex{} || snapshotter_.step() != bitcask::SnapshotStep::idle) return false;
  if (!membership.can_compact(context.options, applied)) return false;
  if (snapshotter_.has_corrupt_hints()) return true;
  if (snapshot_uses_positional_format(context, membership.versions())) return true;
  if (node_status.rebuild_needs_snapshot) return true;
  // A member may have refused the last snapshot for a value that is no longer lost.
  if (context.records().lost_values() < lost_values_in_snapshot_ && !context.is_only_member()) {
    return true;
  }
  if (node_status.is_final_snapshot_due && store.snapshot() < applied) return true;
  if (manual_compaction_stage_ == ManualCompaction::snapshot &&
      store.snapshot() < manual_compaction_index_) {
    return true;
  }
  if (context.options.compacts_on_request) {
    const bool can_compact_log = store.floor() < compactable_index_ &&
                                 store.compactable_segments(compactable_index_, 0) != 0;
    return can_compact_log || !merger_.ready().empty();
  }
  if (!node_status.disk_space.is_full &&
      snapshotter_.has_oversized_hints(context.records(), store)) {
    return true;
  }
  const bool urgent =
      store.is_log_idle() || node_status.disk_space.is_full || store.has_retired_segment();
  const std::size_t min_segments = urgent ? 1 : kSnapshotTriggerSegments;
  // Also bound the memory for tracking changed keys, and the entries replayed at startup.
  const NodeBounds& bounds = context.options.bounds;
  return store.compactable_segments(retention.after, retention.segments) >= min_segments ||
         !merger_.ready().empty() || context.records().changes() >= bounds.snapshot_changes_max ||
         applied - store.snapshot() >= bounds.snapshot_entries_max;
}

/// Only segments that a snapshot has removed from the Raft log can be merged.
bool Compactor::can_begin_merge(const bitcask::Store& store) const {
  return !is_merging() && snapshotter_.step() == bitcask::SnapshotStep::idle &&
         store.can_edit_manifest();
}

/// Whether compact_all() has finished its current stage. REQUIRES: can_begin_merge().
bool Compactor::is_manual_stage_done(const bitcask::Store& store) const {
  if (manual_compaction_stage_ == ManualCompaction::snapshot) {
    return store.snapshot() >= manual_compaction_index_;
  }
  // The last merge has found nothing to do.
  return is_merging_manually() && snapshots_at_last_merge_ == store.snapshots() &&
         merger_.ready().empty();
}

void Compactor::advance_manual_stage() {
  if (is_merging_manually()) {
    manual_compaction_stage_ = ManualCompaction::none;
    return;
  }
  manual_compaction_stage_ = ManualCompaction::merge;
  snapshots_at_last_merge_ = UINT64_MAX;
}

bool Compactor::merge_is_due(const Context& context) const {
  if (context.options.compacts_on_request && !is_compacting_manually()) return false;
  // Deletions create garbage but too little log to trigger a snapshot, so also check when idle.
  const bool has_garbage =
      context.store.is_log_idle() && merger_.needs_remeasuring(context.records());
  return snapshots_at_last_merge_ != context.store.snapshots() || has_garbage;
}

void Compactor::compact_all(const Context& context, const Membership& membership) {
  if (!context.raft || !membership.can_compact(context.options, context.replica.applied())) return;
  manual_compaction_stage_ = ManualCompaction::snapshot;
  manual_compaction_index_ = context.replica.applied();
}

void Compactor::allow_log_compaction(const Context& context, LogIndex up_to) {
  const LogIndex applied = context.replica.applied();
  compactable_index_ =
      std::max(compactable_index_, up_to == LogIndex{} ? applied : std::min(up_to, applied));
}

void Compactor::replace_corrupt_snapshot(const Context& context) {
  if (!snapshotter_.has_corrupt_hints()) context.emit(SnapshotDamaged{});
  snapshotter_.mark_hints_corrupt();
}

/// Nodes detect log corruption at startup, and often restart together. After a start or a repair
/// request, a node therefore retains extra log until it has known a leader for a while.
void Compactor::retain_log_for_repairs(const Context& context) {
  const Duration wait = context.options.election_timeout_max * limits::kRepairWaitElectionTimeouts;
  retain_for_repairs_until_ =
      context.raft && !context.raft->leader().nobody() ? context.now + wait : kNever;
}

void Compactor::on_done(const Context& context, u64 up_to) {
  snapshotter_.on_done(up_to, context.out());
  merger_.on_done(up_to, context.out());
  hint_copies_.on_done(up_to, context.out());
}

ReadResult Compactor::on_read(const Context& context, const ReadDone& input) {
  const bitcask::ReadStatus copy_status =
      hint_copies_.on_read(input.id, input.bytes, context.store, context.out());
  if (copy_status != bitcask::ReadStatus::unrelated_read) return {copy_status};
  const ReadResult merged = ReadResult::of(
      merger_.on_read(input.id, input.bytes, context.records(), context.store, context.out()),
      merger_);
  if (merged.corrupt_record && context.tolerates_corrupt_values()) merger_.skip_corrupt_record();
  return merged;
}

}  // namespace snowflk::node

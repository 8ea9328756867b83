#include "core/node/snapshot/compactor.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/snapshot/snapshot_state.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {
namespace {

/// Take a snapshot once this many segments can be compacted. One is enough on an idle node.
constexpr std::size_t kSegmentsMin = 2;
/// Sealed segments retained for slightly lagging followers.
constexpr std::size_t kSegmentsForFollowers = 1;
/// Sealed segments retained while peers may request repairs. Every restart seals a segment.
constexpr std::size_t kSegmentsForRepairs = 3;
/// If retaining those segments would pin more than this many in total, none are retained.
constexpr std::size_t kSegmentsInstead = 8;

/// Encodes the snapshot's non-key state, as of the last applied entry.
std::vector<std::byte> snapshot_state(const Context& context, const Membership& membership,
                                      WallTime last_stamp) {
  const LogIndex applied = context.replica.applied();
  SNOWFLK_ASSERT(applied <= context.raft->commit_index());
  std::vector<std::byte> terms;
  std::vector<std::byte> machine;
  std::vector<std::byte> directories;
  const DirectoryTable& table = membership.directories().table();
  if (!table.has_changed()) table.encode_ids(directories);
  encode_terms(terms_until(context.raft->log(), applied), terms);
  save_machine(context.replica.machine(), membership.versions().in_use(applied), machine);
  const auto [since, version] = membership.versions().begun_by(applied);
  std::vector<std::byte> encoded;
  trace::encode(SnapshotState{.index = applied,
                              .digest = context.replica.digest(),
                              .stamp = last_stamp,
                              .version_since = since,
                              .version = version,
                              .as_of = membership.directories().as_of(),
                              .directories = directories,
                              .terms = terms,
                              .machine = machine},
                encoded);
  const bitcask::Deadlines& deadlines = context.records().deadlines();
  append_rest(context.raft->log().configured_at(applied), table, context.replica.sessions(),
              {.time = deadlines.time(), .count = deadlines.keys().size()}, encoded);
  return encoded;
}

/// Whether a user-defined type's snapshot still uses the positional encoding from before
/// `kWholeStateSince`. The type's fields can be reordered only after it has been replaced.
bool snapshot_lacks_shape(const Context& context, const Versions& versions) {
  const LogIndex snapshot = context.store.snapshot();
  if (context.replica.machine().typed() == nullptr || snapshot == LogIndex{}) return false;
  const auto [since, version] = versions.begun_by(context.replica.applied());
  return version >= machine::kWholeStateSince && snapshot < since;
}

/// Whether the log has entries from before the last upgrade of a user-defined type. They are
/// compacted early, so that support for the old version can be removed from the program.
bool log_has_older_type(const Context& context) {
  return context.store.floor() < context.replica.machine().upgraded_at();
}

}  // namespace

void Compactor::cancel() {
  snapshots_ = {};
  merges_ = {};
  merged_after_ = 0;
  released_ = {};
  manual_ = ManualCompaction::none;
  hint_copies_.forget_work();
}

Compactor::Outcome Compactor::go_on(const Context& context, const Membership& membership,
                                    const Facts& facts) {
  SNOWFLK_ASSERT(context.options.compacts);
  SNOWFLK_ASSERT(context.phase == Phase::running);
  bitcask::Store& store = context.store;
  bitcask::Records& records = context.records();
  const bitcask::Output out = context.out();
  Outcome outcome;
  if (expects_repairs_until_ == kNever && !context.raft->leader().nobody()) expect_repairs(context);
  if (log_has_older_type(context) && !facts.room.is_full) {
    store.retire(store.record_location(context.replica.machine().upgraded_at(), 0, 1).segment);
  }
  const bitcask::Snapshots::Kept kept = kept_of_log(context, facts);
  const u64 room = facts.room.is_full ? facts.room.reserve_bytes : UINT64_MAX;
  if (snapshot_is_due(context, membership, facts, kept) && store.can_edit()) {
    snapshots_.begin(records, store, room / 16);
  }
  outcome.has_more_work = snapshots_.go_on(context.now, kept, records, store, out);
  if (snapshots_.wants_state() && !merges_.is_half_moved()) {
    const u64 emptied = merges_.ready().useless.size();
    if (emptied != 0) context.emit(FilesMerged{.files = emptied});
    snapshots_.freeze(context.replica.applied(),
                      snapshot_state(context, membership, facts.last_stamp), merges_.take_ready(),
                      records, store);
  }
  // Only segments that a snapshot has removed from the Raft log can be merged.
  const bool idle =
      !is_merging() && snapshots_.step() == bitcask::SnapshotStep::idle && store.can_edit();
  const ManualCompaction manual = manual_;
  if (idle) begin_merge_if_due(context, facts.room.is_full, room);
  const bool was_merging = is_merging();
  if (merges_.go_on(context.now, records, store, out)) outcome.has_more_work = true;
  // A merge's output takes effect only with the next snapshot.
  if ((was_merging && !is_merging()) || manual_ != manual) outcome.has_more_work = true;
  if (context.options.copies_hints) {
    hint_copies_.go_on(facts.files, !facts.room.is_full && !snapshots_.is_distrusted(), store, out);
  }
  outcome.is_at_rest = idle && !is_merging() && merges_.ready().empty();
  if (store.snapshots() == seen_snapshots_) return outcome;
  seen_snapshots_ = store.snapshots();
  context.emit(SnapshotTaken{.index = store.snapshot(), .floor = store.floor()});
  outcome.took_snapshot = true;
  return outcome;
}

/// Returns how much log to retain so that followers can catch up without a snapshot.
bitcask::Snapshots::Kept Compactor::kept_of_log(const Context& context, const Facts& facts) const {
  SNOWFLK_ASSERT(facts.kept_after <= context.replica.applied());
  if (context.options.compacts_on_request) return {.after = released_};
  if (context.is_alone()) return {.after = context.replica.applied()};
  if (facts.room.is_full) return {.after = facts.kept_after};
  const bool for_repairs = context.now < expects_repairs_until_ && !compacts_all();
  if (!for_repairs && log_has_older_type(context)) return {.after = facts.kept_after};
  const bitcask::Snapshots::Kept kept{
      .after = facts.kept_after,
      .segments = for_repairs ? kSegmentsForRepairs : kSegmentsForFollowers};
  // The log can only be cut at a segment boundary that no retained entry precedes. After a
  // truncation, the nearest such boundary may be far before the retained segments.
  const bitcask::Store& store = context.store;
  if (expects_repairs_until_ == kNever) return kept;  // No leader yet: retain the log for repairs.
  if (store.sealed_segments() <= kSegmentsInstead) return kept;
  const std::size_t staying =
      store.leaving_segments(kept.after, 0) - store.leaving_segments(kept.after, kept.segments);
  return staying > kSegmentsInstead ? bitcask::Snapshots::Kept{.after = kept.after} : kept;
}

bool Compactor::snapshot_is_due(const Context& context, const Membership& membership,
                                const Facts& facts, const bitcask::Snapshots::Kept& kept) const {
  const bitcask::Store& store = context.store;
  const LogIndex applied = context.replica.applied();
  if (applied == LogIndex{} || snapshots_.step() != bitcask::SnapshotStep::idle) return false;
  // Check this before can_compact(), which may be false for a while after a restart.
  if (snapshots_.is_distrusted()) return true;
  if (!membership.can_compact(context.options, *context.raft)) return false;
  if (snapshot_lacks_shape(context, membership.versions())) return true;
  if (facts.rebuild_waits) return true;
  if (manual_ == ManualCompaction::snapshot && store.snapshot() < manual_at_) return true;
  if (context.options.compacts_on_request) {
    const bool can_cut = store.floor() < released_ && store.leaving_segments(released_, 0) != 0;
    return can_cut || !merges_.ready().empty();
  }
  if (!facts.room.is_full && snapshots_.wastes_space(context.records(), store)) return true;
  const bool hurries = store.is_quiet() || facts.room.is_full || store.is_retiring();
  const std::size_t worth_it = hurries ? 1 : kSegmentsMin;
  // Also bound the memory for tracking changed keys, and the entries replayed at startup.
  const NodeBounds& bounds = context.options.bounds;
  return store.leaving_segments(kept.after, kept.segments) >= worth_it ||
         !merges_.ready().empty() || context.records().changes() >= bounds.snapshot_changes_max ||
         applied - store.snapshot() >= bounds.snapshot_entries_max;
}

void Compactor::begin_merge_if_due(const Context& context, bool is_full, u64 room) {
  SNOWFLK_ASSERT(!is_merging());
  SNOWFLK_ASSERT(snapshots_.step() == bitcask::SnapshotStep::idle);
  SNOWFLK_ASSERT(context.store.can_edit());
  const bitcask::Store& store = context.store;
  if (manual_ == ManualCompaction::snapshot && store.snapshot() >= manual_at_) {
    manual_ = ManualCompaction::merge;
    merged_after_ = UINT64_MAX;
  } else if (manual_ == ManualCompaction::merge && merged_after_ == store.snapshots() &&
             merges_.ready().empty()) {
    manual_ = ManualCompaction::none;  // The last merge has found nothing to do.
  }
  if (context.options.compacts_on_request && !compacts_all()) return;
  // Deletions create garbage but too little log to trigger a snapshot, so also check when idle.
  const bool has_garbage = store.is_quiet() && merges_.is_outdated(context.records());
  if (merged_after_ == store.snapshots() && !has_garbage) return;
  merged_after_ = store.snapshots();
  merges_.begin(context.records(), store, manual_ == ManualCompaction::merge || is_full,
                room / 4 * 3);
}

void Compactor::compact_all(const Context& context, const Membership& membership) {
  if (!context.raft || !membership.can_compact(context.options, *context.raft)) return;
  manual_ = ManualCompaction::snapshot;
  manual_at_ = context.replica.applied();
}

void Compactor::release_log(const Context& context, LogIndex up_to) {
  const LogIndex applied = context.replica.applied();
  released_ = std::max(released_, up_to == LogIndex{} ? applied : std::min(up_to, applied));
}

void Compactor::renew_snapshot(const Context& context) {
  if (!snapshots_.is_distrusted()) context.emit(SnapshotDamaged{});
  snapshots_.distrust();
}

/// Nodes detect log corruption at startup, and often restart together. After a start or a repair
/// request, a node therefore retains extra log until it has known a leader for a while.
void Compactor::expect_repairs(const Context& context) {
  if (!context.options.repairs) return;
  const Duration wait = context.options.election_timeout_max * limits::kRepairWaitTimeouts;
  expects_repairs_until_ =
      context.raft && !context.raft->leader().nobody() ? context.now + wait : kNever;
}

void Compactor::on_done(const Context& context, u64 up_to) {
  snapshots_.on_done(up_to, context.out());
  merges_.on_done(up_to, context.out());
  hint_copies_.on_done(up_to, context.out());
}

ReadResult Compactor::on_read(const Context& context, const ReadDone& input) {
  const bitcask::ReadStatus copied =
      hint_copies_.on_read(input.id, input.bytes, context.store, context.out());
  if (copied != bitcask::ReadStatus::not_mine) return {copied};
  const ReadResult merged = ReadResult::of(
      merges_.on_read(input.id, input.bytes, context.records(), context.store, context.out()),
      merges_);
  if (merged.place && context.serves_with_damage()) merges_.skip_rotten();
  return merged;
}

}  // namespace snowflk::node

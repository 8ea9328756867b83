// Limits how much log a leader retains for lagging followers.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/snapshot/catch_up.hpp"

namespace snowflk::node {
namespace {

/// A follower that lags by more sealed segments than this gets a snapshot.
constexpr std::size_t kFollowerLagSegmentsMax = 8;
/// Limit on the retained log when disk space is low, as a multiple of the reserve size.
constexpr u64 kLowSpaceRetentionFactor = 2;

/// How many sealed segments have entries after `index`.
std::size_t sealed_segments_after(const bitcask::Store& store, LogIndex index) {
  return store.sealed_segments() - store.compactable_segments(index, 0);
}

}  // namespace

void CatchUp::cancel() {
  sender_ = SnapshotSender{};
  extra_retained_segments_ = 0;
}

/// Unapplied entries do not count towards the limit. They cannot be compacted anyway, and may need
/// this very follower in order to commit.
bool CatchUp::may_keep_log_after(const Context& context, const DiskSpace& disk_space,
                                 LogIndex index) const {
  const bitcask::Store& store = context.store;
  const std::size_t sealed_segment_count = sealed_segments_after(store, index);
  const std::size_t unapplied_segment_count =
      std::min(sealed_segment_count, sealed_segments_after(store, context.replica.applied()));
  if (!disk_space.is_low) {
    return sealed_segment_count - unapplied_segment_count <=
           kFollowerLagSegmentsMax + extra_retained_segments_;
  }
  const u64 bytes = store.sealed_segment_bytes(sealed_segment_count) -
                    store.sealed_segment_bytes(unapplied_segment_count);
  return sealed_segment_count - unapplied_segment_count <= kFollowerLagSegmentsMax &&
         bytes <= kLowSpaceRetentionFactor * disk_space.reserve_bytes;
}

LogIndex CatchUp::retain_log_after(const Context& context, const DiskSpace& disk_space) const {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  LogIndex after = context.replica.applied();
  if (sender_.active()) after = std::min(after, sender_.index());
  if (!context.is_leader()) return after;
  for (const NodeId voter : context.members.ids()) {
    const raft::Progress& progress = context.raft->progress(voter);
    if (progress.match_index >= after || progress.state == raft::ProgressState::snapshot) continue;
    const bool is_responsive =
        context.now - progress.last_contact < context.options.election_timeout_max * 2;
    const bool has_space = context.now >= lagging_followers_.of(voter).out_of_space_until;
    if (is_responsive && has_space &&
        may_keep_log_after(context, disk_space, progress.match_index)) {
      after = progress.match_index;
    }
  }
  return after;
}

void CatchUp::update_extra_retained_segments(const bitcask::Store& store) {
  if (sender_.active()) extra_retained_segments_ = sender_.bytes() / store.segment_bytes();
  extra_retained_segments_ = std::min(extra_retained_segments_, store.sealed_segments());
}

bool CatchUp::retains_files(const Context& context, const DiskSpace& disk_space) const {
  const bitcask::Store& store = context.store;
  if (sender_.active()) return true;
  return store.sealed_segments() > 2 &&
         sealed_segments_after(store, retain_log_after(context, disk_space)) >=
             sealed_segments_after(store, context.replica.applied()) + 2;
}

/// The log after the snapshot is retained during a transfer, or the follower would need one
/// snapshot after another. If it grows by more than the snapshot's size, the follower cannot keep
/// up with the write rate.
bool CatchUp::exceeds_retention_limit(const Context& context, const DiskSpace& disk_space) const {
  if (!sender_.active() || context.options.compacts_on_request) return false;
  const bool is_compaction_overdue =
      lagging_followers_.is_compaction_overdue(context.now, context.store.is_log_idle());
  if (is_compaction_overdue && !context.store.has_pinned_obsolete_files()) {
    return false;  // Aborting the transfer would free no disk space.
  }
  return !may_keep_log_after(context, disk_space, sender_.index()) ||
         (disk_space.is_low && context.store.has_pinned_obsolete_files());
}

void CatchUp::enforce_retention_limit(const Context& context, const DiskSpace& disk_space) {
  update_extra_retained_segments(context.store);
  if (!exceeds_retention_limit(context, disk_space)) return;
  abort_snapshot_send(
      context, disk_space.is_low ? SnapshotAbortReason::own_room : SnapshotAbortReason::too_slow);
}

}  // namespace snowflk::node

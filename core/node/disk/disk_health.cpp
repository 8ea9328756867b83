#include "core/node/disk/disk_health.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"

namespace snowflk::node {
namespace {

/// The log counts as full if it cannot take this many payload bytes.
constexpr u64 kMinFreeLogBytes = 4096;

}  // namespace

void DiskHealth::open(const Context& context, std::span<const bitcask::FoundFile> files) {
  if (context.options.reserves) reserve_.open(files, context.options.segment_bytes);
  update_segment_sizes(context);
}

/// A merge must fit into the reserve, so no segment is larger than the reserve. On a full disk, new
/// segments are much smaller.
void DiskHealth::update_segment_sizes(const Context& context) const {
  if (!context.options.reserves) return;
  constexpr u64 kSmallSegmentsPerReserve = 16;
  const u64 reserve_size = reserve_.bytes();
  if (reserve_size == 0) {
    return context.store.set_segment_sizes({.max_segment_bytes = 4 * bitcask::kSegmentBytesMin,
                                            .min_segment_bytes = bitcask::kSegmentBytesMin});
  }
  const u64 small_segment_bytes =
      std::max(align_up(reserve_size / kSmallSegmentsPerReserve, bitcask::kBlockBytes),
               bitcask::kSegmentBytesMin);
  // Only a snapshot frees space, and it holds the machine's state and the replies of all sessions.
  // Leave headroom for that plus a margin, between an eighth and a half of the reserve.
  const u64 state = context.replica.sessions().bytes() + context.replica.machine().saved_bytes();
  const u64 headroom = std::clamp(state + reserve_size / 16, reserve_size / 8, reserve_size / 2);
  context.store.set_segment_sizes(
      {.max_segment_bytes = is_full() ? small_segment_bytes : reserve_size,
       .min_segment_bytes = small_segment_bytes,
       .buffered_entry_bytes_max = reserve_size / 4,
       .headroom = is_full() ? headroom : 0});
}

void DiskHealth::on_done(const Context& context, u64 up_to) {
  reserve_.on_done(up_to, context.out());
  // Recovery has accepted the directory, so try to allocate the reserve file now. That finishes
  // before the store has opened, so the node knows whether its disk is full before it serves.
  if (reserve_.is_disk_full_unconfirmed() &&
      context.store.state() == bitcask::StoreState::opening) {
    reallocate_reserve(context);
  }
  update_segment_sizes(context);
}

void DiskHealth::on_no_space(const Context& context) {
  if (!reserve_.release(context.out())) return;
  SNOWFLK_ASSERT(is_full());
  update_segment_sizes(context);
  context.store.retry();
}

// ---- In each step ------------------------------------------------------------------------------

bool DiskHealth::poll_free_space(const Context& context, bool reserve_is_needed) {
  SNOWFLK_ASSERT(!reserve_is_needed || is_full());
  if (!context.options.reserves) return false;
  reserve_.expire_space_probe(context.now);
  const bool still_full = !reserve_is_needed && reserve_.make_progress(context.now, context.out());
  if (is_full() != disk_full_state_.has_value()) {
    context.emit(DiskFullChanged{.full = is_full()});
    disk_full_state_.reset();
    if (is_full()) disk_full_state_ = DiskFullState{.since = context.now};
    broadcast_disk_status(context);
  }
  SNOWFLK_ASSERT(is_full() == disk_full_state_.has_value());
  if (!disk_full_state_) return false;
  if (context.now >= disk_full_state_->next_broadcast_at) broadcast_disk_status(context);
  if (!still_full || disk_full_state_->last_merge_index >= context.replica.applied()) return false;
  disk_full_state_->last_merge_index = context.replica.applied();
  return true;
}

void DiskHealth::broadcast_disk_status(const Context& context) {
  if (disk_full_state_) {
    disk_full_state_->next_broadcast_at = context.now + context.options.heartbeat_interval;
  }
  for (const NodeId peer : context.members.ids()) {
    context.send(peer, wire::DiskSpaceStatus{is_full()});
  }
}

/// A node with a full or stalled disk neither leads nor campaigns. As leader it could not apply
/// entries, answer clients or read entries for lagging followers, yet its heartbeats would prevent
/// the election of a healthy node.
std::optional<raft::StepDownReason> DiskHealth::check_for_stall(const Context& context) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  const u64 durable = context.store.durable_ticket();
  // An append that waits for space counts as pending disk work, even if the log is durable.
  const bool has_pending = durable < context.store.ticket() || rejected_append_bytes_ > 0;
  write_stall_detector_.observe(context.now, has_pending, durable);
  read_stall_detector_.observe(context.now, disk_reads_completed_ < disk_reads_started_,
                               disk_reads_completed_);
  // Keep tracking the rejected append after its request is gone: the request may time out before
  // the stall is detected.
  if (rejected_append_fits(context)) rejected_append_bytes_ = 0;
  if (!must_step_down(context)) return std::nullopt;
  return out_of_space(context) ? raft::StepDownReason::disk_full
                               : raft::StepDownReason::disk_stalled;
}

bool DiskHealth::rejected_append_fits(const Context& context) const {
  return rejected_append_bytes_ != 0 && !out_of_space(context) &&
         has_append_capacity(context, rejected_append_bytes_);
}

bool DiskHealth::must_step_down(const Context& context) const {
  return context.is_leader() && !context.is_only_voter() && is_full_or_stalled(context);
}

// ---- Elections ---------------------------------------------------------------------------------

/// A disk counts as stalled after two election timeouts without progress. Followers allow a leader
/// only one (§5.2), but disks are slower than networks.
bool DiskHealth::is_full_or_stalled(const Context& context) const {
  const Duration timeout = context.options.election_timeout_max * 2;
  const bool are_writes_stalled = write_stall_detector_.is_stalled_for(context.now, timeout);
  const bool are_reads_stalled = read_stall_detector_.is_stalled_for(context.now, timeout);
  return out_of_space(context) || are_writes_stalled || are_reads_stalled;
}

/// A node with a full disk lets others campaign first. It still campaigns on every third timeout,
/// because they may be unable to win.
bool DiskHealth::should_skip_election(const Context& context) {
  SNOWFLK_ASSERT(!context.is_leader());
  constexpr u32 kCampaignEveryNthTimeout = 3;
  return disk_full_state_ && majority_has_space(context) &&
         ++disk_full_state_->election_timeouts_seen % kCampaignEveryNthTimeout != 0;
}

/// Disks of equal size fill up at almost the same time, so a leader waits two heartbeats for its
/// followers' reports before it acts.
bool DiskHealth::is_newly_full(const Context& context) const {
  return is_full() &&
         (!disk_full_state_ ||
          context.now < disk_full_state_->since + context.options.heartbeat_interval * 2);
}

bool DiskHealth::can_yield_leadership(const Context& context) const {
  if (!context.is_leader() || is_newly_full(context)) return false;
  return context.members.holds_for_majority([&](NodeId voter) {
    const raft::Progress& progress = context.raft->progress(voter);
    const bool is_responsive =
        progress.match_index != LogIndex{} &&
        context.now - progress.last_contact < context.options.election_timeout_min;
    return context.peers().epoch(voter) != 0 && is_responsive &&
           !context.peers().is_full(voter, context.now);
  });
}

// ---- Writes ------------------------------------------------------------------------------------

bool DiskHealth::out_of_space(const Context& context) const {
  return context.phase == Phase::running &&
         context.store.out_of_space(std::max(rejected_append_bytes_, kMinFreeLogBytes));
}

bool DiskHealth::majority_has_space(const Context& context) const {
  if (!is_full() && !context.peers().any_disk_is_full(context.now)) return true;
  return context.members.holds_for_majority([&](NodeId voter) {
    return voter == context.options.self ? !is_full()
                                         : context.peers().has_space(voter, context.now);
  });
}

/// A new leader cannot commit until a majority stores its whole log, even on full disks. The
/// uncommitted entries must therefore fit in the reserve, with up to one block of padding each.
bool DiskHealth::uncommitted_exceeds_quota(const Context& context) const {
  SNOWFLK_ASSERT(context.is_leader());
  if (reserve_.bytes() == 0 || context.is_only_voter()) return false;
  const u64 entries = context.raft->log().last_index() - context.raft->commit_index();
  const bool should_count_padding = is_full() || context.peers().any_disk_is_full(context.now);
  const u64 padding = should_count_padding ? entries * bitcask::kBlockBytes : 0;
  return context.raft->uncommitted_bytes() + padding > reserve_.bytes() / 4;
}

bool DiskHealth::has_append_capacity(const Context& context, u64 bytes) {
  const bool fits = context.store.can_append(bytes);
  SNOWFLK_MAYBE(fits);
  return fits && context.records().pending().bytes() <= context.options.bounds.derived_bytes_max;
}

bool DiskHealth::has_space(const Context& context, u64 bytes) {
  const bool fits = has_append_capacity(context, bytes);
  if (!fits) {
    // At least 1, so that a rejected no-op, which has size 0, is remembered too.
    rejected_append_bytes_ = std::max({rejected_append_bytes_, bytes, u64{1}});
  }
  return fits;
}

bool DiskHealth::accepts_entries(const Context& context, u32 count, u64 bytes) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  const bool fits = count == 0 || context.store.can_append(bytes);
  if (!fits) rejected_append_bytes_ = std::max({rejected_append_bytes_, bytes, u64{1}});
  if (!fits || reserve_quota_exhausted(context)) return false;
  if (disk_full_state_ && majority_has_space(context)) {
    disk_full_state_->reserve_bytes_used += bytes;
  }
  return true;
}

/// While a majority still accepts all writes, a follower with a full disk uses up to a quarter of
/// its reserve to keep up. The rest is saved for merges.
bool DiskHealth::reserve_quota_exhausted(const Context& context) const {
  return disk_full_state_ && majority_has_space(context) &&
         disk_full_state_->reserve_bytes_used >= reserve_.bytes() / 4;
}

}  // namespace snowflk::node

#include "core/node/snapshot/catch_up.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// Sets the chunk size: a state machine's state of the maximum allowed size takes this many chunks.
constexpr u64 kChunkCountAtMaxStateSize = 64;
constexpr u64 kStateChunkBytesMin = 48;
/// A chunk is resent after this many heartbeat intervals without a reply.
constexpr i64 kChunkResendHeartbeats = 4;

// The next three constants are multiples of the maximum election timeout.
constexpr i64 kSilentFollowerElectionTimeouts =
    8;                                       // until a transfer to a silent follower is aborted
constexpr i64 kBackoffElectionTimeouts = 8;  // backoff after an aborted transfer
constexpr i64 kRebuildExpiryElectionTimeouts = 8;  // lifetime of a rebuild request

}  // namespace

/// Whether this leader should send `voter` a snapshot whose last index is `snapshot`.
bool CatchUp::should_send_snapshot(const Context& context, const NodeStatus& node_status,
                                   NodeId voter, LogIndex snapshot) const {
  if (!context.is_leader() || node_status.is_state_suspect || !context.members.has(voter)) {
    return false;
  }
  const LogIndex needed = rebuild_requests_.required_index_for(voter);
  if (needed != LogIndex{}) return snapshot >= needed;
  return context.raft->progress(voter).state == raft::ProgressState::snapshot;
}

bool CatchUp::follower_needs_snapshot(const Context& context) {
  return context.is_leader() && std::ranges::any_of(context.members.ids(), [&](NodeId member) {
           return context.peers().epoch(member) != 0 &&
                  context.raft->progress(member).state == raft::ProgressState::snapshot;
         });
}

void CatchUp::make_progress(const Context& context, const Membership& membership,
                            const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  rebuild_requests_.expire(context.now, context.term());
  if (context.is_leader()) check_lagging_followers(context, membership, node_status);
  if (is_transfer_obsolete(context, node_status)) sender_.end(context.store);
  if (sender_.active() && sender_.has_timed_out(context.now, context.options.election_timeout_max *
                                                                 kSilentFollowerElectionTimeouts)) {
    abort_snapshot_send(context, SnapshotAbortReason::silent);
  }
  if (const NodeId next = next_recipient(context, node_status); !next.nobody()) {
    last_snapshot_recipient_ = next;
    sender_.begin(next, membership.directories().own(), context.now, context.store);
  }
  if (sender_.active()) send_chunk(context);
  update_extra_retained_segments(context.store);
}

bool CatchUp::has_work(const Context& context, const NodeStatus& node_status) const {
  return is_transfer_obsolete(context, node_status) ||
         !next_recipient(context, node_status).nobody();
}

bool CatchUp::is_transfer_obsolete(const Context& context, const NodeStatus& node_status) const {
  return sender_.active() &&
         !should_send_snapshot(context, node_status, sender_.to(), sender_.index());
}

/// The follower to which a transfer can begin now, if any. Serves followers round-robin, so that an
/// unresponsive one cannot starve the others.
NodeId CatchUp::next_recipient(const Context& context, const NodeStatus& node_status) const {
  if (!context.is_leader() || sender_.active() || !node_status.has_snapshot) {
    return {};
  }
  const auto awaits_snapshot = [&](NodeId voter) {
    if (!should_send_snapshot(context, node_status, voter, context.store.snapshot())) return false;
    if (context.peers().epoch(voter) == 0) return false;
    const Duration silence = context.now - context.raft->progress(voter).last_contact;
    const bool is_responsive = rebuild_requests_.required_index_for(voter) != LogIndex{} ||
                               silence < context.options.election_timeout_max * 2;
    return is_responsive &&
           lagging_followers_.may_start_transfer(voter, context.now, context.store.is_log_idle());
  };
  const auto& voters = context.members.ids();
  const auto after = std::ranges::upper_bound(voters, last_snapshot_recipient_);
  const auto later = std::find_if(after, voters.end(), awaits_snapshot);
  if (later != voters.end()) return *later;
  const auto earlier = std::find_if(voters.begin(), after, awaits_snapshot);
  return earlier != after ? *earlier : NodeId{};
}

void CatchUp::send_chunk(const Context& context) {
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(sender_.active());
  const u64 piece_bytes = std::max(
      kStateChunkBytesMin, context.options.bounds.state_bytes_max / kChunkCountAtMaxStateSize);
  const auto part = sender_.make_progress(
      context.now, context.options.heartbeat_interval * kChunkResendHeartbeats, piece_bytes,
      context.store, context.out());
  if (!part) return;
  const NodeId to = sender_.to();
  const LogIndex index = sender_.index();
  const wire::InstallSnapshot message{.term = context.term(),
                                      .last_included_index = index,
                                      .last_included_term = context.raft->log().term_at(index),
                                      .part = part->number,
                                      .done = part->done,
                                      .data = part->data};
  if (!part->piece) return context.send(to, message);
  context.send(to, wire::InstallState{
                       .part = message, .offset = part->piece->offset, .hash = part->piece->hash});
}

/// The follower keeps what it has received, so a later transfer may resume from there.
void CatchUp::abort_snapshot_send(const Context& context, SnapshotAbortReason why) {
  SNOWFLK_ASSERT(sender_.active());
  const Instant now = context.now;
  const NodeId follower = sender_.to();
  context.emit(SnapshotSendAborted{.member = follower, .why = why});
  const Instant backoff_until =
      now + context.options.election_timeout_max * kBackoffElectionTimeouts;
  lagging_followers_.on_transfer_aborted(
      follower, why == SnapshotAbortReason::no_room ? now : backoff_until, backoff_until);
  // Even an idle leader waits for a heartbeat interval before it tries again.
  Instant& until = lagging_followers_.of(follower).snapshot_blocked_until;
  until = std::max(until, now + context.options.heartbeat_interval);
  sender_.end(context.store);
  SNOWFLK_ASSERT(!sender_.active());
}

/// Tracks how long each follower has lagged, and sends `FollowerBehind` to those that may be out of
/// space.
void CatchUp::check_lagging_followers(const Context& context, const Membership& membership,
                                      const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.is_leader());
  if (!lagging_followers_.is_follower_check_due(context.now, context.options.heartbeat_interval,
                                                context.term())) {
    return;
  }
  const bitcask::Store& store = context.store;
  const raft::Raft& raft = *context.raft;
  const LogIndex commit = raft.commit_index();
  // A follower may have the last copy of a lost value.
  const bool can_rebuild = membership.can_compact(context.options, context.replica.applied()) &&
                           !node_status.is_full && !node_status.is_state_suspect &&
                           context.records().lost_values() == 0;
  for (const NodeId voter : context.members.ids()) {
    if (voter == context.options.self) continue;
    const raft::Progress& progress = raft.progress(voter);
    std::optional<WallTime>& since = lagging_followers_.of(voter).lagging_since;
    const LogIndex first_missing = std::max(progress.match_index, store.floor()).next();
    const bool progress_unknown =
        progress.match_index == LogIndex{} && progress.state == raft::ProgressState::probe;
    if (progress.match_index >= commit || progress_unknown) {
      since.reset();
    } else if (!since || progress.match_index >= store.floor()) {
      since = first_missing <= commit ? store.time_at(first_missing) : context.wall;
    }
    // A follower with a full disk never acknowledges the entries that it cannot persist, so its
    // progress does not show whether it needs a snapshot.
    const bool is_blocked_by_full_disk =
        progress.match_index < commit && context.peers().is_full(voter, context.now);
    const bool may_lack_space =
        should_send_snapshot(context, node_status, voter, commit) || is_blocked_by_full_disk;
    if (!may_lack_space) continue;
    const LogIndex quorum_index = can_rebuild ? quorum_match_without(context, voter) : LogIndex{};
    context.send(voter, wire::FollowerBehind{.held_index = quorum_index,
                                             .held_term = raft.log().term_at(quorum_index),
                                             .bytes = store.stored_bytes()});
  }
}

/// Returns the last committed index stored on a healthy majority that excludes `follower`, or 0.
/// A sole voter's copy may be corrupt without its knowledge, so a learner must have the entry too.
LogIndex CatchUp::quorum_match_without(const Context& context, NodeId follower) const {
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(follower != context.options.self);
  const auto stored_on = [&](NodeId voter) {
    const raft::Progress& progress = context.raft->progress(voter);
    const bool is_healthy =
        context.now - progress.last_contact < context.options.election_timeout_min &&
        progress.state != raft::ProgressState::snapshot &&
        rebuild_requests_.required_index_for(voter) == LogIndex{} &&
        !context.peers().is_full(voter, context.now);
    const bool counts_for_quorum =
        voter != follower && (is_healthy || voter == context.options.self);
    return counts_for_quorum ? progress.match_index : LogIndex{};
  };
  LogIndex second_copy;
  for (const NodeId member : context.members.ids()) {
    if (member != context.options.self) second_copy = std::max(second_copy, stored_on(member));
  }
  const LogIndex quorum_index = context.members.majority_reached(stored_on);
  return std::min({quorum_index, second_copy, context.raft->commit_index()});
}

bool CatchUp::on_reply(const Context& context, NodeId from,
                       const wire::InstallSnapshotReply& reply) {
  if (!context.is_leader() || reply.term != context.term()) return false;
  if (reply.installed) {
    if (reply.last_included_index >= rebuild_requests_.required_index_for(from)) {
      rebuild_requests_.forget(from);
    }
    return true;
  }
  if (sender_.to() == from && sender_.index() == reply.last_included_index) {
    sender_.on_chunk_requested(reply.next_part, context.now);
  }
  return false;
}

void CatchUp::on_follower_out_of_space(const Context& context, NodeId from,
                                       const wire::NoDiskSpace& peer_message) {
  if (!context.is_leader() || !context.members.has(from)) return;
  LaggingFollowers::Follower& follower = lagging_followers_.of(from);
  if (context.now >= follower.out_of_space_until) context.emit(MemberOutOfSpace{.member = from});
  follower.out_of_space_until = context.now + context.options.election_timeout_max;
  if (!peer_message.for_snapshot) return;
  follower.snapshot_blocked_until = follower.out_of_space_until;
  if (sender_.to() == from) abort_snapshot_send(context, SnapshotAbortReason::no_room);
}

bool CatchUp::on_rebuild_request(const Context& context, const Membership& membership, NodeId from,
                                 const wire::Rebuild& request) {
  context.peers().set_rebuilding_until(from, context.now + context.options.election_timeout_max);
  if (!context.is_leader() || !membership.can_compact(context.options, context.replica.applied())) {
    return false;
  }
  if (request.members != wire::members_hash(context.options.voters)) return false;
  if (!context.members.has(from)) return false;
  const LogEnd end{context.raft->log().last_term(), context.raft->log().last_index()};
  // The corrupt node may have acknowledged entries from a later leader, so step down. Even if it
  // has not, the rebuild needs a leader with a high enough term, which requires an election.
  if (request.last_term > end.term) return true;
  const Instant until =
      context.now + context.options.election_timeout_max * kRebuildExpiryElectionTimeouts;
  const LogEnd needed = rebuild_requests_.register_request(from, request.token, end, until);
  context.send(from, wire::RebuildReply{.token = request.token,
                                        .last_log_term = needed.term,
                                        .last_log_index = needed.index});
  return false;
}

ReadResult CatchUp::on_read(const Context& context, const ReadDone& input) {
  const bitcask::ReadStatus status =
      sender_.on_read(input.id, input.bytes, context.store, context.out());
  if (status == bitcask::ReadStatus::unrelated_read || status == bitcask::ReadStatus::handled) {
    return {status};
  }
  bitcask::Records& records = context.records();
  const auto key = status == bitcask::ReadStatus::corruption
                       ? sender_.live_corrupt_key(records.keydir())
                       : std::nullopt;
  ReadResult result = key ? ReadResult::of(status, sender_) : ReadResult{status};
  if (key && !context.tolerates_corrupt_values()) return result;
  if (key) {
    // A sole voter cannot leave Raft for a repair. Mark the key, as a merge would, so that the
    // next snapshot can be sent.
    const auto location = bitcask::RecordLocation::unpack(records.keydir().find(*key).value());
    records.relocate(*key, location, sender_.corrupt_record_mark());
    result.is_snapshot_unusable = true;
  }
  sender_.end(context.store);  // The transfer is restarted later.
  return result;
}

}  // namespace snowflk::node

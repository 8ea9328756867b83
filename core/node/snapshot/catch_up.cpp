#include "core/node/snapshot/catch_up.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// A state machine's state is split into this many chunks when it has the maximum size.
constexpr u64 kChunksPerMaxState = 64;
constexpr u64 kPieceBytesMin = 48;
/// A chunk is resent after this many heartbeat intervals without a reply.
constexpr i64 kChunkResendHeartbeats = 4;

// The next three constants are multiples of the maximum election timeout.
constexpr i64 kSnapshotSilenceTimeouts = 8;  // until a transfer to a silent follower is aborted
constexpr i64 kSnapshotBackoffTimeouts = 8;  // backoff after an aborted transfer
constexpr i64 kRebuildRequestTimeouts = 8;   // lifetime of a rebuild request

}  // namespace

/// Whether this leader should send `voter` a snapshot whose last index is `snapshot`.
bool CatchUp::should_send_snapshot(const Context& context, const NodeStatus& node_status,
                                   NodeId voter, LogIndex snapshot) const {
  if (!context.leads() || node_status.is_state_suspect || !context.members.has(voter)) return false;
  const LogIndex needed = rebuilds_.needed_by(voter);
  if (needed != LogIndex{}) return snapshot >= needed;
  return context.raft->progress(voter).state == raft::ProgressState::snapshot;
}

bool CatchUp::follower_needs_snapshot(const Context& context) {
  return context.leads() && std::ranges::any_of(context.members.ids(), [&](NodeId member) {
           return context.peers().epoch(member) != 0 &&
                  context.raft->progress(member).state == raft::ProgressState::snapshot;
         });
}

void CatchUp::make_progress(const Context& context, const Membership& membership,
                            const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  const LogIndex snapshot = context.store.snapshot();
  const auto in_pieces = [&] {
    return membership.uses(*context.raft, wire::kSinceOf<wire::InstallState>);
  };
  rebuilds_.expire(context.now, context.term());
  if (context.leads()) watch_followers(context, membership, node_status);
  if (sender_.active() &&
      !should_send_snapshot(context, node_status, sender_.to(), sender_.index())) {
    sender_.end(context.store);
  }
  if (sender_.active() && sender_.is_ignored(context.now, context.options.election_timeout_max *
                                                              kSnapshotSilenceTimeouts)) {
    abort_snapshot_send(context, SnapshotAbortReason::silent);
  }
  if (!refused_.peer.nobody() &&
      (in_pieces() || !should_send_snapshot(context, node_status, refused_.peer, snapshot))) {
    refused_ = {};  // The install is possible now, or is not needed any more.
  }
  if (context.leads() && !sender_.active() && node_status.has_snapshot &&
      refused_.index != snapshot) {
    begin_install(context, membership, node_status);
  }
  if (sender_.active()) send_part(context, in_pieces());
}

/// Serves followers round-robin, so that an unresponsive one cannot starve the others.
void CatchUp::begin_install(const Context& context, const Membership& membership,
                            const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(node_status.has_snapshot);
  const auto waits = [&](NodeId voter) {
    if (context.peers().epoch(voter) == 0) return false;
    if (!should_send_snapshot(context, node_status, voter, context.store.snapshot())) return false;
    const Duration silence = context.now - context.raft->progress(voter).last_contact;
    const bool answers = rebuilds_.needed_by(voter) != LogIndex{} ||
                         silence < context.options.election_timeout_max * 2;
    return answers && laggards_.may_begin(voter, context.now, context.store.is_quiet());
  };
  const auto& voters = context.members.ids();
  const auto after = std::ranges::upper_bound(voters, last_helped_);
  auto next = std::find_if(after, voters.end(), waits);
  if (next == voters.end()) next = std::find_if(voters.begin(), after, waits);
  if (next == voters.end() || !waits(*next)) return;
  last_helped_ = *next;
  sender_.begin(*next, membership.directories().own(), context.now, context.store);
}

/// `in_pieces` is true if all members accept a large state split across several chunks.
void CatchUp::send_part(const Context& context, bool in_pieces) {
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(sender_.active());
  const u64 piece_bytes =
      in_pieces
          ? std::max(kPieceBytesMin, context.options.bounds.state_bytes_max / kChunksPerMaxState)
          : UINT64_MAX;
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
  if (part->piece) {
    SNOWFLK_ASSERT(in_pieces);
    return context.send(
        to, wire::InstallState{
                .part = message, .offset = part->piece->offset, .hash = part->piece->hash});
  }
  if (wire::kFrameHeaderBytes + trace::encoded_size(message) <= wire::kFrameBytesMax) {
    return context.send(to, message);
  }
  refused_ = {
      .peer = to,
      .index = index,
      .reason = text_of(std::vector{to}) + " needs a snapshot, and gets none: a state of more " +
                "than 8 MiB can be sent only when all members run snowflk 0.2. Upgrade them"};
  sender_.end(context.store);
}

/// The follower keeps what it has received, so a later transfer may resume from there.
void CatchUp::abort_snapshot_send(const Context& context, SnapshotAbortReason why) {
  SNOWFLK_ASSERT(sender_.active());
  const Instant now = context.now;
  const NodeId follower = sender_.to();
  context.emit(SnapshotSendAborted{.member = follower, .why = why});
  const Instant later = now + context.options.election_timeout_max * kSnapshotBackoffTimeouts;
  laggards_.give_up(follower, why == SnapshotAbortReason::no_room ? now : later, later);
  // Even an idle leader waits for a heartbeat interval before it tries again.
  Instant& until = laggards_.of(follower).no_snapshot_until;
  until = std::max(until, now + context.options.heartbeat_interval);
  sender_.end(context.store);
  SNOWFLK_ASSERT(!sender_.active());
}

/// Tracks how long each follower has lagged, and sends `FollowerBehind` to those that may be out of
/// space.
void CatchUp::watch_followers(const Context& context, const Membership& membership,
                              const NodeStatus& node_status) {
  SNOWFLK_ASSERT(context.leads());
  if (!laggards_.is_due(context.now, context.options.heartbeat_interval, context.term())) return;
  const bitcask::Store& store = context.store;
  const raft::Raft& raft = *context.raft;
  const LogIndex commit = raft.commit_index();
  const bool can_rebuild = membership.can_compact(context.options, raft) && !node_status.is_full &&
                           !node_status.is_state_suspect;
  for (const NodeId voter : context.members.ids()) {
    if (voter == context.options.self) continue;
    const raft::Progress& progress = raft.progress(voter);
    std::optional<WallTime>& since = laggards_.of(voter).lacks_since;
    const LogIndex lacked = std::max(progress.match_index, store.floor()).next();
    const bool is_unknown =
        progress.match_index == LogIndex{} && progress.state == raft::ProgressState::probe;
    if (progress.match_index >= commit || is_unknown) {
      since.reset();
    } else if (!since || progress.match_index >= store.floor()) {
      since = lacked <= commit ? store.time_at(lacked) : context.wall;
    }
    // A follower that cannot persist the entries it accepted never replies, so its progress is
    // unknown.
    const bool is_stuck =
        progress.match_index < commit && context.peers().is_full(voter, context.now);
    const bool may_lack_room =
        should_send_snapshot(context, node_status, voter, commit) || is_stuck;
    if (!may_lack_room || !membership.uses(raft, wire::kSinceOf<wire::FollowerBehind>)) continue;
    const LogIndex held = can_rebuild ? quorum_match_without(context, voter) : LogIndex{};
    context.send(voter, wire::FollowerBehind{.held_index = held,
                                             .held_term = raft.log().term_at(held),
                                             .bytes = store.stored_bytes()});
  }
}

/// Returns the last committed index stored on a healthy majority that excludes `follower`, or 0.
LogIndex CatchUp::quorum_match_without(const Context& context, NodeId follower) const {
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(follower != context.options.self);
  const LogIndex held = context.members.majority_reached([&](NodeId voter) {
    const raft::Progress& progress = context.raft->progress(voter);
    const bool is_fit =
        context.now - progress.last_contact < context.options.election_timeout_min &&
        progress.state != raft::ProgressState::snapshot &&
        rebuilds_.needed_by(voter) == LogIndex{} && !context.peers().is_full(voter, context.now);
    const bool counts = voter != follower && (is_fit || voter == context.options.self);
    return counts ? progress.match_index : LogIndex{};
  });
  return std::min(held, context.raft->commit_index());
}

bool CatchUp::on_reply(const Context& context, NodeId from,
                       const wire::InstallSnapshotReply& reply) {
  if (!context.leads() || reply.term != context.term()) return false;
  if (reply.installed) {
    if (reply.last_included_index >= rebuilds_.needed_by(from)) rebuilds_.forget(from);
    return true;
  }
  if (sender_.to() == from && sender_.index() == reply.last_included_index) {
    sender_.wants(reply.next_part, context.now);
  }
  return false;
}

void CatchUp::on_no_room(const Context& context, NodeId from,
                         const wire::NoDiskSpace& peer_message) {
  if (!context.leads() || !context.members.has(from)) return;
  Laggards::Follower& follower = laggards_.of(from);
  if (context.now >= follower.no_log_until) context.emit(MemberOutOfSpace{.member = from});
  follower.no_log_until = context.now + context.options.election_timeout_max;
  if (!peer_message.for_snapshot) return;
  follower.no_snapshot_until = follower.no_log_until;
  if (sender_.to() == from) abort_snapshot_send(context, SnapshotAbortReason::no_room);
}

bool CatchUp::on_rebuild(const Context& context, const Membership& membership, NodeId from,
                         const wire::Rebuild& request) {
  context.peers().set_rebuilding_until(from, context.now + context.options.election_timeout_max);
  if (!context.leads() || !membership.can_compact(context.options, *context.raft)) return false;
  if (request.members != wire::members_hash(context.options.voters)) return false;
  if (!context.members.has(from)) return false;
  const LogEnd end{context.raft->log().last_term(), context.raft->log().last_index()};
  // The corrupt node may have acknowledged entries from a later leader, so step down. Even if it
  // has not, the rebuild needs a leader with a high enough term, which requires an election.
  if (request.last_term > end.term) return true;
  const Instant until =
      context.now + context.options.election_timeout_max * kRebuildRequestTimeouts;
  const LogEnd needed = rebuilds_.ask(from, request.token, end, until);
  context.send(from, wire::RebuildReply{.token = request.token,
                                        .last_log_term = needed.term,
                                        .last_log_index = needed.index});
  return false;
}

ReadResult CatchUp::on_read(const Context& context, const ReadDone& input) {
  const bitcask::ReadStatus status =
      sender_.on_read(input.id, input.bytes, context.store, context.out());
  if (status == bitcask::ReadStatus::not_mine || status == bitcask::ReadStatus::taken) {
    return {status};
  }
  if (status == bitcask::ReadStatus::rot &&
      sender_.corrupt_record_is_live(context.records().keydir())) {
    return ReadResult::of(status, sender_);
  }
  sender_.end(context.store);  // The transfer is restarted later.
  return {status};
}

}  // namespace snowflk::node

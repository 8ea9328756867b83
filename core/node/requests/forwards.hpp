// Tracks commands that were forwarded to the leader and await its reply.
//
// If the stream breaks, this node cannot tell whether the leader received a command, so its outcome
// is unknown. Only commands that were definitely rejected are retried.
//
// A client's commands must take effect in order. All its pending commands therefore use the same
// stream, and a rejected command is retried only if all its later commands were rejected too.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/node/outbox/origin.hpp"
#include "core/node/requests/parked_requests.hpp"

namespace snowflk::node {

struct ForwardedCommand {
  ForwardId id;
  NodeId leader;
  u64 epoch = 0;
  Origin origin;
  std::vector<std::byte> command;
  Instant deadline;
  Instant request_arrived_at;  // from the client, so before any earlier attempt
  bool refused = false;        // rejected; waits for the replies to the client's later commands
  // If set, a retry could reorder this command after a later one from the same client.
  bool later_command_may_have_run = false;
  void release() { release_if_large(command); }
  SNOWFLK_STATE(id, leader, epoch, origin, command, deadline, request_arrived_at, refused,
                later_command_may_have_run);
};

class ForwardedCommands {
 public:
  [[nodiscard]] bool empty() const { return pending_forwards_.empty(); }
  [[nodiscard]] std::size_t size() const { return pending_forwards_.size(); }
  /// Returns the id that the answer will carry. REQUIRES: !would_reorder(origin, leader, epoch).
  ForwardId add(NodeId leader, u64 epoch, const Origin& origin, Bytes command, Instant deadline,
                Instant request_arrived_at = {});
  /// Whether a new command sent to `leader` on stream `epoch` could overtake pending commands from
  /// the same client. If so, it must wait.
  [[nodiscard]] bool would_reorder(const Origin& origin, NodeId leader, u64 epoch) const;

  /// The sort key in the queue of parked requests. A rejected command is retried before all
  /// requests that arrived after it.
  [[nodiscard]] static u64 retry_sort_key(const ForwardedCommand& forwarded) {
    return forwarded.id.value * 2;
  }
  [[nodiscard]] u64 next_retry_sort_key() const { return last_forward_id_.value * 2 + 1; }

  /// Returns the command that awaits this reply, or null. Valid until the next mutation.
  [[nodiscard]] const ForwardedCommand* find(NodeId leader, ForwardId id) const;
  /// Removes an answered command. The client's earlier commands can no longer be retried, so this
  /// calls `fail` for those that were rejected.
  template <class Fail>
  void on_answered(ForwardId id, Fail fail) {
    const ClientId client = get_by_id(id).origin.client;
    remove_if([&](ForwardedCommand& pending) {
      if (pending.id >= id || !pending.origin.is_client(client)) return pending.id == id;
      pending.later_command_may_have_run = true;
      if (pending.refused) fail(pending);
      return pending.refused;
    });
  }
  /// Marks a command as rejected because the leader has changed. It is held until the client's
  /// later commands are answered. Calls `retry`, in order, for each command that can now be
  /// retried.
  template <class Retry>
  void refused(ForwardId id, Retry retry) {
    const ClientId client = get_by_id(id).origin.client;
    get_by_id(id).refused = true;
    has_rejected_forward_ = true;
    const ForwardId last_unanswered_id = last_unanswered(client);
    remove_if([&](const ForwardedCommand& pending) {
      if (!pending.origin.is_client(client) || pending.id <= last_unanswered_id) return false;
      retry(pending);
      return true;
    });
  }

  /// Removes the commands sent to `peer` on broken streams up to `epoch`, calling `fail` for
  /// each.
  template <class Fail>
  void on_stream_broken(NodeId peer, u64 epoch, Fail fail) {
    remove_if([&](const ForwardedCommand& forwarded) {
      if (forwarded.leader != peer || forwarded.epoch > epoch) return false;
      fail(forwarded);
      return true;
    });
  }

  /// Records the current leader. Commands sent to previous leaders fail at `until`, so that a
  /// crashed or partitioned one does not keep clients waiting. Pass kNever until the new leader has
  /// committed an entry, since their outcomes are undecided before that.
  void set_leader(NodeId leader, Instant until) {
    if (leader == leader_ && old_leader_deadline_set_) return;
    leader_ = leader;
    old_leader_deadline_set_ = until != kNever || pending_forwards_.empty();
    old_leader_reply_deadline_ = pending_forwards_.empty() ? kNever : until;
  }

  template <class Fail>
  void expire(Instant now, Fail fail) {
    while (!pending_forwards_.empty() && pending_forwards_.front().deadline <= now) {
      fail(pending_forwards_.front());
      pending_forwards_.pop_front();
    }
    if (old_leader_reply_deadline_ > now) return;
    old_leader_reply_deadline_ = kNever;
    remove_if([&](const ForwardedCommand& forwarded) {
      if (forwarded.leader == leader_) return false;
      fail(forwarded);
      return true;
    });
  }

  void forget(ClientId client) {
    remove_if(
        [&](const ForwardedCommand& forwarded) { return forwarded.origin.is_client(client); });
  }

  [[nodiscard]] Instant deadline() const {
    if (pending_forwards_.empty()) return kNever;
    return std::min(pending_forwards_.front().deadline, old_leader_reply_deadline_);
  }

 private:
  [[nodiscard]] ForwardedCommand& get_by_id(ForwardId id);
  /// Returns the client's last unanswered command, or 0 if all were rejected.
  [[nodiscard]] ForwardId last_unanswered(ClientId client) const;
  template <class Predicate>
  void remove_if(Predicate predicate) {
    has_rejected_forward_ = false;
    pending_forwards_.remove_if([&](ForwardedCommand& pending) {
      const bool should_remove = predicate(pending);
      if (!should_remove && pending.refused) has_rejected_forward_ = true;
      return should_remove;
    });
  }

  Ring<ForwardedCommand> pending_forwards_;
  NodeId leader_;                               // most recent known leader
  Instant old_leader_reply_deadline_ = kNever;  // deadline for replies from previous leaders
  bool old_leader_deadline_set_ = false;
  ForwardId last_forward_id_;
  ForwardId first_id_on_stream_;       // all commands from this one on went to the same stream
  bool has_rejected_forward_ = false;  // if false, no pending command is marked as rejected
  SNOWFLK_STATE(pending_forwards_, leader_, old_leader_reply_deadline_, old_leader_deadline_set_,
                last_forward_id_, first_id_on_stream_, has_rejected_forward_);
};

}  // namespace snowflk::node

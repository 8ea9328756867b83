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
#include "core/node/requests/parking.hpp"

namespace snowflk::node {

struct Forwarded {
  ForwardId id;
  NodeId leader;
  u64 epoch = 0;
  Origin origin;
  std::vector<std::byte> command;
  Instant deadline;
  bool refused = false;    // rejected; waits for the replies to the client's later commands
  bool overtaken = false;  // a later command from the same client may have been executed
  void release() { release_if_large(command); }
  SNOWFLK_STATE(id, leader, epoch, origin, command, deadline, refused, overtaken);
};

class Forwards {
 public:
  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  /// Returns the id that the answer will carry. REQUIRES: !would_reorder(origin, leader, epoch).
  ForwardId add(NodeId leader, u64 epoch, const Origin& origin, Bytes command, Instant deadline);
  /// Whether a new command sent to `leader` on stream `epoch` could overtake pending commands from
  /// the same client. If so, it must wait.
  [[nodiscard]] bool would_reorder(const Origin& origin, NodeId leader, u64 epoch) const;

  /// The sort key in the queue of parked requests. A rejected command is retried before all
  /// requests that arrived after it.
  [[nodiscard]] static u64 rank_of(const Forwarded& forwarded) { return forwarded.id.value * 2; }
  [[nodiscard]] u64 next_rank() const { return last_.value * 2 + 1; }

  /// Returns the command that awaits this reply, or null. Valid until the next mutation.
  [[nodiscard]] const Forwarded* find(NodeId leader, ForwardId id) const;
  /// Removes an answered command. The client's earlier commands can no longer be retried, so this
  /// calls `give_up` for those that were rejected.
  template <class GiveUp>
  void answered(ForwardId id, GiveUp give_up) {
    const ClientId client = with(id).origin.client;
    remove_if([&](Forwarded& one) {
      if (one.id >= id || !one.origin.is_client(client)) return one.id == id;
      one.overtaken = true;
      if (one.refused) give_up(one);
      return one.refused;
    });
  }
  /// Marks a command as rejected because the leader has changed. It is held until the client's
  /// later commands are answered. Calls `again`, in order, for each command that can now be
  /// retried.
  template <class Again>
  void refused(ForwardId id, Again again) {
    const ClientId client = with(id).origin.client;
    with(id).refused = true;
    has_refused_ = true;
    const ForwardId unanswered = last_unanswered(client);
    remove_if([&](const Forwarded& one) {
      if (!one.origin.is_client(client) || one.id <= unanswered) return false;
      again(one);
      return true;
    });
  }

  /// Removes the commands sent to `peer` on broken streams up to `epoch`, calling `give_up` for
  /// each.
  template <class GiveUp>
  void broken(NodeId peer, u64 epoch, GiveUp give_up) {
    remove_if([&](const Forwarded& forwarded) {
      if (forwarded.leader != peer || forwarded.epoch > epoch) return false;
      give_up(forwarded);
      return true;
    });
  }

  /// Records the current leader. After a change, previous leaders have until `until` to reply, so
  /// that a crashed or partitioned one does not keep clients waiting. Pass kNever while they cannot
  /// know the outcomes yet; a later call then sets the deadline.
  void followed(NodeId leader, Instant until) {
    if (leader == leader_ && has_set_limit_) return;
    leader_ = leader;
    has_set_limit_ = until != kNever || waiting_.empty();
    superseded_until_ = waiting_.empty() ? kNever : until;
  }

  template <class GiveUp>
  void expire(Instant now, GiveUp give_up) {
    while (!waiting_.empty() && waiting_.front().deadline <= now) {
      give_up(waiting_.front());
      waiting_.pop_front();
    }
    if (superseded_until_ > now) return;
    superseded_until_ = kNever;
    remove_if([&](const Forwarded& forwarded) {
      if (forwarded.leader == leader_) return false;
      give_up(forwarded);
      return true;
    });
  }

  void forget(ClientId client) {
    remove_if([&](const Forwarded& forwarded) { return forwarded.origin.is_client(client); });
  }

  [[nodiscard]] Instant deadline() const {
    if (waiting_.empty()) return kNever;
    return std::min(waiting_.front().deadline, superseded_until_);
  }

 private:
  [[nodiscard]] Forwarded& with(ForwardId id);
  /// Returns the client's last unanswered command, or 0 if all were rejected.
  [[nodiscard]] ForwardId last_unanswered(ClientId client) const;
  template <class Unwanted>
  void remove_if(Unwanted unwanted) {
    has_refused_ = false;
    waiting_.remove_if([&](Forwarded& one) {
      const bool should_remove = unwanted(one);
      if (!should_remove && one.refused) has_refused_ = true;
      return should_remove;
    });
  }

  Ring<Forwarded> waiting_;
  NodeId leader_;                      // most recent known leader
  Instant superseded_until_ = kNever;  // deadline for replies from previous leaders
  bool has_set_limit_ = false;
  ForwardId last_;
  ForwardId run_;             // all commands from this one on went to the same stream
  bool has_refused_ = false;  // false guarantees that no pending command is marked as rejected
  SNOWFLK_STATE(waiting_, leader_, superseded_until_, has_set_limit_, last_, run_, has_refused_);
};

}  // namespace snowflk::node

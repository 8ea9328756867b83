// The commands that this node has forwarded for its clients, until the leader answers.
//
// If the stream to the leader breaks, this node cannot tell whether the leader has the command, so
// its outcome is unknown. Only a command that the other node has refused is forwarded again.
//
// The commands of a client take effect in their order. So all that are here went to one stream, and
// a refused one is sent again only if all later ones were refused too.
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
  bool refused = false;    // It waits for the answers to later commands of its client.
  bool overtaken = false;  // A later command of its client may have been carried out.
  void release() { release_if_large(command); }
  SNOWFLK_STATE(id, leader, epoch, origin, command, deadline, refused, overtaken);
};

class Forwards {
 public:
  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  /// Returns the id that the answer will carry. REQUIRES: !has_others(origin, leader, epoch).
  ForwardId add(NodeId leader, u64 epoch, const Origin& origin, Bytes command, Instant deadline);
  /// Whether the client has commands here that one for `leader` on the stream `epoch` could
  /// overtake. That one must wait then.
  [[nodiscard]] bool has_others(const Origin& origin, NodeId leader, u64 epoch) const;

  /// The order of requests while they are parked: a command that is refused goes before all that
  /// came after it.
  [[nodiscard]] static u64 rank_of(const Forwarded& forwarded) { return forwarded.id.value * 2; }
  [[nodiscard]] u64 next_rank() const { return last_.value * 2 + 1; }

  /// The command that waits for this answer; null: none does. Borrowed until the next change.
  [[nodiscard]] const Forwarded* find(NodeId leader, ForwardId id) const;
  /// The command has its outcome, and is removed. Earlier ones of its client can no longer be sent
  /// again: calls give_up(forwarded) for those that were refused.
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
  /// The command was refused because another node leads. It stays until no later command of its
  /// client is unanswered. Calls again(forwarded) for those that need not stay, in their order.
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

  /// The streams to `peer` up to `epoch` are broken: calls give_up(forwarded) for each command that
  /// was sent on them.
  template <class GiveUp>
  void broken(NodeId peer, u64 epoch, GiveUp give_up) {
    remove_if([&](const Forwarded& forwarded) {
      if (forwarded.leader != peer || forwarded.epoch > epoch) return false;
      give_up(forwarded);
      return true;
    });
  }

  /// `leader` leads now. If it is a new one, the leaders before it have until `until` to answer:
  /// one that is gone, or does not yet know that it was deposed, would keep our clients waiting.
  /// kNever: they cannot know the outcomes yet, and a later call gives the time.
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
  /// 0: all commands of the client were refused.
  [[nodiscard]] ForwardId last_unanswered(ClientId client) const;
  template <class Unwanted>
  void remove_if(Unwanted unwanted) {
    has_refused_ = false;
    waiting_.remove_if([&](Forwarded& one) {
      const bool goes = unwanted(one);
      if (!goes && one.refused) has_refused_ = true;
      return goes;
    });
  }

  Ring<Forwarded> waiting_;
  NodeId leader_;                      // the newest one known
  Instant superseded_until_ = kNever;  // until when older leaders may answer
  bool has_set_limit_ = false;
  ForwardId last_;
  ForwardId run_;             // all commands from this one on went to the same stream
  bool has_refused_ = false;  // false: none of them is refused
  SNOWFLK_STATE(waiting_, leader_, superseded_until_, has_set_limit_, last_, run_, has_refused_);
};

}  // namespace snowflk::node

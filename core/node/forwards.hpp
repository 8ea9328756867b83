// The commands that this node has forwarded for its clients, until the leader answers.
//
// If the stream to the leader breaks, this node cannot tell whether the leader has the command, so
// its outcome is unknown. Only a command that the other node has refused is forwarded again.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "core/node/limits.hpp"
#include "core/node/origin.hpp"

namespace snowflk::node {

struct Forwarded {
  ForwardId id;
  NodeId leader;
  u64 epoch = 0;
  Origin origin;
  std::vector<std::byte> command;  // empty: it is too large to be kept
  Instant deadline;
  bool overtaken = false;  // A later command of its client is under way, or was carried out.
  SNOWFLK_STATE(id, leader, epoch, origin, command, deadline, overtaken);
};

class Forwards {
 public:
  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  [[nodiscard]] std::size_t size() const { return waiting_.size(); }
  /// Returns the id that the answer will carry.
  ForwardId add(NodeId leader, u64 epoch, const Origin& origin, Bytes command, Instant deadline) {
    overtake(origin);
    last_.value += 1;
    Forwarded& forwarded = waiting_.extend();
    forwarded.id = last_;
    forwarded.leader = leader;
    forwarded.epoch = epoch;
    forwarded.origin = origin;
    const bool kept = command.size() <= limits::kKeptCommandBytesMax;
    forwarded.command.assign(command.begin(), kept ? command.end() : command.begin());
    forwarded.deadline = deadline;
    forwarded.overtaken = false;
    return last_;
  }
  /// To be called before a command of `origin` is proposed or sent.
  void overtake(const Origin& origin) {
    if (origin.kind != Origin::Kind::client) return;
    for (std::size_t at = waiting_.size(); at > 0; --at) {
      Forwarded& before = waiting_[at - 1];
      if (!before.origin.is_client(origin.client)) continue;
      before.overtaken = true;  // Those before it are so already.
      return;
    }
  }

  /// The order of requests while they are parked: a command that is refused goes before all that
  /// came after it.
  [[nodiscard]] static u64 rank_of(const Forwarded& forwarded) { return forwarded.id.value * 2; }
  [[nodiscard]] u64 next_rank() const { return last_.value * 2 + 1; }

  /// Calls answer(forwarded) for the command with `id` and removes it. Does nothing if no client
  /// waits for it any more.
  template <class Answer>
  void answered(NodeId leader, ForwardId id, Answer answer) {
    for (std::size_t at = 0; at < waiting_.size(); ++at) {
      const Forwarded& forwarded = waiting_[at];
      if (forwarded.id != id || forwarded.leader != leader) continue;
      answer(forwarded);
      return remove(id);
    }
  }

  /// The streams to `peer` up to `epoch` are broken: calls unknown(forwarded) for each command that
  /// was sent on them.
  template <class Unknown>
  void broken(NodeId peer, u64 epoch, Unknown unknown) {
    waiting_.remove_if([&](const Forwarded& forwarded) {
      if (forwarded.leader != peer || forwarded.epoch > epoch) return false;
      unknown(forwarded);
      return true;
    });
  }

  /// `leader` leads now. If it is a new one, the leaders before it have until `until` to answer:
  /// one that is gone, or does not yet know that it was deposed, would keep our clients waiting.
  void followed(NodeId leader, Instant until) {
    if (leader == leader_) return;
    leader_ = leader;
    superseded_until_ = waiting_.empty() ? kNever : until;
  }

  template <class Unknown>
  void expire(Instant now, Unknown unknown) {
    while (!waiting_.empty() && waiting_.front().deadline <= now) {
      unknown(waiting_.front());
      waiting_.pop_front();
    }
    if (superseded_until_ > now) return;
    superseded_until_ = kNever;
    waiting_.remove_if([&](const Forwarded& forwarded) {
      if (forwarded.leader == leader_) return false;
      unknown(forwarded);
      return true;
    });
  }

  void forget(ClientId client) {
    waiting_.remove_if(
        [&](const Forwarded& forwarded) { return forwarded.origin.is_client(client); });
  }

  [[nodiscard]] Instant deadline() const {
    if (waiting_.empty()) return kNever;
    return std::min(waiting_.front().deadline, superseded_until_);
  }

 private:
  void remove(ForwardId id);

  Ring<Forwarded> waiting_;
  NodeId leader_;                      // the newest one known
  Instant superseded_until_ = kNever;  // until when older leaders may answer
  ForwardId last_;
  SNOWFLK_STATE(waiting_, leader_, superseded_until_, last_);
};

}  // namespace snowflk::node

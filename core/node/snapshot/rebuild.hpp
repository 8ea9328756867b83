// Rebuild: a node that cannot be repaired in place replaces all its data with the leader's
// snapshot.
//
// The cluster relies on the entries that the node has acknowledged, but the node no longer knows
// which those are. It does know its term, and it acknowledges nothing further. It therefore asks a
// leader of that term or a later one for the leader's last log position. A snapshot that reaches
// this position is committed, and at least as up-to-date as the corrupt log (§5.4.1), so installing
// it loses no committed entry.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

/// The last position of a log, ordered by the up-to-date rule of §5.4.1.
struct LogEnd {
  Term term{};
  LogIndex index{};
  SNOWFLK_STATE(term, index);
  friend constexpr auto operator<=>(const LogEnd&, const LogEnd&) = default;
};

/// Rebuild state on the corrupt node.
struct Rebuild {
  u64 token = 0;
  Instant ask_at = kNever;         // time of the next request; kNever if no rebuild is needed yet
  std::optional<LogEnd> needed{};  // position that the snapshot must reach, according to a leader
  Term sender_term{};              // term of the leader that is sending the snapshot
  SNOWFLK_STATE(token, ask_at, needed, sender_term);

  /// The position from any one reply is sufficient, so keep the lowest.
  void record_reply(const wire::RebuildReply& reply) {
    const LogEnd end{reply.last_log_term, reply.last_log_index};
    if (reply.token == token) needed = std::min(needed.value_or(end), end);
  }
  [[nodiscard]] bool accepts(const LogEnd& snapshot) const { return needed && snapshot >= *needed; }
};

/// The rebuild requests that a leader has answered.
class RebuildRequests {
 public:
  /// Returns the position that the node's snapshot must reach: the leader's log `end` when `token`
  /// was first seen. The request expires at `until`.
  LogEnd register_request(NodeId node, u64 token, const LogEnd& end, Instant until) {
    const auto existing = std::ranges::find(asked_, node, &PendingRebuild::node);
    const bool same_token = existing != asked_.end() && existing->token == token;
    const LogEnd needed = same_token ? existing->needed : end;
    forget(node);
    asked_.push_back({.node = node, .token = token, .needed = needed, .until = until});
    return needed;
  }
  void forget(NodeId node) {
    std::erase_if(asked_, [&](const PendingRebuild& pending) { return pending.node == node; });
  }
  /// Removes requests that have expired or were answered in another term.
  void expire(Instant now, Term term) {
    std::erase_if(asked_, [&](const PendingRebuild& pending) {
      return pending.until <= now || pending.needed.term != term;
    });
  }

  /// The index that a snapshot for `node` must reach, or 0 if it has not requested a rebuild.
  [[nodiscard]] LogIndex required_index_for(NodeId node) const {
    const auto existing = std::ranges::find(asked_, node, &PendingRebuild::node);
    return existing == asked_.end() ? LogIndex{} : existing->needed.index;
  }
  /// Whether a snapshot at `next` would satisfy a request that the snapshot at `last` does not.
  [[nodiscard]] bool needs_newer_snapshot(LogIndex last, LogIndex next) const {
    return std::ranges::any_of(asked_, [&](const PendingRebuild& pending) {
      return last < pending.needed.index && pending.needed.index <= next;
    });
  }

 private:
  struct PendingRebuild {
    NodeId node;
    u64 token = 0;
    LogEnd needed;
    Instant until;
    SNOWFLK_STATE(node, token, needed, until);
  };
  std::vector<PendingRebuild> asked_;
  SNOWFLK_STATE(asked_);
};

}  // namespace snowflk::node

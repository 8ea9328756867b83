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
  Instant next_rebuild_request_at = kNever;  // kNever if no rebuild is needed yet
  std::optional<LogEnd> required_log_end{};  // what the snapshot must reach, according to a leader
  Term sender_term{};                        // term of the leader that is sending the snapshot
  SNOWFLK_STATE(token, next_rebuild_request_at, required_log_end, sender_term);

  /// A snapshot is safe if it reaches the log position in any leader's reply, so keep the lowest.
  void record_reply(const wire::RebuildReply& reply) {
    const LogEnd end{reply.last_log_term, reply.last_log_index};
    if (reply.token == token) required_log_end = std::min(required_log_end.value_or(end), end);
  }
  [[nodiscard]] bool accepts_snapshot_up_to(const LogEnd& snapshot) const {
    return required_log_end && snapshot >= *required_log_end;
  }
};

/// The rebuild requests that a leader has answered.
class RebuildRequests {
 public:
  /// Returns the position that the node's snapshot must reach: the leader's log `end` when `token`
  /// was first seen. The request expires at `until`.
  LogEnd register_request(NodeId node, u64 token, const LogEnd& end, Instant until) {
    const auto existing = std::ranges::find(pending_rebuilds_, node, &PendingRebuild::node);
    const bool same_token = existing != pending_rebuilds_.end() && existing->token == token;
    const LogEnd required_log_end = same_token ? existing->required_log_end : end;
    forget(node);
    pending_rebuilds_.push_back(
        {.node = node, .token = token, .required_log_end = required_log_end, .until = until});
    return required_log_end;
  }
  void forget(NodeId node) {
    std::erase_if(pending_rebuilds_,
                  [&](const PendingRebuild& pending) { return pending.node == node; });
  }
  /// Removes requests that have expired or were answered in another term.
  void expire(Instant now, Term term) {
    std::erase_if(pending_rebuilds_, [&](const PendingRebuild& pending) {
      return pending.until <= now || pending.required_log_end.term != term;
    });
  }

  /// The index that a snapshot for `node` must reach, or 0 if it has not requested a rebuild.
  [[nodiscard]] LogIndex required_index_for(NodeId node) const {
    const auto existing = std::ranges::find(pending_rebuilds_, node, &PendingRebuild::node);
    return existing == pending_rebuilds_.end() ? LogIndex{} : existing->required_log_end.index;
  }
  /// Whether a snapshot at `next` would satisfy a request that the snapshot at `last` does not.
  [[nodiscard]] bool needs_newer_snapshot(LogIndex last, LogIndex next) const {
    return std::ranges::any_of(pending_rebuilds_, [&](const PendingRebuild& pending) {
      return last < pending.required_log_end.index && pending.required_log_end.index <= next;
    });
  }

 private:
  struct PendingRebuild {
    NodeId node;
    u64 token = 0;
    LogEnd required_log_end;
    Instant until;
    SNOWFLK_STATE(node, token, required_log_end, until);
  };
  std::vector<PendingRebuild> pending_rebuilds_;
  SNOWFLK_STATE(pending_rebuilds_);
};

}  // namespace snowflk::node

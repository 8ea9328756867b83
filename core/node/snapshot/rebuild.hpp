// A node whose damage cannot be patched replaces all its data by a snapshot of the leader.
//
// Others count on the entries that it has acknowledged, and it no longer knows which those are. But
// it knows its term, and it acknowledges nothing more. So it asks a leader of that term or a later
// one where its log ends. A snapshot that reaches so far is at least as up-to-date as the damaged
// log (§5.4.1), and is committed. With it, the node keeps every promise.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

/// Ordered as §5.4.1 orders logs.
struct LogEnd {
  Term term{};
  LogIndex index{};
  SNOWFLK_STATE(term, index);
  friend constexpr auto operator<=>(const LogEnd&, const LogEnd&) = default;
};

/// What the damaged node knows. A copyable value.
struct Rebuild {
  u64 token = 0;
  Instant ask_at = kNever;         // never: no snapshot is wanted yet
  std::optional<LogEnd> needed{};  // as a leader has answered
  Term sender_term{};              // of the leader whose parts come
  SNOWFLK_STATE(token, ask_at, needed, sender_term);

  /// Reaching the log end of any one answer is enough, so the lowest counts.
  void hear(const wire::RebuildReply& reply) {
    const LogEnd end{reply.last_log_term, reply.last_log_index};
    if (reply.token == token) needed = std::min(needed.value_or(end), end);
  }
  [[nodiscard]] bool accepts(const LogEnd& snapshot) const { return needed && snapshot >= *needed; }
};

/// What a leader has answered to damaged nodes. A copyable value.
class Rebuilds {
 public:
  /// Returns the log end that the node's snapshot must reach: `end`, that of the leader's log, when
  /// the token was first seen. The request is forgotten at `until`.
  LogEnd ask(NodeId node, u64 token, const LogEnd& end, Instant until) {
    const auto known = std::ranges::find(asked_, node, &Asked::node);
    const bool same = known != asked_.end() && known->token == token;
    const LogEnd needed = same ? known->needed : end;
    forget(node);
    asked_.push_back({.node = node, .token = token, .needed = needed, .until = until});
    return needed;
  }
  void forget(NodeId node) {
    std::erase_if(asked_, [&](const Asked& asked) { return asked.node == node; });
  }
  /// Also forgets what was answered in other terms.
  void expire(Instant now, Term term) {
    std::erase_if(asked_, [&](const Asked& asked) {
      return asked.until <= now || asked.needed.term != term;
    });
  }

  /// The entry that a snapshot for `node` must include; 0: it has not asked.
  [[nodiscard]] LogIndex needed_by(NodeId node) const {
    const auto known = std::ranges::find(asked_, node, &Asked::node);
    return known == asked_.end() ? LogIndex{} : known->needed.index;
  }
  /// Whether a snapshot up to `next` would serve a node that one up to `last` does not.
  [[nodiscard]] bool waits_for(LogIndex last, LogIndex next) const {
    return std::ranges::any_of(asked_, [&](const Asked& asked) {
      return last < asked.needed.index && asked.needed.index <= next;
    });
  }

 private:
  struct Asked {
    NodeId node;
    u64 token = 0;
    LogEnd needed;
    Instant until;
    SNOWFLK_STATE(node, token, needed, until);
  };
  std::vector<Asked> asked_;
  SNOWFLK_STATE(asked_);
};

}  // namespace snowflk::node

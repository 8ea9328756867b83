// A copy of the state that a user's Raft reports. Changes after each call are translated into
// core/raft events, so that the same checkers and reports work for both.
#pragma once

#include "sim/base/replica_state.hpp"
#include "sim/base/step_view.hpp"
#include "sim/systems/in_memory/in_memory_step.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

/// Reports a violation for states that no Raft can have. The caller prefixes it with "node N".
class RaftMirror {
 public:
  Finding start(const InMemoryStep& step, const AnyServer& server, Incarnation incarnation);
  /// Refreshes the mirror after a callback. `from` is the sender of the handled message, and
  /// `first_written_index` the first log index written; each is 0 if there is none.
  Finding update(const InMemoryStep& step, const AnyServer& server, NodeId from,
                 LogIndex first_written_index);
  /// Refreshes the commit index, after update().
  Finding update_commit(const InMemoryStep& step, const AnyServer& server);

  [[nodiscard]] RaftView view() const { return {role_, term_, vote_, leader_, commit_, &log_}; }
  /// The next and match index that a leader reports per follower; empty for other roles.
  [[nodiscard]] const auto& progress() const { return progress_; }
  /// The commit index as last reported. Unlike the one in view(), it may move backwards.
  [[nodiscard]] u64 reported_commit() const { return reported_commit_; }

 private:
  [[nodiscard]] Finding validate_status(const InMemoryStep& step,
                                        const protocol::Status& status) const;
  /// Updates the role, term, vote and leader. Returns true if the node just became leader.
  bool update_role_and_term(const InMemoryStep& step, const protocol::Status& status, NodeId from);
  LogIndex last_unchanged_index(const InMemoryStep& step, const AnyServer& server,
                                const protocol::Status& status, LogIndex first_written_index);
  Finding read_entries_up_to(const InMemoryStep& step, const AnyServer& server, LogIndex last);

  raft::Role role_ = raft::Role::follower;
  Term term_;
  NodeId vote_;
  NodeId leader_;
  LogIndex commit_;
  raft::Log log_;
  u64 recheck_cursor_ = 0;  // round-robin cursor for rechecking old entries
  protocol::Entry entry_;   // scratch buffer
  std::vector<std::pair<NodeId, protocol::Progress>> progress_;
  u64 reported_commit_ = 0;
  SNOWFLK_STATE(role_, term_, vote_, leader_, commit_, log_, recheck_cursor_,
                SNOWFLK_NOT_STATE(entry_), SNOWFLK_NOT_STATE(progress_),
                SNOWFLK_NOT_STATE(reported_commit_));
};

}  // namespace snowflk::sim

// The Raft state that any node exposes to reports, fault injection and convergence checks.
#pragma once

#include <optional>

#include "core/raft/raft.hpp"

namespace snowflk::sim {

/// `log` is valid until the node's next step.
struct RaftView {
  raft::Role role = raft::Role::follower;
  Term term;
  NodeId vote;
  NodeId leader;  // unset if unknown
  LogIndex commit;
  const raft::Log* log = nullptr;  // never null
};

/// Returns nullopt if `raft` is null.
inline std::optional<RaftView> view_of(const raft::Raft* raft) {
  if (raft == nullptr) return std::nullopt;
  return RaftView{.role = raft->role(),
                  .term = raft->hard_state().current_term,
                  .vote = raft->hard_state().voted_for,
                  .leader = raft->leader(),
                  .commit = raft->commit_index(),
                  .log = &raft->log()};
}

}  // namespace snowflk::sim

// Raft's state as a plain value: everything that decides its next steps, except options and time.
//
// The model checker stores many states and resumes from any of them. Reads, leadership transfers
// and leases are not included.
#pragma once

#include <vector>

#include "core/raft/events.hpp"
#include "core/raft/log.hpp"
#include "core/raft/progress.hpp"
#include "core/raft/quorum.hpp"

namespace snowflk::raft {

struct State {
  HardState hard_state;
  Log log;
  LogIndex commit_index;
  Role role = Role::follower;
  NodeId leader;
  NodeId leader_of_term;  // the leader, even if contact with it was lost
  VoteSet votes;
  std::vector<Progress> progress;  // leader only; one per member
};

}  // namespace snowflk::raft

// What a node tells its Raft of its own options.
#pragma once

#include "core/node/api/options.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

inline raft::Options raft_options(const Options& options) {
  raft::Options raft;
  raft.self = options.self;
  raft.voters = options.voters;
  raft.election_timeout_min = options.election_timeout_min;
  raft.election_timeout_max = options.election_timeout_max;
  raft.heartbeat_interval = options.heartbeat_interval;
  raft.entries_per_message_max = options.entries_per_message_max;
  raft.bytes_per_message_max = options.batch_bytes_max;
  raft.check_quorum = options.check_quorum;
  raft.leader_stickiness = options.leader_stickiness;
  raft.check_expensive_invariants = options.check_expensive_invariants;
  return raft;
}

}  // namespace snowflk::node

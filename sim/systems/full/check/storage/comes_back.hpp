// A node would come back from a power cut now, and from further crashes during that start, with all
// that it has promised. It would also notice a damaged file. The probes run on copies of its disk.
#pragma once

#include "sim/check/raft/promises_kept.hpp"
#include "sim/systems/full/check/state/model_agrees.hpp"
#include "sim/systems/full/check/state/state_digest.hpp"

namespace snowflk::sim {

class World;

/// The checks that know what a node has promised.
struct NodePromises {
  const VoteOnce& votes;
  const AcknowledgedEntries& entries;
  const StateDigest& digests;
  ModelAgrees& model;
  LogIndex applied;  // the last entry that any node has applied
  CheckedProperties& checked;
};

Finding comes_back(const World& world, NodeId id, u64 draw, const NodePromises& promises);

}  // namespace snowflk::sim

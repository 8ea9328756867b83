// Crash-recovery probes, run on copies of a node's disk.
//
// Property "comes_back": after a power loss now, and further crashes during recovery, the node
// restarts with every vote and entry it has acknowledged. Property "damage_is_noticed": if a file
// is also corrupted, the node either recovers all of that or refuses to run. Nodes whose disks are
// already corrupt or ignore syncs are not probed.
#pragma once

#include "sim/checkers/raft/persistent_state.hpp"
#include "sim/systems/full/check/state/model_agrees.hpp"
#include "sim/systems/full/check/state/state_digest.hpp"

namespace snowflk::sim {

class ProbeTrace;
class World;

/// The checkers that know which state a recovered node must still have.
struct RecoveryExpectations {
  const VoteOnce& votes;
  const AcknowledgedEntries& entries;
  const StateDigest& digests;
  ReferenceModelChecker& model;
  LogIndex applied;  // the last entry that any node has applied
  CheckedProperties& checked;
};

Finding probe_crash_recovery(const World& world, NodeId id, u64 probe_seed,
                             const RecoveryExpectations& expectations, ProbeTrace* trace);

}  // namespace snowflk::sim

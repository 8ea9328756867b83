// Checks the messages that a node must reject, and the ids in those that it sends.
#pragma once

#include <array>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// A node rejects messages that no correct peer could have sent (core/raft/contradiction.cpp). This
/// checker verifies that it rejects every such message that the simulator injects
/// (sim/base/forged_messages.hpp), and no others: rejecting a genuine message means that the sender
/// or the receiver has violated a Raft invariant. Corrupt frames are checked separately.
Finding check_contradictions(const StepView& view);

/// Checks that a node's ReadIndex request ids strictly increase, even across restarts. If an id
/// were reused, a delayed reply could cause a stale read. Ids are not compared across a disk
/// replacement.
class MonotonicReadIds {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<raft::ReadId, kNodesMax> last_read_ids_{};  // indexed by node id - 1
};

}  // namespace snowflk::sim

// Checks that LOG_END keeps up with the log. In the page cache it names each batch as soon as that
// is durable. On the disk it does so within a second under load, and when the node is idle or has
// shut down.
//
// The latter is checked only while no disk operation is in flight, so a slow disk causes no false
// alarm. Does not verify that the recorded position is correct: a wrong one surfaces as a false
// corruption report at a later restart.
#pragma once

#include <map>
#include <optional>

#include "sim/base/step_view.hpp"
#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

class LogEndRecorded {
 public:
  /// REQUIRES: the node maintains a LOG_END file.
  Finding observe(const Host& host, const StepView& view);

 private:
  /// Sequence numbers of non-empty batches since the node's last restart.
  struct Progress {
    u64 written_batch = 0;
    u64 durable_batch = 0;
    u64 unrecorded_batch = 0;  // durable but not yet seen in LOG_END, or 0
    Instant unrecorded_since;
    Instant stop_deadline = kNever;

    void track_batches(const StepView& view);
  };
  std::map<NodeId, Progress> progress_by_node_;
};

}  // namespace snowflk::sim

// Checks that LOG_END keeps up with the log: within a second under load, and completely when the
// node is idle or has shut down.
//
// It looks only while no disk operation is in flight, so a slow disk raises no alarm. It does not
// verify that a record is true: a false one makes a later start report corruption that nobody
// injected.
#pragma once

#include <map>
#include <optional>

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

class LogEndRecorded {
 public:
  /// REQUIRES: the node records the end of its log.
  Finding observe(const Host& host, const StepView& view);

 private:
  /// The sequence numbers are those of batches with entries, in the present incarnation.
  struct Progress {
    u64 written = 0;
    u64 durable = 0;
    u64 awaited = 0;  // durable, but not yet seen in the file; 0: none
    Instant awaited_since;
    Instant stop_deadline = kNever;

    void follow(const StepView& view);
  };
  std::map<NodeId, Progress> nodes_;
};

}  // namespace snowflk::sim

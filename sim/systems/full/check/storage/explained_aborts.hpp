// Checks the reason that a leader gives for aborting a snapshot transfer (docs/run/STORAGE.md).
// A later attempt usually succeeds, so a needless abort would otherwise pass. This is a part of the
// property "explained_errors".
#pragma once

#include <array>

#include "sim/base/step_view.hpp"
#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

class ExplainedAborts {
 public:
  Finding observe(const Host& host, const StepView& view);

 private:
  /// The transfer that a node was sending after its last step.
  struct Transfer {
    NodeId to;
    LogIndex index;
    u64 bytes = 0;
    Instant last_reply_at;  // or when the transfer began
  };
  static bool explains(const Host& host, const StepView& view, const Transfer& transfer,
                       node::SnapshotAbortReason reason);

  std::array<Transfer, kNodesMax> transfers_{};
};

}  // namespace snowflk::sim

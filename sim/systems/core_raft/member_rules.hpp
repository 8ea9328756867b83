// Rules of transfers, and of who stands for election.
#pragma once

#include <array>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// TimeoutNow goes only to a voter that has the leader's whole log, and a leader that hands over
/// appends no command.
class OrderlyTransfers {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<Instant, kNodesMax> begun_{};  // the last transfer of each node, by its clock
};

/// A node that knows of its removal asks for no votes, and neither does a learner.
Finding removed_stays_out(const StepView& view);

/// Figure 2 and thesis §4.2.2: a voter stands when its election timer ends, and so does a node
/// whose removal is not committed. It is excused while it stops, has promised a lease, lacks the
/// entry that has admitted it, or has a disk that is full or busy.
class StandsAtTimeout {
 public:
  Finding observe(const StepView& view);

 private:
  struct Timer {
    Instant deadline = kNever;  // after the previous step
    bool stops = false;         // the node was told to
  };
  std::vector<Timer> nodes_;  // by id - 1
};

}  // namespace snowflk::sim

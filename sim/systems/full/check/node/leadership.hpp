// Rules on who may lead, and on how a leader gives way.
#pragma once

#include <array>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// TimeoutNow goes only to a voter that has the leader's whole log, and a leader that transfers
/// leadership appends no command.
class OrderlyTransfers {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<Instant, kNodesMax> begun_{};  // the last transfer of each node, by its clock
};

/// A node that knows of its removal asks for no votes, and neither does a learner.
Finding removed_stays_out(const StepView& view);

/// A leader whose disk has no space for entries gives way to a node that has space.
class LeaderHasRoom {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<bool, kNodesMax> was_full_{};
};

}  // namespace snowflk::sim

// Chooses the steps after which a check tries something on a copy of the node.
#pragma once

#include "core/node/node.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// The time decides, so a recorded schedule is checked at the same steps as its run. A large node
/// is copied less often, so the cost of a step does not grow with the data. REQUIRES: a full node.
inline bool is_drawn_for_copy(const StepView& view, u64 one_in) {
  constexpr u64 kRowsPerCopy = 1024;
  const u64 drawn = mix64(static_cast<u64>(view.at.value) + view.node.value);
  if (drawn % one_in != 0) return false;
  const u64 entries =
      view.log == nullptr ? 0 : view.log->last_index().next() - view.log->first_index();
  const u64 rows = view.state->replica().records().keydir().size() + entries;
  return drawn / one_in % (1 + rows / kRowsPerCopy) == 0;
}

}  // namespace snowflk::sim

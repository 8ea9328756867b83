// Property "keeps_intact_values": a snapshot never replaces a value with the mark of a lost one,
// because the receiver may have had the last copy.
//
// Does not see the values of a node that could not load its keys at startup.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class KeepsIntactValues {
 public:
  /// Call for each step that has events.
  Finding observe(const StepView& view);

 private:
  bool has_seen_lost_value_ = false;
  /// For each node that is installing a snapshot, the keys whose values it had before.
  std::array<std::vector<std::string>, kNodesMax> intact_keys_{};
};

}  // namespace snowflk::sim

// A step is bounded: it applies at most as many entries, and writes at most as many bytes of
// replies, as Options allow (core/node/api/options.hpp). A node that did all due work in one step
// would hear nothing meanwhile, and its followers would start an election. If work is left over,
// the node must ask for another step at once. Otherwise the rest would wait for the next input.
#pragma once

#include <array>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class BoundedSteps {
 public:
  explicit BoundedSteps(const NodeTimes& node)
      : applies_max_(node.applies_per_step_max), reply_bytes_max_(node.reply_bytes_per_step_max) {}

  [[nodiscard]] Finding observe(const StepView& view) const;
  /// A message renews neither the budget for work nor the space for computed values.
  /// REQUIRES: a full node.
  Finding observe_work(const StepView& view);

 private:
  struct Spent {
    u64 applied_bytes = 0;  // since the last input that was no message
    u64 derived_bytes = 0;
  };
  std::array<Spent, kNodesMax> spent_{};
  u64 applies_max_;
  u64 reply_bytes_max_;
};

}  // namespace snowflk::sim

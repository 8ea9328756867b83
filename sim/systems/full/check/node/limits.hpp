// Checks that the work of a step and the queues of a node stay within their limits.
#pragma once

#include <array>

#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"
#include "sim/systems/full/check/causes/node_timeline.hpp"

namespace snowflk::sim {

// Checks that a step respects the limits on applied entries and reply bytes
// (core/node/api/options.hpp). An unbounded step would block the event loop and could trigger an
// election. A node that hits a limit must request another step immediately, or the remaining work
// would wait for the next input. Counts work only; does not measure CPU time.

class BoundedSteps {
 public:
  explicit BoundedSteps(const NodeSettings& node)
      : applies_max_(node.applies_per_step_max), reply_bytes_max_(node.reply_bytes_per_step_max) {}

  [[nodiscard]] Finding observe(const StepView& view) const;
  /// Checks the limits on applied bytes and on memory for computed values. These budgets must not
  /// be reset by an incoming message. REQUIRES: a full node.
  Finding check_work_budgets(const StepView& view);

 private:
  struct BudgetUsage {
    u64 applied_bytes = 0;  // bytes applied since the last non-message input
    u64 derived_bytes = 0;  // bytes of computed values (e.g. APPEND results) buffered in memory
  };
  std::array<BudgetUsage, kNodesMax> budget_usage_{};
  u64 applies_max_;
  u64 reply_bytes_max_;
};

/// Checks the work budget for reads. REQUIRES: `timeline` has not yet ended the step.
Finding check_read_budget(const History& history, const StepView& view,
                          const NodeTimeline& timeline);

/// Property "within_limits": what waits for a slow disk or a slow peer stays within its limit
/// (core/base/bounds.hpp, docs/run/STORAGE.md). Exceeding one costs only memory or space in a short
/// run, so no other checker would notice.
///
/// REQUIRES: a full node.
Finding check_within_limits(const StepView& view);

}  // namespace snowflk::sim

// Checks graceful shutdown (docs/run/SERVER.md, SIGTERM): the node answers the requests it has
// accepted, gives up leadership, and exits within the grace period. Errors seen by clients are
// checked only in worlds whose sole fault is a rolling restart.
#pragma once

#include <optional>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"
#include "sim/engine/network/cuts.hpp"

namespace snowflk::sim {

class GracefulShutdownChecker {
 public:
  explicit GracefulShutdownChecker(const WorldOptions& options);

  /// Call before observe() if the step's shutdown request comes before all nodes have reconnected.
  /// They may then hear of the next leader late, and forward a write as this node exits.
  void note_early_stop(NodeId node) { early_stop_mask_ |= node_mask_of(node); }
  Finding observe(const StepView& view);

 private:
  [[nodiscard]] Finding check_step_down(const StepView& view);
  [[nodiscard]] Finding check_lingers_after_transfer(const StepView& view) const;
  [[nodiscard]] Finding check_stop_deadline(const StepView& view) const;
  [[nodiscard]] Finding check_exit(const StepView& view) const;
  [[nodiscard]] Finding check_client_errors(const StepView& view) const;

  Duration grace_period_;
  Duration heartbeat_interval_;       // exceeds every message delay if `only_graceful_stops_`
  bool only_graceful_stops_ = false;  // true if graceful stops are the only faults
  u32 early_stop_mask_ = 0;
  Instant errors_excused_until_;  // until the peers have noticed the exit after an early stop
  // When each node was asked to stop, on its own clock. Indexed by id - 1.
  std::vector<std::optional<Instant>> stop_requested_at_;
  std::vector<std::optional<Instant>> stepped_down_at_;  // when each stopping leader stepped down
};

}  // namespace snowflk::sim

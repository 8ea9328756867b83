// Checks graceful shutdown (docs/run/SERVER.md, SIGTERM): the node answers the requests it has
// accepted, gives up leadership, and exits within the grace period. Errors seen by clients are
// checked only in worlds whose sole fault is a rolling restart.
#pragma once

#include <optional>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class CleanStops {
 public:
  explicit CleanStops(const WorldOptions& options);

  Finding observe(const StepView& view);

 private:
  [[nodiscard]] Finding steps_down(const StepView& view);
  [[nodiscard]] Finding lingers(const StepView& view) const;
  [[nodiscard]] Finding stays(const StepView& view) const;
  [[nodiscard]] Finding halts(const StepView& view) const;
  [[nodiscard]] Finding answers(const StepView& view) const;

  Duration grace_;
  bool only_stops_ = false;  // true if graceful stops are the only faults
  // When each node was asked to stop, on its own clock. Indexed by id - 1.
  std::vector<std::optional<Instant>> told_;
  std::vector<std::optional<Instant>> handed_over_;  // when each node then stepped down
};

}  // namespace snowflk::sim

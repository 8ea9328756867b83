// What a client may expect of a node that an operator stops: it answers first, and lets another
// lead (docs/run/SERVER.md, SIGTERM).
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
  bool only_stops_ = false;                   // nothing else in this world can cost an answer
  std::vector<std::optional<Instant>> told_;  // by id - 1: when by its own clock
  std::vector<std::optional<Instant>> handed_over_;  // likewise: when it stepped down
};

}  // namespace snowflk::sim

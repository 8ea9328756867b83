// Decides whether a leader has just learned that a majority of the wall clocks agree with its own.
// If so, it has no cause to refuse a command with a time to live.
#pragma once

#include <array>
#include <optional>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class ClockAgreement {
 public:
  /// Call after each step of one node.
  void observe(const StepView& view);
  [[nodiscard]] bool holds_for_majority(const StepView& view) const;

 private:
  /// When each peer's latest clock sample arrived, if it came quickly and was close to our clock.
  std::array<std::optional<node::Now>, kNodesMax> agreed_at_{};
};

}  // namespace snowflk::sim

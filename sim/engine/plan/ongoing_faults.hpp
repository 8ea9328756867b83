// Tracks active faults. Each has a pending event that refers to it by index.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "sim/engine/network/links.hpp"
#include "sim/engine/plan/faults.hpp"

namespace snowflk::sim {

/// An active fault. Its next event ends it or, if `next_phase_duration` is set, starts its next
/// phase.
struct OngoingFault {
  Fault fault;
  u64 cut = 0;  // id of its partition (Cuts::add), or 0
  std::optional<Duration> next_phase_duration = {};
  SNOWFLK_STATE(fault, cut, next_phase_duration);
};

class OngoingFaults {
 public:
  /// Registers a fault and schedules its next event after `wait`.
  void add(const OngoingFault& ongoing, Duration wait, EventContext event_context);
  /// Replaces the fault at the given index and schedules its next event after `wait`.
  void reschedule(u64 fault_index, const OngoingFault& ongoing, Duration wait,
                  EventContext event_context);
  /// Blocks links for the duration of the fault.
  void add_cuts(const Fault& fault, std::span<const Cut> cuts, Links& links,
                EventContext event_context);
  [[nodiscard]] OngoingFault at(u64 fault_index) const { return ongoing_faults_[fault_index]; }

 private:
  std::vector<OngoingFault> ongoing_faults_;  // Append-only, so indexes stay valid.
  SNOWFLK_STATE(ongoing_faults_);
};

}  // namespace snowflk::sim

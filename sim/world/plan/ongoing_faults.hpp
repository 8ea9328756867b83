// Faults that have begun and are not over. Each has an EventKind::fault_goes_on with its place.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "sim/world/links/links.hpp"
#include "sim/world/plan/faults.hpp"

namespace snowflk::sim {

/// A fault that is not over. Its next event ends it or, with `begins`, begins its next part.
struct OngoingFault {
  Fault fault;
  u64 cut = 0;                          // the links that it cuts (Cuts::add); 0: none
  std::optional<Duration> begins = {};  // how long that part lasts
  SNOWFLK_STATE(fault, cut, begins);
};

class OngoingFaults {
 public:
  /// The fault ends, or goes on, after `wait`.
  void add(const OngoingFault& ongoing, Duration wait, Present present);
  /// Likewise for the fault at `place`, which becomes `ongoing`.
  void renew(u64 place, const OngoingFault& ongoing, Duration wait, Present present);
  /// Cuts links for the length of the fault.
  void add_cuts(const Fault& fault, std::span<const Cut> cuts, Links& links, Present present);
  [[nodiscard]] OngoingFault at(u64 place) const { return ongoing_[place]; }

 private:
  std::vector<OngoingFault> ongoing_;  // It never shrinks, so places stay valid.
  SNOWFLK_STATE(ongoing_);
};

}  // namespace snowflk::sim

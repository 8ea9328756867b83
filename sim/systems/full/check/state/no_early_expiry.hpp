// Checks that keys do not expire early. From the moment a client requests a TTL, log time must not
// outrun simulator time by more than docs/run/KEYS.md allows.
//
// The tolerance includes the clock error of the most accurate majority, so the check applies in
// every world and is tight when a majority of clocks is correct. Does not verify absolute expiry
// times or late expiry.
#pragma once

#include <array>

#include "sim/checkers/clients/sessionless_run.hpp"

namespace snowflk::sim {

class NoEarlyExpiry {
 public:
  void observe(const StepView& view);
  /// `clock_jumps` is the total of the scripted monotonic clock jumps.
  [[nodiscard]] Finding check(const SessionlessRun& run, const NodeSettings& options,
                              Duration clock_jumps, CheckedProperties& checked) const;

 private:
  std::array<i64, kNodesMax> clock_errors_ms_{};  // max wall clock error in ms, indexed by id - 1
  i64 majority_clock_error_ms_ = 0;
  bool has_expiring_keys_ = false;
};

}  // namespace snowflk::sim

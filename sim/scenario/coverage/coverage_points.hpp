// Condition coverage: records which outcomes each coverage point (SNOWFLK_MAYBE) had in a run.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "core/base/maybe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim::scenario {

/// All coverage points in this binary. The index in this span identifies each.
std::span<const Mark> all_coverage_points();

/// Outcome bits: a coverage point's condition has been seen false, or seen true.
inline constexpr u8 kSeenFalse = 1;
inline constexpr u8 kSeenTrue = 2;
/// The order of the outcomes in reports.
inline constexpr std::array kOutcomeBits{kSeenTrue, kSeenFalse};

/// The outcome bits of each coverage point, in the order of `all_coverage_points`.
using PointOutcomes = std::vector<u8>;

/// Records coverage points during its lifetime. At most one instance may exist.
class CoveragePointRecorder {
 public:
  CoveragePointRecorder();
  CoveragePointRecorder(const CoveragePointRecorder&) = delete;
  CoveragePointRecorder& operator=(const CoveragePointRecorder&) = delete;
  ~CoveragePointRecorder();
  [[nodiscard]] const PointOutcomes& outcomes() const { return outcomes_; }

 private:
  PointOutcomes outcomes_;
};

/// Returns a line for each outcome that was never observed, such as
/// "core/raft/raft.cpp:80 never holds: now >= heartbeat_deadline_".
std::vector<std::string> missing_outcomes(const PointOutcomes& outcomes);

}  // namespace snowflk::sim::scenario

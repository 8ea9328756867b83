#include "sim/scenario/coverage/coverage_points.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "core/base/assert.hpp"

// The linker defines these symbols around the section that holds the coverage points.
extern "C" {
// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern const snowflk::Mark __start_snowflk_marks[];
extern const snowflk::Mark __stop_snowflk_marks[];
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
}

namespace snowflk::sim::scenario {
namespace {

// Where outcomes are recorded, or null. A global suffices: the simulator is single-threaded.
// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
PointOutcomes* active_outcomes = nullptr;

void record_point_outcome(const Mark& point, bool condition_value) {
  if (active_outcomes == nullptr) return;
  u8& outcomes =
      (*active_outcomes)[static_cast<std::size_t>(&point - all_coverage_points().data())];
  outcomes = static_cast<u8>(outcomes | (condition_value ? kSeenTrue : kSeenFalse));
}

/// Strips the build's path prefix: "../../core/raft/raft.cpp" becomes "core/raft/raft.cpp".
std::string_view repo_relative_path(std::string_view file) {
  return file.substr(std::min(file.rfind("core/"), file.size()));
}

}  // namespace

std::span<const Mark> all_coverage_points() {
  return {__start_snowflk_marks, __stop_snowflk_marks};
}

CoveragePointRecorder::CoveragePointRecorder() : outcomes_(all_coverage_points().size()) {
  SNOWFLK_ASSERT(active_outcomes == nullptr);
  active_outcomes = &outcomes_;
  set_coverage_handler(record_point_outcome);
}

// The coverage handler stays installed, but stops recording.
CoveragePointRecorder::~CoveragePointRecorder() { active_outcomes = nullptr; }

std::vector<std::string> missing_outcomes(const PointOutcomes& outcomes) {
  SNOWFLK_ASSERT(outcomes.size() == all_coverage_points().size());
  std::vector<std::string> gaps;
  for (std::size_t at = 0; at < outcomes.size(); ++at) {
    const Mark& point = all_coverage_points()[at];
    for (const u8 outcome_bit : kOutcomeBits) {
      if ((outcomes[at] & outcome_bit) != 0) continue;
      gaps.push_back(fmt::format("{}:{} {}: {}", repo_relative_path(point.file), point.line,
                                 outcome_bit == kSeenTrue ? "never holds" : "always holds",
                                 point.condition));
    }
  }
  return gaps;
}

}  // namespace snowflk::sim::scenario

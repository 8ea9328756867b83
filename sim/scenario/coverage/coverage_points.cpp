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
PointOutcomes* noted = nullptr;

void note(const Mark& mark, bool holds) {
  if (noted == nullptr) return;
  u8& ways = (*noted)[static_cast<std::size_t>(&mark - all_marks().data())];
  ways = static_cast<u8>(ways | (holds ? kWentTrue : kWentFalse));
}

/// Strips the build's path prefix: "../../core/raft/raft.cpp" becomes "core/raft/raft.cpp".
std::string_view in_tree(std::string_view file) {
  return file.substr(std::min(file.rfind("core/"), file.size()));
}

}  // namespace

std::span<const Mark> all_marks() { return {__start_snowflk_marks, __stop_snowflk_marks}; }

CoveragePointRecorder::CoveragePointRecorder() : ways_(all_marks().size()) {
  SNOWFLK_ASSERT(noted == nullptr);
  noted = &ways_;
  set_coverage_handler(note);
}

// The handler stays installed, but stops recording.
CoveragePointRecorder::~CoveragePointRecorder() { noted = nullptr; }

std::vector<std::string> missing_outcomes(const PointOutcomes& ways) {
  SNOWFLK_ASSERT(ways.size() == all_marks().size());
  std::vector<std::string> never;
  for (std::size_t at = 0; at < ways.size(); ++at) {
    const Mark& mark = all_marks()[at];
    for (const u8 way : kOutcomeBits) {
      if ((ways[at] & way) != 0) continue;
      never.push_back(fmt::format("{}:{} {}: {}", in_tree(mark.file), mark.line,
                                  way == kWentTrue ? "never holds" : "always holds",
                                  mark.condition));
    }
  }
  return never;
}

}  // namespace snowflk::sim::scenario

// The core's coverage points, and the outcomes recorded for them in a run.
#include "sim/scenario/coverage/coverage_points.hpp"

#include <algorithm>

#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

bool went_both(bool condition) {
  const CoveragePointRecorder notes;
  SNOWFLK_MAYBE(condition);
  return std::ranges::count(notes.outcomes(), kSeenTrue | kSeenFalse) != 0;
}

std::size_t mentions(const std::vector<std::string>& lines, std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      lines, [&](const std::string& line) { return line.find(text) != std::string::npos; }));
}

TEST_CASE("every coverage point of the core is known, even if no run has reached it") {
  const auto never = missing_outcomes(PointOutcomes(all_coverage_points().size()));
  CHECK(never.size() == 2 * all_coverage_points().size());
  CHECK(mentions(never, "core/raft/election.cpp:") >= 2);
  CHECK(mentions(never, "core/bitcask/recovery/recovery.cpp:") >= 2);
  CHECK(mentions(never, "never holds: ") == all_coverage_points().size());
}

TEST_CASE("a coverage point records its condition, and evaluates it only with a handler") {
  int looked = 0;
  const auto looks = [&](bool holds) {
    looked += 1;
    return holds;
  };
  for (const bool way : {true, false}) {
    const CoveragePointRecorder notes;
    for (int twice = 0; twice < 2; ++twice) SNOWFLK_MAYBE(looks(way));
    const u8 expected = way ? kSeenTrue : kSeenFalse;
    CHECK(std::ranges::count(notes.outcomes(), expected) == 1);
    CHECK(std::ranges::count(notes.outcomes(), 0) + 1 ==
          static_cast<long>(all_coverage_points().size()));
  }
  CHECK(looked == 4);
  CHECK(!went_both(true));
  const CoverageHandler before = set_coverage_handler(nullptr);
  SNOWFLK_MAYBE(looks(true));
  set_coverage_handler(before);
  CHECK(looked == 4);
}

TEST_CASE("a fault-free election reaches only some coverage points") {
  const auto scenario = parse(
      R"({"format": 3, "story": "s", "script": [{"until": "leader"}, {"propose": ["SET", "k", 1]},
        {"until": "idle"}, {"run": "1s"}]})");
  if (!scenario) FAIL(describe("s", scenario.error()));
  const CoveragePointRecorder notes;
  CHECK(!run(*scenario, 1, nullptr).violation);
  const auto never = missing_outcomes(notes.outcomes());
  CHECK(mentions(never, "never holds: free_to_vote") == 0);
  CHECK(mentions(never, "always holds: free_to_vote") == 1);  // there was one candidate
  CHECK(never.size() < 2 * all_coverage_points().size());
}

}  // namespace
}  // namespace snowflk::sim::scenario

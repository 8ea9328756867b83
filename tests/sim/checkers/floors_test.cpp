// A property that is rarely checked proves little, so each must apply to a minimum share of runs.
#include "sim/checkers/outcomes.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/support/fatal_signal.hpp"

namespace snowflk::sim {
namespace {

TEST_CASE("each property is checked in a minimum share of the worlds that have its feature") {
  scenario::Scenario swarm;
  swarm.swarm = true;
  OutcomeCounts counts;
  // Properties with a low minimum rate need more than 100 worlds for a reliable sample.
  std::array<u64, kCoverageTrackedProperties.size()> sample{};
  for (std::size_t at = 0; at < sample.size(); ++at) {
    sample[at] = counts.row(at).min_checked_percent < 10 ? 200 : 100;
  }
  std::array<u64, kCoverageTrackedProperties.size()> worlds{};
  for (u64 seed = 1; seed <= 20'000; ++seed) {
    const WorldOptions options = scenario::run_options(swarm, seed);
    const Outcomes unrun = outcomes_of({}, options, "");
    bool is_needed = false;
    for (std::size_t at = 0; at < worlds.size(); ++at) {
      if (unrun[at] != "no_feature" && worlds[at]++ < sample[at]) is_needed = true;
    }
    if (!is_needed) continue;
    Outcomes outcomes =
        outcomes_of(scenario::run(swarm, seed, nullptr).property_checks, options, "");
    for (std::size_t at = 0; at < worlds.size(); ++at) {
      // Worlds selected for another feature would bias the sample.
      if (worlds[at] > sample[at] || unrun[at] == "no_feature") outcomes[at] = "no_feature";
    }
    counts.add(outcomes);
  }
  INFO(counts.table());
  u64 tried = 0;
  for (std::size_t at = 0; at < worlds.size(); ++at) {
    const OutcomeCounts::Row row = counts.row(at);
    CAPTURE(row.property);
    CHECK(row.checked_runs * 100 >= row.runs * row.min_checked_percent);
    tried += row.runs == 0 ? 0 : 1;
  }
  CHECK(worlds.size() - tried == 17);  // These are covered by the tests of user code.
}

TEST_CASE("a property passes, fails, or has its checker's first skip reason") {
  CheckedProperties property_checks;
  property_checks.skip("rest", SkipReason::no_majority);
  property_checks.skip("rest", SkipReason::not_at_rest);
  property_checks.skip("memory", SkipReason::not_at_rest);
  property_checks.note("memory");
  const auto outcome = [&](Property property, std::string_view broken = "") {
    return outcomes_of(property_checks, WorldOptions{}, broken)[property.index];
  };
  CHECK(outcome("rest") == "no_majority");
  CHECK(outcome("memory") == "held");
  CHECK(outcome("memory", "memory") == "broken");
  CHECK(outcome("vote_once") == "no_case");
  CHECK(outcome("vote_once", "memory") == "ended_early");
  CHECK(outcome("exclusive_lease") == "no_feature");
}

TEST_CASE("a checker may give only the skip reasons that its property declares") {
  CHECK(terminating_signal([] { CheckedProperties{}.skip("rest", SkipReason::no_majority); }) == 0);
  CHECK(terminating_signal(
            [] { CheckedProperties{}.skip("vote_once", SkipReason::no_majority); }) == SIGABRT);
}

TEST_CASE("a violation has the kind that its property declares") {
  using enum ViolationKind;
  CHECK(violation_of("vote_once", "").kind == safety);
  CHECK(violation_of("convergence", "").kind == liveness);
  CHECK(violation_of("exactly_once", "").kind == linearizability);
  CHECK(violation_of("determinism", "").kind == nondeterminism);
  CHECK(violation_of("bounded_steps", "").kind == safety);
  CHECK(violation_of({"bounded_steps", liveness}, "").kind == liveness);
}

}  // namespace
}  // namespace snowflk::sim

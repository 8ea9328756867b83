// The threshold of each warning about thin evidence, from both sides.
#include "sim/host/run/verdict.hpp"

#include "sim/host/base/command_log.hpp"
#include "sim/host/search/progress.hpp"
#include "tests/catch.hpp"

namespace snowflk::host {
namespace {

Evidence ample_evidence() {
  return {.runs = 100,
          .random_runs = 100,
          .all_fault_runs = 100,
          .client_runs = 100,
          .crash_planned_runs = 100,
          .crash_runs = 100,
          .elections_won = 500,
          .operations = {{"GET", {900, 1000, 800}}, {"SET", {900, 1000, 800}}},
          .faults = {{"partition", 100}}};
}

TEST_CASE("each warning about thin evidence begins at its threshold") {
  Evidence evidence = ample_evidence();
  const auto check = [&](u64& count, u64 enough, u64 thin, const std::string& text) {
    CAPTURE(text);
    count = thin;
    const Assessment assessment = assess(evidence);
    CHECK(assessment.inconclusive == kUnacceptedWarning);
    REQUIRE(assessment.warnings.size() == 1);
    CHECK_THAT(assessment.warnings[0], Catch::Contains(text));
    {
      CommandLog log;
      log.is_strict = false;
      const CurrentCommandLog lenient{&log};
      CHECK(assess(evidence) == Assessment{.warnings = assessment.warnings});
    }
    count = enough;
    CHECK(assess(evidence) == Assessment{});
  };
  check(evidence.operations["GET"].answered_in_faults, 50, 49, "only 49 of 1000 GET operations");
  check(evidence.crash_runs, 10, 9, "a node crashed in only 9 of the 100 runs");
  check(evidence.elections_won, 101, 100, "100 runs elected only 100 leaders");
  check(evidence.unchecked_runs, 9, 10, "reached its limit in 10 of 100 runs");
  check(evidence.waived_runs, 50, 51, "51 of 100 runs passed only because a property is waived");
  check(evidence.excused_runs, 50, 51, "no majority in 51 of 100 runs");
  check(evidence.operations["GET"].null_replies, 891, 892, "only 8 of 900 answered GET");
  evidence.operations["CAS"] = {900, 1000, 800};
  check(evidence.operations["CAS"].null_replies, 9, 8, "found a mismatch");
  evidence.operations["PAY"] = {500, 500, 500};
  check(evidence.operations["PAY"].user_errors, 499, 500, "all 500 PAY commands were rejected");
  evidence.states = {{"common", 1}, {"rare", 0}};
  check(evidence.all_fault_runs, 499, 500, "not tested: rare.");
  evidence.operations = {{"GET", {.answered = 1}}};
  check(evidence.operations["GET"].sent_in_faults, 9, 10, "only 0 of 10 operations");
  evidence = {.random_runs = 4, .client_runs = 4, .operations = {{"GET", {1, 10, 0}}}};
  check(evidence.runs, 19, 20, "only 0 of 10 operations");
}

TEST_CASE("runs with clients are inconclusive if no history was checked") {
  Evidence evidence = ample_evidence();
  evidence.unchecked_runs = evidence.runs;
  CHECK_THAT(assess(evidence).inconclusive, Catch::Contains("limit in every run"));
  evidence.unchecked_runs = 0;
  evidence.operations.clear();
  CHECK_THAT(assess(evidence).inconclusive, Catch::Contains("no client operation"));
  evidence.client_runs = 0;
  CHECK(assess(evidence).inconclusive.empty());
}

TEST_CASE("the progress bar is full only at the end") {
  CHECK(progress_bar(0, 100) == "[--------------------] ");
  CHECK(progress_bar(99, 100) == "[###################-] ");
  CHECK(progress_bar(100, 100) == "[####################] ");
}

}  // namespace
}  // namespace snowflk::host

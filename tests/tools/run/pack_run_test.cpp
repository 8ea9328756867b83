// A worker process sends the whole result of a run.
#include "sim/engine/state/pack.hpp"
#include "sim/host/search/driver.hpp"
#include "tests/catch.hpp"

namespace snowflk::host {
namespace {

CompletedRun failed_run() {
  CompletedRun run;
  run.result.seed = 7;
  run.result.violation = sim::Violation{.property = "refusals",
                                        .kind = sim::ViolationKind::liveness,
                                        .sentence = "node 2 refuses to start",
                                        .rule = "read-back-differs"};
  run.result.convergence_skip_reason = "none";
  run.result.events = 1234;
  run.result.digest = Digest{.high = 1, .low = 2};
  run.result.skipped_step_indexes = {3, 5};
  run.result.picked_messages = {{.step = 1, .place = 2, .of = 3, .frame = 4, .ordinal = 5}};
  run.rerun_mismatch = sim::Violation{.property = "determinism", .sentence = "two digests"};
  run.fault_coverage.emplace().point_outcomes[0] = 1;
  run.failure_file = "seven.trace";
  return run;
}

TEST_CASE("a run that is packed and unpacked has every member again") {
  const CompletedRun run = failed_run();
  const CompletedRun again = unpack<CompletedRun>(pack(run));
  CHECK(again.result.seed == 7);
  REQUIRE(again.result.violation);
  CHECK(again.result.violation->property == "refusals");
  CHECK(again.result.violation->kind == sim::ViolationKind::liveness);
  CHECK(again.result.violation->sentence == "node 2 refuses to start");
  CHECK(again.result.events == 1234);
  CHECK(again.result.digest == run.result.digest);
  CHECK_FALSE(again.result.state);
  CHECK(again.result.skipped_step_indexes == run.result.skipped_step_indexes);
  REQUIRE(again.result.picked_messages.size() == 1);
  CHECK(again.result.picked_messages[0].ordinal == 5);
  CHECK(again.rerun_mismatch.value_or(sim::Violation{}).sentence == "two digests");
  REQUIRE(again.fault_coverage);
  CHECK(again.fault_coverage->point_outcomes == run.fault_coverage->point_outcomes);
  CHECK(again.failure_file == "seven.trace");
  CHECK(pack(again) == pack(run));
}

TEST_CASE("the rule that a failure broke reaches the process that checks the seeds") {
  SearchDriver driver{kLibraryPolicy};
  std::string rule;
  driver.run_seeds(
      {1, 1}, 0, [](u64, const sim::scenario::RunSettings&) { return failed_run(); },
      [&](CompletedRun& run) {
        rule = run.result.violation->rule;
        return true;
      });
  CHECK(rule == "read-back-differs");
}

}  // namespace
}  // namespace snowflk::host

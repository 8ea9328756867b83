// Fault coverage: what is counted, and what is reported as never hit.
#include "sim/scenario/coverage/ledger.hpp"

#include <algorithm>

#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

FaultCoverageCounts counts_of(const std::string& members) {
  const auto scenario = parse(R"({"format": 3, "story": "s", )" + members + "}");
  if (!scenario) FAIL(describe("s", scenario.error()));
  FaultCoverageCollector ledger;
  const RunResult result = run(*scenario, 1, &ledger);
  CHECK(!result.violation);
  return ledger.counts();
}

bool lacks(const FaultCoverageCounts& counts, const std::string& pair) {
  const auto never = coverage_gaps(counts);
  return std::ranges::find(never, pair) != never.end();
}

TEST_CASE("empty fault coverage lacks every pair that a swarm can generate") {
  CHECK(coverage_gaps(FaultCoverageCounts{}).size() ==
        expected_fault_phase_count() + 2 * all_coverage_points().size());
  CHECK(lacks(FaultCoverageCounts{}, "wipe x rotation"));
  CHECK(!lacks(FaultCoverageCounts{}, "lying_sync x rest"));  // never generated randomly
}

TEST_CASE("a crash is counted in the phase in which it came") {
  const FaultCoverageCounts early = counts_of(R"("script": [{"crash": 1}, {"run": "10ms"}])");
  CHECK(!lacks(early, "process_crash x election"));
  CHECK(lacks(early, "process_crash x rest"));
  const FaultCoverageCounts late = counts_of(R"("script": [{"until": "leader", "as": "a"},
    {"run": "1s"}, {"until": "idle"}, {"power_cut": 1}, {"run": "1ms"}])");
  CHECK(lacks(late, "process_crash x rest"));
  CHECK(!lacks(late, "machine_crash x rest"));
  CHECK(lacks(late, "machine_crash x election"));
}

TEST_CASE("fault coverage includes the faults that links count themselves") {
  const FaultCoverageCounts counts =
      counts_of(R"("duration": "3s", "network": {"loss": "20%"}, "workload": {"operations": 100})");
  CHECK(!lacks(counts, "loss x election"));
  CHECK(!lacks(counts, "loss x replication"));
  CHECK(!lacks(counts, "loss x reads"));
}

TEST_CASE("fault coverage has zeros for what was never hit, and can be summed") {
  FaultCoverageCounts counts = counts_of(R"("script": [{"crash": 1}, {"run": "10ms"}])");
  const FaultCoverageCounts copy = counts;
  const auto row = coverage_case_counts(counts);
  const auto outcomes = coverage_case_names();
  REQUIRE(row.size() == outcomes.size());
  std::vector<std::string> zeros;
  for (std::size_t at = 0; at < outcomes.size(); ++at) {
    if (row[at] == 0) zeros.push_back(outcomes[at]);
  }
  CHECK(zeros == coverage_gaps(counts));
  CHECK(zeros.size() < outcomes.size());
  counts.add(copy);
  CHECK(counts.hits_by_fault_and_phase != copy.hits_by_fault_and_phase);
  CHECK(coverage_gaps(counts) == coverage_gaps(copy));
  CHECK(fault_coverage_json(counts, 2).starts_with(R"({"seeds":2,"pairs":{"loss":{"election":)"));
}

}  // namespace
}  // namespace snowflk::sim::scenario

// If a run fails in a probe on a copy of the world, its HTML report ends with that copy.
#include "sim/page/report_collector.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::page {
namespace {

TEST_CASE("only a failed probe adds its state to the HTML report") {
  const bool is_kept = GENERATE(true, false);
  const auto file = *scenario::parse(R"({"story": "S.", "script": [{"until": "leader"}]})");
  ReportCollector columns{file, file.nodes};
  scenario::RunState run{file, run_options(file, 1), &columns};
  REQUIRE(execute_script(run));
  QuiescentProbe trial{run.world, *run.checks};
  trial.run_for(seconds(1));
  trial.reply_to(NodeId{1}, {"SET", "only-in-trial", "1"});
  trial.expect(false, "it is wrong");
  CHECK(!run.record_probe_result(is_kept ? trial.finding()
                                         : Violation{.property = "rest", .sentence = "else"}));
  finish(run);
  CHECK(columns.data().events() == run.world.counters().events + (is_kept ? 1 : 0));
  const std::string page = columns.finish(R"("story":"")");
  CHECK(page.contains(R"("in_trial":true)"));
  CHECK(page.contains("only-in-trial") == is_kept);
}

}  // namespace
}  // namespace snowflk::sim::page

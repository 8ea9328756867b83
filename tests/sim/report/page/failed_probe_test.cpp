// If a run fails in a probe on a copy of the world, its HTML report continues with that copy.
#include "sim/report/page/report_collector.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/full/check/node/node_probes.hpp"
#include "sim/systems/full/check/storage/isolated_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::page {
namespace {

std::string report_after_probe(const Checks::Probe& probe, u32 nodes = 3) {
  const auto file = *scenario::parse(
      R"({"format": 3, "story": "S.", "script": [{"until": "leader"}], "nodes": )" +
      std::to_string(nodes) + "}");
  ReportCollector columns{file, file.nodes};
  scenario::RunState run{file, run_options(file, 1), &columns};
  REQUIRE(execute_script(run));
  REQUIRE(run.run_for(seconds(1)));
  run.run_probe(probe);
  finish(run);
  return columns.finish(R"("story":"")");
}

TEST_CASE("only the failed stage of a probe is added to the HTML report") {
  const bool fails = GENERATE(true, false);
  int runs = 0;
  const auto page = report_after_probe([&](const World& world, Checks& checks, ProbeTrace* trace) {
    runs += 1;
    QuiescentProbe probe{world, checks, trace};
    for (const std::string_view stage : {"stage-1", "stage-2", "stage-3"}) {
      probe.begin_stage(stage);
      probe.reply_to(NodeId{1}, {"GET", stage});
      probe.expect(!fails || stage != "stage-2", "it is wrong");
    }
    return probe.finding();
  });
  CHECK(runs == (fails ? 3 : 1));
  CHECK(page.contains(R"("in_trial":true)") == fails);
  CHECK(page.contains("GET stage-2") == fails);
  CHECK(!page.contains("stage-1"));
  CHECK(!page.contains("stage-3"));
}

TEST_CASE("a probe that is found to have failed only later is shown at the stage that is named") {
  const auto file =
      *scenario::parse(R"({"format": 3, "story": "S.", "script": [{"until": "leader"}]})");
  ReportCollector columns{file, file.nodes};
  scenario::RunState run{file, run_options(file, 1), &columns};
  REQUIRE(execute_script(run));
  const auto probe = [](const World& world, Checks&, ProbeTrace* trace) {
    for (const char* stage : {"stage-1", "stage-2"}) trace->begin_stage(world, stage);
    return Finding{};
  };
  run.violation = violation_of("model_agrees", "it is wrong");
  run.checks->set_failed_probe({probe, run.world.counters().events, "it is wrong", 1});
  finish(run);
  const std::string page = columns.finish(R"("story":"")");
  CHECK(page.contains("stage-1"));
  CHECK(!page.contains("stage-2"));
}

TEST_CASE("the HTML report shows the crash and recovery of a copy of one node") {
  const auto page = report_after_probe([](const World& world, Checks&, ProbeTrace* trace) {
    const NodeId id{1};
    IsolatedNode copy{world.host(id), world.options(), world.now(), 1,
                      NodeProbeView::begin(trace, world, id, "crashes it")};
    copy.crash(CrashKind::machine, Unsynced::lost);
    copy.start();
    return violation_of("comes_back", "it is wrong");
  });
  CHECK(page.contains("a probe takes n1 and crashes it"));
  CHECK(page.contains("n1: all unsynced data is lost"));
  CHECK(page.contains("is up: start 2"));
}

TEST_CASE("the HTML report shows a stale read from a copy of one node") {
  const auto probe = [](const World& world, Checks&, ProbeTrace* trace) {
    const NodeId id{1};
    return probe_stale_read(world, id, world.host(id).clock.now(world.now()), LogIndex{9999},
                            trace);
  };
  CHECK(report_after_probe(probe, 1).contains("n1: it answers the read"));
}

TEST_CASE("showing a failed probe does not change the result of the run") {
  const auto file = *scenario::parse(R"({"format": 3, "story": "S.", "duration": "3s",
      "workload": {"clients": 1, "operations": 10},
      "script": [{"until": "leader"}, {"ignore_syncs": "all"}]})");
  ReportCollector columns{file, file.nodes};
  const auto shown = scenario::run(file, 1, &columns);
  const auto plain = scenario::run(file, 1, nullptr);
  CHECK(shown.digest == plain.digest);
  CHECK(shown.events == plain.events);
  CHECK(columns.data().events() > plain.events);
  CHECK(columns.finish(R"("story":"")").contains("refuses to vote"));
}

}  // namespace
}  // namespace snowflk::sim::page

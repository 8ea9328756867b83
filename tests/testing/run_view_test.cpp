// A user's property sees the nodes of a run, and a world in which it fails shrinks.
#include <set>
#include <sstream>

#include "sim/host/base/files.hpp"
#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/testing/child_call.hpp"
#include "snowflk/rapidcheck.hpp"
#include "tests/catch.hpp"
#include "tests/testing/types.hpp"

namespace snowflk::testing {
namespace {

/// Throws a description of node 2 when it has applied the first command.
void tell_of_second(const RunView& run) {
  const RunView::Node& node = run.nodes[1];
  if (node.role == RunView::Role::down && node.state<SoundDepot>() != nullptr) std::abort();
  if (node.applied_index < 2) return;
  std::ostringstream text;
  text << "id=" << node.id << " follows=" << (node.role == RunView::Role::follower)
       << " term=" << node.term << " vote=" << node.vote << " commit=" << node.commit_index
       << " last=" << node.log->last_index() << " terms=" << node.log->term_at(2)
       << node.log->term_at(3) << " entry=" << node.log->text_at(2) << node.log->text_at(3)
       << " total=" << node.state<SoundDepot>()->total
       << " other=" << (node.state<Depot<Flaw::throws>>() != nullptr)
       << " first_leads=" << run.nodes[0].leads();
  throw std::runtime_error{text.str()};
}

TEST_CASE("a property sees roles, terms, votes, logs and states") {
  const SimWorld world{
      R"({"format": 3, "story": "s", "manual": ["timers"], "script": [{"run": "100ms"},
    {"campaign": 1}, {"until": "leader"}, {"propose": ["put", "a", 5]}]})"};
  const SimResult result = watch<SoundDepot>(world, tell_of_second);
  CHECK(result.property == "your_property");
  CHECK_THAT(result.sentence,
             Catch::Contains("id=2 follows=1 term=1 vote=1 commit=2 last=2 terms=10 entry=put a 5 "
                             "total=5 other=0 first_leads=1"));
  CHECK(result.scenario == world.scenario);
  CHECK_FALSE(result.page.empty());
}

TEST_CASE("a property run is checked only by its property") {
  CHECK(watch<Depot<Flaw::aborts>>({kSmallWorld}, [](const RunView&) {}));
  CHECK(watch<SoundDepot>({kSmallWorld}, {}).verdict == "mistake");
  CHECK_THAT(watch<SoundDepot>({kSmallWorld}, [](const RunView&) { std::abort(); }).sentence,
             Catch::Contains("in your property"));
}

TEST_CASE("the caller sees what a property has counted") {
  u64 calls = 0;
  u64 last_event = 0;
  CHECK(watch<SoundDepot>({kSmallWorld}, [&](const RunView& run) {
    calls += 1;
    last_event = run.event;
  }));
  CHECK(calls > 0);
  CHECK(calls <= last_event);
}

TEST_CASE("a property that returns false is violated") {
  const auto until = [](u64 last_event) {
    return watch<SoundDepot>({kSmallWorld},
                             [=](const RunView& run) { return run.event <= last_event; });
  };
  CHECK(until(UINT64_MAX));
  CHECK_THAT(until(4).sentence,
             Catch::Contains("after event 5,") && Catch::Contains("it returned false"));
}

TEST_CASE("a property is inconclusive if it asks for a state that the world does not have") {
  const host::StderrCapture errors;
  const auto property = [](const RunView& run) {
    const auto* depot = run.nodes[0].state<SoundDepot>();
    return depot == nullptr || depot->total >= 0;
  };
  CHECK(watch<SoundDepot>({kSmallWorld}, property));
  const SimResult result = watch(nullptr, {kSmallWorld}, property, {});
  CHECK(result.verdict == "inconclusive");
  CHECK_THAT(result.sentence, Catch::Contains("always<T>()"));
}

TEST_CASE("a property is inconclusive if its scenario is") {
  const host::StderrCapture errors;
  const SimWorld world{R"({"format": 3, "story": "s", "duration": "1s", "inconclusive": "stale"})"};
  CHECK(watch<SoundDepot>(world, [](const RunView&) {}).verdict == "inconclusive");
}

TEST_CASE("RapidCheck's macros discard a case, or end it with success") {
  const auto outcome = [](const SimProperty& property) {
    rc::detail::TestParams parameters;
    parameters.maxSuccess = 2;
    parameters.maxDiscardRatio = 1;
    const auto test = [&] {
      always<SoundDepot>({kSmallWorld}, property);
      RC_FAIL("the case did not end");
    };
    return rc::detail::checkTestable(test, rc::detail::TestMetadata{}, parameters);
  };
  CHECK(outcome([](const RunView& run) { RC_PRE(run.event < 5); }).is<rc::detail::GaveUpResult>());
  CHECK(outcome([](const RunView&) { RC_DISCARD("no"); }).is<rc::detail::GaveUpResult>());
  CHECK(outcome([](const RunView& run) {
          RC_SUCCEED_IF(run.event == 5);
          RC_ASSERT(run.event < 5);
        }).is<rc::detail::SuccessResult>());
}

TEST_CASE("a rerun in the caller gives each seed of a swarm its own world") {
  std::set<std::size_t> cluster_sizes;
  const SimProperty property = [&](const RunView& run) {
    cluster_sizes.insert(run.nodes.size());
    return false;  // One event is enough.
  };
  const auto load = [](const host::Target& target) {
    const char* const swarm = R"({"format": 3, "story": "s", "swarm": true})";
    return host::LoadedRun{.loaded = host::load_scenario_text(target, "swarm", swarm).value(),
                           .seed = 1};
  };
  SimResult passed = host::make_sim_result("pass", "");
  passed.worlds = 10;
  REQUIRE(host::rerun_in_caller(
      {.load = load, .seeds = sim::SeedRange{1, 10}, .property = &property, .options = {}},
      passed));
  CHECK(cluster_sizes.size() > 1);
}

TEST_CASE("a generated world in which a property fails shrinks to one without faults") {
  host::ScratchDirectory scratch;
  REQUIRE(scratch.make());
  const auto nobody_leads = [&](const SimWorld& world) {
    const auto property = [](const RunView& run) {
      for (const auto& node : run.nodes) RC_ASSERT_FALSE(node.leads());
    };
    always<SoundDepot>(world, property, {.failures = scratch.file("")});
  };
  rc::detail::TestParams parameters;
  parameters.seed = 1;
  const auto result =
      rc::detail::checkTestable(nobody_leads, rc::detail::TestMetadata{}, parameters);
  REQUIRE(result.is<rc::detail::FailureResult>());
  const auto& failure = result.get<rc::detail::FailureResult>();
  CHECK_THAT(failure.description, Catch::Contains("RC_ASSERT_FALSE(node.leads())"));
  const std::string& world = failure.counterExample.at(0).second;
  CHECK_THAT(world, Catch::Contains(R"("operations": 1,)"));
  CHECK_THAT(world, !Catch::Contains("_every") && !Catch::Contains("loss"));

  const std::size_t path = failure.description.rfind(scratch.file(""));
  REQUIRE(path != std::string::npos);
  const std::string rest = failure.description.substr(path);
  const auto saved = host::read_file(rest.substr(0, rest.rfind(".json")) + ".json");
  REQUIRE(saved.has_value());
  CHECK_THAT(*saved, Catch::Contains("story"));
  CHECK_THAT(world, Catch::Contains(*saved));
}

}  // namespace
}  // namespace snowflk::testing

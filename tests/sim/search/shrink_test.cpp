// A failing run is recorded and shrunk, and the resulting file fails in the same way.
#include <unistd.h>

#include <algorithm>

#include "sim/search/explain.hpp"
#include "sim/search/record.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/scenario_export.hpp"
#include "sim/search/shrink/shrink.hpp"
#include "sim/search/shrink/smaller_world.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::search {
namespace {

/// Fails without a bug in the core: the disks ignore fsync, and the power is cut.
scenario::Scenario of_lying_disks() {
  const auto scenario = scenario::parse(R"({"format": 3,
    "story": "Disks that lie about their syncs, and lose power.", "nodes": 3, "duration": "3s",
    "disk": {"lying_sync": "100%"}, "faults": {"power_cut_every": "900ms", "down_mean": "100ms"},
    "workload": {"clients": 2, "operations": 40, "keys": 3}})");
  if (!scenario) FAIL(scenario::describe("lying disks", scenario.error()));
  return *scenario;
}

struct Failed {
  scenario::Scenario scenario = of_lying_disks();
  Failure failure = run_candidate(scenario, 1).failure;
  SearchContext effort;
  RecordedRun recording;

  Failed() {
    REQUIRE(!failure.none());
    const auto options = scenario::run_options(scenario, 1);
    const auto recorded = record_failure(scenario, options, failure, effort);
    if (!recorded) FAIL(recorded.error());
    recording = *recorded;
  }
};

std::string text_of(const RecordedRun& recording, const Failure& failure) {
  SearchContext effort;
  return shrunk_scenario_text(to_scenario_file_steps(recording, effort), failure,
                              "seed 1 of a test");
}

ShrinkResult shrink(const Failed& failed, const ShrinkOptions& options = {}, u32 jobs = 1) {
  SearchContext effort;
  effort.jobs = jobs;
  return shrink(failed.recording, failed.failure, options, effort);
}

TEST_CASE("a candidate with invalid options is skipped, also in the shrinker's own process") {
  const Failed failed;
  SearchContext context;
  context.uses_external_program = true;
  const auto make_candidate = [&](u64 index) {
    RecordedRun candidate = failed.recording;
    if (index == 0) candidate.options.workload.keys = 0;
    return candidate;
  };
  CHECK(first_reproducing_candidate(failed.failure, 2, make_candidate, context).value().index == 1);
}

TEST_CASE("a recording of a failed run fails in the same way, without any draws") {
  const Failed failed;
  CHECK(failed.recording.scenario.recorded);
  CHECK(failed.recording.scenario.script.size() > 20);
  CHECK(failed.recording.options.faults.power_cut_every == Duration{0});
  CHECK(failed.recording.options.workload.operations == 0);
  CHECK(run_candidate(failed.recording).failure.is_same_failure(failed.failure));
}

TEST_CASE("a failure outside the fault model is not like one inside it") {
  const auto failure_of = [](const std::string& steps) {
    const auto scenario =
        scenario::parse(R"({"format": 3, "story": "A fault.", "heal": false, "script": [)" + steps +
                        R"(, {"expect": {"term": {"1": 99}}}]})");
    if (!scenario) FAIL(scenario::describe(steps, scenario.error()));
    return run_candidate(*scenario, 1).failure;
  };
  const auto check = [](const Failure& inside, const Failure& outside) {
    CAPTURE(inside.sentence, outside.sentence);
    CHECK(!outside.is_same_failure(inside));
    CHECK(outside.is_same_failure(outside));
    CHECK(inside.is_same_failure(outside));
  };
  const std::string written = R"({"run": "100ms"}, {"campaign": 1}, {"run": "1s"}, {"copy": 2},
    {"propose": ["SET", "x", "1"]}, {"run": "1s"}, )";
  // Only a leader can detect a rollback.
  const std::string rolled_back = R"({"roll_back": 2})";
  check(failure_of(written + rolled_back), failure_of(written + R"({"crash": 1}, )" + rolled_back));
  const std::string misled = R"({"restart": 2, "wrong_members": true})";
  check(failure_of(written + R"({"crash": 2}, )" + misled),
        failure_of(written + R"({"wipe": 2}, )" + misled));
}

TEST_CASE("a drawn divergence is within the fault model") {
  const auto scenario = scenario::parse(R"({"format": 3, "story": "A state changes.", "nodes": 3,
    "duration": "3s", "heal": false,
    "faults": {"diverge_every": "300ms", "corruptible_nodes_max": 1}})");
  if (!scenario) FAIL(scenario::describe("divergence", scenario.error()));
  CHECK(!scenario::run(*scenario, 1, nullptr).is_outside_fault_model);
}

TEST_CASE("a stale page exceeds the fault model until its batch can have a sync marker") {
  const auto exceeds_after = [](const std::string& wait) {
    const auto scenario =
        scenario::parse(R"({"format": 3, "story": "The last page is stale.", "nodes": 1,
      "heal": false, "script": [{"until": {"role": {"1": "leader"}}}, {"run": ")" +
                        wait + R"("},
      {"stale_read": 1, "file": "seg-0000000000000001.log", "byte": 8192}]})");
    if (!scenario) FAIL(scenario::describe("stale", scenario.error()));
    const Failure failure = run_candidate(*scenario, 1).failure;
    CHECK(failure.sentence.empty());
    return failure.is_outside_fault_model;
  };
  CHECK(exceeds_after("20ms"));
  CHECK(!exceeds_after("2s"));
}

TEST_CASE("an initial member that is lost before its cluster begins exceeds the fault model") {
  const auto scenario = scenario::parse(R"({"format": 3, "story": "n2 never starts.", "nodes": 3,
    "node": {"bootstraps": true}, "script": [{"fail_permanently": 2, "how": "down"}]})");
  REQUIRE(scenario.has_value());
  const Failure failure = run_candidate(*scenario, 1).failure;
  CHECK(failure.property == "convergence");
  CHECK(failure.is_outside_fault_model);
}

TEST_CASE("a failure that comes late is found again in a world where it comes early") {
  const auto scenario = scenario::parse(R"({
    "format": 3, "story": "Leaders seldom change.", "nodes": 3, "duration": "900s", "heal": false,
    "faults": {"process_crash_every": "800s"}, "expect": {"events_max": {"became_leader": 1}}})");
  if (!scenario) FAIL(scenario::describe("seldom", scenario.error()));
  const AttemptResult late = run_candidate(*scenario, 1);
  REQUIRE(!late.failure.none());
  SearchContext effort;
  const WorldOptions drawn = scenario::run_options(*scenario, 1);
  const WorldOptions smaller = smaller_world(*scenario, drawn, late.failure, 2'000, effort);
  const AttemptResult early = run_candidate({.scenario = *scenario, .options = smaller});
  CHECK(early.failure.is_same_failure(late.failure));
  CHECK(smaller.faults.process_crash_every < drawn.faults.process_crash_every);
  CHECK(early.events < 600);
}

TEST_CASE("a run that fails in the reads after the healing is recorded with its clients") {
  const auto scenario = scenario::parse(R"({
    "format": 3, "story": "There is no time to read all keys.", "nodes": 3, "duration": "500ms",
    "node": {"election_timeout_min": "150ms", "election_timeout_max": "300ms",
             "heartbeat_interval": "50ms", "bootstraps": false},
    "converge_within": "500ms", "network": {"delay_min": "4ms"},
    "workload": {"clients": 1, "operations": 2, "keys": 90}})");
  REQUIRE(scenario.has_value());
  const Failure failure = run_candidate(*scenario, 1).failure;
  REQUIRE(failure.sentence.contains("clients still wait"));
  SearchContext effort;
  const auto recorded =
      record_failure(*scenario, scenario::run_options(*scenario, 1), failure, effort);
  REQUIRE(recorded.has_value());
  const auto written = scenario::parse(text_of(*recorded, failure));
  REQUIRE(written.has_value());
  CHECK(run_candidate(*written, written->seed).failure.sentence == failure.sentence);
}

TEST_CASE("a transaction keeps its result when a write before its WATCH is removed") {
  const auto scenario = scenario::parse(R"({
    "format": 3, "story": "A watched key stays unchanged.", "nodes": 1,
    "node": {"bootstraps": false}, "script": [
      {"after": "1s", "propose": ["SET", "other", "1"]},
      {"after": "1s", "propose": ["SET", "a", "1"]},
      {"after": "10ms", "propose": ["SNOWFLK.WATCH", "a"]},
      {"after": "10ms", "propose": ["SNOWFLK.EXEC", "3", "UNCHANGED", "a", "9", "2", "INCR", "a"]}],
    "expect": {"value": {"a": "2"}}})");
  REQUIRE(scenario.has_value());
  const RecordedRun whole{.scenario = *scenario, .options = scenario::run_options(*scenario, 1)};
  CHECK(run_candidate(whole).failure.none());
  CHECK(run_candidate(without_steps(whole, 0, 1)).failure.property == "expectation");
  CHECK(run_candidate(without_write_before_watch_tokens(whole, 0).value()).failure.none());
  CHECK(!without_write_before_watch_tokens(whole, 3));
}

TEST_CASE("a shrunk recording fails in the same way, and each of its steps is necessary") {
  const Failed failed;
  const ShrinkResult shrunk = shrink(failed);
  const auto& script = shrunk.recording.scenario.script;
  CHECK(shrunk.minimal);
  CHECK(script.size() <= 10);
  CHECK(count_faults(shrunk.recording.scenario) >= 1);
  CHECK(run_candidate(shrunk.recording).failure.is_same_failure(failed.failure));
  SearchContext effort;
  const Explanation explanation = explain(shrunk.recording, failed.failure, effort);
  REQUIRE(explanation.without.size() == script.size());
  for (const StepRemovalResult& without : explanation.without) {
    INFO("step " << without.step);
    CHECK(!without.failure.is_same_failure(failed.failure));
  }
  CHECK(explanation.failure_inevitable_from < script.size());
}

TEST_CASE("a shrunk recording is the same with any number of jobs") {
  const Failed failed;
  const ShrinkResult alone = shrink(failed, {}, 1);
  const ShrinkResult together = shrink(failed, {}, 2);
  CHECK(alone.runs == together.runs);
  CHECK(text_of(alone.recording, failed.failure) == text_of(together.recording, failed.failure));
}

TEST_CASE("a budget of runs ends the search, and its result so far fails in the same way") {
  const Failed failed;
  const ShrinkResult some = shrink(failed, {.runs_max = 3});
  CHECK(!some.minimal);
  CHECK(some.runs <= 5);
  CHECK(run_candidate(some.recording).failure.is_same_failure(failed.failure));
}

TEST_CASE("a request to stop ends the search, and its result so far fails in the same way") {
  const Failed failed;
  const std::size_t all = failed.recording.scenario.script.size();
  for (const u64 after : {0U, 20U}) {
    SearchContext effort;
    effort.should_continue = [after](const SearchContext& now) { return now.runs < after; };
    std::size_t smallest = all;
    const ShrinkOptions options{
        .smaller = [&](const RecordedRun& smaller) { smallest = smaller.scenario.script.size(); }};
    const ShrinkResult some = shrink(failed.recording, failed.failure, options, effort);
    CHECK(effort.stopped());
    CHECK(!some.minimal);
    CHECK(some.runs <= after + 1);
    CHECK(some.recording.scenario.script.size() == smallest);
    CHECK((smallest < all) == (after > 0));
    CHECK(run_candidate(some.recording).failure.is_same_failure(failed.failure));
  }
}

TEST_CASE("a request to stop ends a search within a run, and nothing is adopted from that run") {
  const Failed failed;
  SearchContext effort;
  int asked = 0;
  effort.should_continue = [&asked](const SearchContext&) { return asked++ < 2; };
  const auto endless = [] {
    while (true) ::pause();
    return RecordedRun{};
  };
  CHECK(!first_reproducing_candidate(failed.failure, 1, [&](u64) { return endless(); }, effort));
  CHECK(effort.stopped());
  CHECK(run_candidate(failed.recording, effort).failure.none());
  CHECK(to_scenario_file_steps(failed.recording, effort).scenario.script.size() ==
        failed.recording.scenario.script.size());
}

TEST_CASE("a run that fails while it waits to give up a removed request can be saved") {
  // The wiped nodes vote again in term 1, during the last step's wait.
  const auto scenario = scenario::scenario_of(R"("recorded": true, "heal": false,
    "node": {"election_timeout_min": "150ms", "election_timeout_max": "300ms",
             "heartbeat_interval": "50ms", "bootstraps": false}, "script": [
    {"propose": ["GET", "x"], "as": "read"}, {"after": "2s", "crash": "all"},
    {"wipe": 1}, {"wipe": 2}, {"wipe": 3}, {"restart": "all", "bootstrap": true},
    {"after": "5s", "disconnect_client": "read"}])");
  const RecordedRun recording =
      without_steps({.scenario = scenario, .options = scenario::run_options(scenario, 1)}, 0, 1);
  const Failure failure = run_candidate(recording).failure;
  REQUIRE(failure.property == "vote_once");
  const auto read = scenario::parse(text_of(recording, failure));
  if (!read) FAIL(scenario::describe("the saved scenario", read.error()));
  CHECK(run_candidate(*read, read->seed).failure.is_same_failure(failure));
}

TEST_CASE("a shrunk recording written as a file fails in the same way") {
  const Failed failed;
  const ShrinkResult shrunk = shrink(failed);
  const std::string text = text_of(shrunk.recording, failed.failure);
  INFO(text);
  const auto read = scenario::parse(text);
  REQUIRE(read.has_value());
  CHECK(run_candidate(*read, read->seed).failure.is_same_failure(failed.failure));
}

TEST_CASE("the step that makes a node leader says so, and no other step does") {
  const auto scenario =
      scenario::parse(R"({"format": 3, "story": "s", "recorded": true, "heal": false,
    "manual": ["timers", "messages"], "script": [{"campaign": 1}, {"exchange": [1, 2]},
    {"propose": ["SET", "x", "1"], "to": 1, "as": "op1"}, {"campaign": 3}, {"isolate": 1},
    {"exchange": [3, 2]}]})");
  if (!scenario) FAIL(scenario::describe("leaders", scenario.error()));
  const RecordedRun recording{.scenario = *scenario,
                              .options = scenario::run_options(*scenario, 1)};
  SearchContext effort;
  const auto named = with_election_notes(recording, effort).scenario.script;
  CHECK(named[0].note.empty());
  CHECK(named[1].note == "After this step, n1 leads term 1.");
  CHECK(named[2].note.empty());
  CHECK(named[4].note.empty());
}

scenario::Step step_of(scenario::Verb verb, u32 node) {
  scenario::Step step{verb};
  step.nodes.push_back({.number = node, .name = {}});
  return step;
}

u64 count_of(const RecordedRun& recording, scenario::Verb verb) {
  return static_cast<u64>(
      std::ranges::count(recording.scenario.script, verb, &scenario::Step::verb));
}

TEST_CASE("unscripted timers and disks run automatically only from that step on") {
  using scenario::Verb;
  RecordedRun recording;
  recording.scenario.manual_scheduling = {"timers", "disks"};
  recording.scenario.script = {step_of(Verb::wake, 1), step_of(Verb::finish, 1),
                               step_of(Verb::wake, 2), step_of(Verb::finish, 1),
                               step_of(Verb::finish, 2)};
  const RecordedRun all = with_automatic_timers_from(recording, 0);
  CHECK(count_of(all, Verb::wake) == 0);
  CHECK(all.scenario.manual_scheduling == std::vector<std::string>{"disks"});
  const RecordedRun later = with_automatic_timers_from(recording, 2);
  CHECK(later.scenario.manual_scheduling == recording.scenario.manual_scheduling);
  CHECK(count_of(later, Verb::wake) == 1);
  CHECK(later.scenario.script[2].verb == Verb::manual_scheduling);
  CHECK(later.scenario.script[2].args<scenario::ManualSchedulingArgs>().kinds ==
        std::vector<std::string>{"disks"});
  const RecordedRun released = with_disk_released_from(recording, 1, 3);
  CHECK(count_of(released, Verb::finish) == 2);
  CHECK(released.scenario.script[3].verb == Verb::release_disk);
  const RecordedRun held = with_disk_held_from(recording, 1, 3);
  CHECK(held.scenario.script[0].verb == Verb::release_disk);
  CHECK(held.scenario.script[3].verb == Verb::hold_disk);
  CHECK(count_of(held, Verb::finish) == 2);
}

TEST_CASE("messages flow by themselves up to a step, and a silent node crashes") {
  const auto scenario =
      scenario::parse(R"({"format": 3, "story": "n3 is cut off.", "nodes": 3, "recorded": true,
    "manual": ["timers", "messages"], "script": [{"campaign": 1}, {"exchange": [1, 3]},
    {"propose": ["SET", "a", "1"]}, {"exchange": [1, 2]}, {"exchange": [1, 2]}]})");
  if (!scenario) FAIL(scenario::describe("cut off", scenario.error()));
  const RecordedRun exact{.scenario = *scenario, .options = scenario::run_options(*scenario, 1)};

  const scenario::Scenario free = with_unscripted_prefix(exact, "messages", 4).scenario;
  CHECK(free.manual_scheduling == std::vector<std::string>{"timers"});
  REQUIRE(free.script.size() == 4);
  CHECK(free.script[2].verb == scenario::Verb::manual_scheduling);
  CHECK(free.script[2].args<scenario::ManualSchedulingArgs>().kinds == scenario->manual_scheduling);
  CHECK(free.script[3].verb == scenario::Verb::exchange);

  const auto script = with_silent_nodes_down(exact).scenario.script;
  REQUIRE(script.size() == 6);
  CHECK(script[2].verb == scenario::Verb::crash);
  CHECK(script[2].nodes[0].number == 3);
}

TEST_CASE("consecutive disk operations are done in one step, unless one of them fails") {
  using scenario::Verb;
  RecordedRun recording;
  recording.scenario.script = {step_of(Verb::finish, 1), step_of(Verb::finish, 1),
                               step_of(Verb::finish, 2), step_of(Verb::finish, 1),
                               step_of(Verb::finish, 1)};
  recording.scenario.script[0].args<scenario::FinishDiskOpArgs>().lane =
      recording.scenario.script[1].args<scenario::FinishDiskOpArgs>().lane = "log";
  recording.scenario.script[4].args<scenario::FinishDiskOpArgs>().error = "io";
  const auto all = with_merged_finish_steps(recording).scenario.script;
  REQUIRE(all.size() == 4);
  CHECK(all[0].args<scenario::FinishDiskOpArgs>().all);
  CHECK(all[0].args<scenario::FinishDiskOpArgs>().lane == "log");
  CHECK(!all[1].args<scenario::FinishDiskOpArgs>().all);
  CHECK(!all[2].args<scenario::FinishDiskOpArgs>().all);
  CHECK(all[3].args<scenario::FinishDiskOpArgs>().error == "io");
  CHECK(!with_merged_finish_steps_at(recording, 2));
}

TEST_CASE("any next read may fail, and a partial read brings one byte") {
  using scenario::Verb;
  RecordedRun recording;
  recording.scenario.script = {step_of(Verb::fail, 1), step_of(Verb::fail, 2),
                               step_of(Verb::fail, 3)};
  for (scenario::Step& step : recording.scenario.script) {
    step.args<scenario::FailDiskOpArgs>().operation = "read";
  }
  recording.scenario.script[2].args<scenario::FailDiskOpArgs>().operation = "sync";
  recording.scenario.script[0].args<scenario::FailDiskOpArgs>().file =
      recording.scenario.script[1].args<scenario::FailDiskOpArgs>().file = "meta.0";
  recording.scenario.script[0].args<scenario::FailDiskOpArgs>().length =
      recording.scenario.script[0].args<scenario::FailDiskOpArgs>().offset = 4096;
  const auto any = with_untargeted_read_faults(recording, 0, 3).scenario.script;
  CHECK(any[0].args<scenario::FailDiskOpArgs>().file.empty());
  CHECK(any[0].args<scenario::FailDiskOpArgs>().offset == 0);
  CHECK(any[0].args<scenario::FailDiskOpArgs>().length == 1);
  CHECK(any[1].args<scenario::FailDiskOpArgs>().length == 0);
  CHECK(any[2].args<scenario::FailDiskOpArgs>().operation == "sync");
}

TEST_CASE("steps between two turns are removed, or replaced by an exchange at the end") {
  using scenario::Verb;
  const auto parsed =
      scenario::parse(R"({"format": 3, "story": "s", "recorded": true, "heal": false,
    "manual": ["timers", "messages"], "script": [{"campaign": 1},
    {"deliver": "pre_vote", "link": "1->2"}, {"propose": ["SET", "x", "1"]},
    {"deliver": "pre_vote_reply", "link": "2->1"}, {"deliver": "pre_vote", "link": "1->3"}]})");
  if (!parsed) FAIL(scenario::describe("turns", parsed.error()));
  const RecordedRun recording{.scenario = *parsed, .options = scenario::run_options(*parsed, 1)};
  const std::vector<RecordedRun> coarser = bulk_simplification_candidates(recording, 1, 5);
  // Candidates: without the request; 1 and 2 exchange messages; 1 and 2 send nothing; 1 and 3 send
  // nothing. A single message is not replaced by an exchange.
  REQUIRE(coarser.size() == 4);
  CHECK(count_of(coarser[0], Verb::propose) == 0);
  CHECK(coarser[1].scenario.script.size() == 4);
  CHECK(coarser[1].scenario.script.back().verb == Verb::exchange);
  CHECK(coarser[2].scenario.script.size() == 3);
  CHECK(count_of(coarser[3], Verb::deliver) == 2);
}

TEST_CASE("node options are reset one number at a time, never to a value that nodes refuse") {
  RecordedRun recording;
  recording.options = scenario::fault_free_options(recording.scenario);
  recording.options.node.segment_bytes = 1 << 20;
  recording.options.node.batch_bytes_max = 1 << 18;
  recording.options.node.entries_per_message_max = 1;
  const std::vector<RecordedRun> quieter = default_node_option_candidates(recording);
  // One candidate each for the election timeouts, the batch size and the entries per message. There
  // is none for the segment size, because 256 KiB would not hold a batch.
  REQUIRE(quieter.size() == 3);
  CHECK(quieter[2].options.node.entries_per_message_max == 1024);
  CHECK(quieter[1].options.node.batch_bytes_max == 64U << 10U);
  const auto small = with_small_cache(recording);
  REQUIRE(small);
  CHECK(small->options.node.value_cache_bytes == 1024);
  CHECK(!with_small_cache(*small));
}

TEST_CASE("two failures are alike if they break the same property and the same rule") {
  const Failure passed;
  CHECK(passed.none());
  CHECK(!passed.is_same_failure(passed));
  const Failure other{
      .property = "election_safety", .kind = ViolationKind::safety, .sentence = "two leaders"};
  CHECK(!other.is_same_failure(Failure{.property = "log_matching", .sentence = "two leaders"}));
  CHECK(
      other.is_same_failure(Failure{.property = "election_safety", .sentence = "of another term"}));
  Failure of_a_rule = other;
  of_a_rule.rule = "read-back-differs";
  CHECK(!of_a_rule.is_same_failure(other));
}

}  // namespace
}  // namespace snowflk::sim::search

// Verbs that advance time, await or check conditions, and control scheduling.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

std::optional<std::string> first_failed_expectation(
    const RunState& run, const std::vector<ScenarioExpectation>& expectations) {
  for (const ScenarioExpectation& expectation : expectations) {
    if (auto reason_text =
            expectation_failure(expectation, run.world, run.event_counts, run.bindings)) {
      return reason_text;
    }
  }
  return std::nullopt;
}

bool has_new_leader(const RunState& run) {
  const NodeId leader = run.world.leader();
  if (leader.nobody()) return false;
  return run.world.raft(leader)->term > run.named_leader_term;
}

// A disk operation that the script holds does not count as in flight.
bool is_busy(const Host& host) {
  for (const bitcask::Lane lane : {bitcask::Lane::log, bitcask::Lane::background}) {
    if (!host.disk.tasks(lane).empty() && host.disk.next_held_operation(lane) == nullptr) {
      return true;
    }
  }
  return host.running && !host.paused && host.deadline == Instant{0} && !host.is_deadline_held();
}

bool is_condition_met(const RunState& run, const ConditionArgs& until) {
  if (!until.expectations.empty()) return !first_failed_expectation(run, until.expectations);
  if (until.keyword == "leader") return has_new_leader(run);
  if (until.keyword == "answered") return all_answered(run);
  return run.world.idle() && std::ranges::none_of(run.world.supervisor().hosts(), is_busy);
}

std::string describe_unmet_condition(const RunState& run, const ConditionArgs& until) {
  if (!until.expectations.empty()) {
    return first_failed_expectation(run, until.expectations).value_or("");
  }
  if (until.keyword == "leader") {
    return fmt::format("no node leads a term later than {}", run.named_leader_term.value);
  }
  if (until.keyword == "answered") return "a proposal has no answer";
  return "messages or disk operations are still in flight";
}

bool do_until(RunState& run, const Step& step) {
  const auto& until = step.args<ConditionArgs>();
  const VirtualTime limit = run.world.now() + until.timeout;
  // A cluster can become idle between two events, so this is checked every millisecond.
  const Duration poll_interval = until.keyword == "idle" ? milliseconds(1) : until.timeout;
  if (!run.run_until(limit, poll_interval, [&] { return is_condition_met(run, until); })) {
    if (!run.violation) {
      run.fail(ViolationKind::liveness, "until",
               fmt::format("{} (line {}): condition not met within {}: {}", step.path, step.line,
                           print(until.timeout), describe_unmet_condition(run, until)));
    }
    return false;
  }
  if (until.leader_name.empty()) return true;
  const NodeId leader = run.world.leader();
  run.bindings.bind_node(until.leader_name, leader);
  run.named_leader_term = run.world.raft(leader)->term;
  run.narrate(fmt::format("n{}, the leader of term {}, is called \"{}\"", leader.value,
                          run.named_leader_term.value, until.leader_name));
  return true;
}

std::optional<ParseError> validate_until(const StepParseContext& parse_context) {
  const auto& until = parse_context.step.args<ConditionArgs>();
  if (until.leader_name.empty() || until.keyword == "leader") return std::nullopt;
  return parse_context.error("as", "\"until\" can have \"as\" only if it waits for \"leader\"");
}

std::optional<ParseError> validate_chaos(const StepParseContext& parse_context) {
  const Duration mean_interval = parse_context.step.args<IntervalArgs>().interval;
  if (mean_interval == Duration{0} ||
      (mean_interval >= milliseconds(1) && mean_interval <= seconds(3600))) {
    return {};
  }
  return parse_context.error("chaos", "expected 0s, or a duration from 1ms to 1h");
}

/// The nodes whose logs are named in `expectations`.
std::vector<NodeId> nodes_with_expected_logs(const RunState& run,
                                             const std::vector<ScenarioExpectation>& expectations) {
  std::vector<NodeId> nodes;
  for (const ScenarioExpectation& expectation : expectations) {
    if (expectation.subject == ExpectationKind::log) {
      nodes.push_back(run.bindings.node(expectation.node));
    }
  }
  return nodes;
}

bool do_expect(RunState& run, const Step& step) {
  const auto& expected = step.args<ConditionArgs>();
  if (!check_expectations(run, expected.expectations)) return false;
  if (run.watcher == nullptr) return true;
  run.bindings.set_current_leader(run.world.leader());
  print_logs(run, nodes_with_expected_logs(run, expected.expectations));
  return true;
}

bool do_run(RunState& run, const Step& step) {
  return run.run_for(step.args<IntervalArgs>().interval);
}

bool do_manual_scheduling(RunState& run, const Step& step) {
  set_manual_scheduling(run, step.args<ManualSchedulingArgs>().kinds);
  return true;
}

std::string describe_reseed(const RunState&, const Step& step) {
  return fmt::format("reseeded with {}", step.args<ReseedArgs>().seed);
}

bool do_reseed(RunState& run, const Step& step) {
  run.change().fork(step.args<ReseedArgs>().seed);
  return true;
}

bool is_chaos_on(const Step& step) { return step.args<IntervalArgs>().interval != Duration{0}; }

std::string describe_chaos(const RunState&, const Step& step) {
  if (!is_chaos_on(step)) return "random faults are disabled";
  return fmt::format("a random fault is injected every {}",
                     print(step.args<IntervalArgs>().interval));
}

bool do_chaos(RunState& run, const Step& step) {
  run.chaos_step_ran = true;
  World& world = run.change();
  world.faults().set_chaos(step.args<IntervalArgs>().interval, world.schedule());
  return true;
}

}  // namespace

std::span<const VerbSpec> time_verb_specs() {
  static const ValueShape kConditionShape{
      .kind = Kind::condition, .words = kConditionWords, .form = &expect_schema()};
  static const std::array kSpecs{
      verb_spec<IntervalArgs>(Verb::run, "run", kDurationShape, do_run,
                              "Runs the simulation for this long",
                              {.value = field<&IntervalArgs::interval>}),
      verb_spec<ConditionArgs>(Verb::until, "until", kConditionShape, do_until,
                               "Runs until there is a leader with a higher term than any named by "
                               "\"as\" (leader), all proposals are answered (answered), no message "
                               "and no disk operation is in flight (idle), or an expectation holds",
                               {.value = field<&ConditionArgs::expectations>,
                                .optional_keys = {"as", "within"},
                                .validate = validate_until}),
      verb_spec<ConditionArgs>(Verb::expect, "expect", object_shape(expect_schema()), do_expect,
                               "Checks these expectations now",
                               {.value = field<&ConditionArgs::expectations>}),
      verb_spec<ManualSchedulingArgs>(
          Verb::manual_scheduling, "manual", kManualKindsShape, do_manual_scheduling,
          "From now on these event kinds are scheduled manually, and all others automatically",
          {.value = field<&ManualSchedulingArgs::kinds>}),
      verb_spec<ReseedArgs>(Verb::redraw, "reseed", kPositiveIntegerShape, do_reseed,
                            "Reseeds the run's random number generators with this number",
                            {.value = field<&ReseedArgs::seed>, .describe_step = describe_reseed}),
      verb_spec<IntervalArgs>(
          Verb::chaos, "chaos", kDurationShape, do_chaos,
          "From now on, random crashes, power cuts, pauses and partitions occur at this mean "
          "interval, and no other random faults do. 0s disables them",
          {.value = field<&IntervalArgs::interval>,
           .validate = validate_chaos,
           .is_fault = is_chaos_on,
           .describe_step = describe_chaos}),
  };
  return kSpecs;
}

}  // namespace snowflk::sim::scenario

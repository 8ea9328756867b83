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
    const RunState& run, const std::vector<ScenarioExpectation>& claims) {
  for (const ScenarioExpectation& claim : claims) {
    if (auto why = broken(claim, run.world, run.tally, run.bindings)) return why;
  }
  return std::nullopt;
}

bool new_leader(const RunState& run) {
  const NodeId leader = run.world.leader();
  if (leader.nobody()) return false;
  return run.world.raft(leader)->term > run.named;
}

// A disk operation that the script holds does not count as in flight.
bool is_busy(const Host& host) {
  for (const bitcask::Lane lane : {bitcask::Lane::log, bitcask::Lane::background}) {
    if (!host.disk.tasks(lane).empty() && host.disk.waiting(lane) == nullptr) return true;
  }
  return host.running && !host.paused && host.deadline == Instant{0} && !host.is_deadline_held();
}

bool is_met(const RunState& run, const ConditionArgs& until) {
  if (!until.claims.empty()) return !first_failed_expectation(run, until.claims);
  if (until.keyword == "leader") return new_leader(run);
  if (until.keyword == "answered") return all_answered(run);
  return run.world.idle() && std::ranges::none_of(run.world.supervisor().hosts(), is_busy);
}

std::string awaited(const RunState& run, const ConditionArgs& until) {
  if (!until.claims.empty()) return first_failed_expectation(run, until.claims).value_or("");
  if (until.keyword == "leader") {
    return fmt::format("no node leads a term later than {}", run.named.value);
  }
  if (until.keyword == "answered") return "a proposal has no answer";
  return "messages or disk operations are still in flight";
}

bool do_until(RunState& run, const Step& step) {
  const auto& until = step.args<ConditionArgs>();
  const VirtualTime limit = run.world.now() + until.timeout;
  // A cluster can become idle between two events, so this is checked every millisecond.
  const Duration pace = until.keyword == "idle" ? milliseconds(1) : until.timeout;
  if (!run.run_until(limit, pace, [&] { return is_met(run, until); })) {
    if (!run.violation) {
      run.fail(ViolationKind::liveness, "until",
               fmt::format("{} (line {}): not within {}: {}", step.path, step.line,
                           print(until.timeout), awaited(run, until)));
    }
    return false;
  }
  if (until.leader_name.empty()) return true;
  const NodeId leader = run.world.leader();
  run.bindings.name_node(until.leader_name, leader);
  run.named = run.world.raft(leader)->term;
  run.say(fmt::format("n{}, the leader of term {}, is called \"{}\"", leader.value, run.named.value,
                      until.leader_name));
  return true;
}

std::optional<ParseError> validate_until(const StepText& text) {
  const auto& until = text.step.args<ConditionArgs>();
  if (until.leader_name.empty() || until.keyword == "leader") return std::nullopt;
  return text.error("as", "\"until\" can have \"as\" only if it waits for \"leader\"");
}

std::optional<ParseError> validate_chaos(const StepText& text) {
  const Duration every = text.step.args<IntervalArgs>().interval;
  if (every == Duration{0} || (every >= milliseconds(1) && every <= seconds(3600))) return {};
  return text.error("chaos", "expected 0s, or a duration from 1ms to 1h");
}

/// The nodes whose logs are named in `claims`.
std::vector<NodeId> nodes_of_logs(const RunState& run,
                                  const std::vector<ScenarioExpectation>& claims) {
  std::vector<NodeId> nodes;
  for (const ScenarioExpectation& claim : claims) {
    if (claim.subject == Subject::log) nodes.push_back(run.bindings.node(claim.node));
  }
  return nodes;
}

bool do_expect(RunState& run, const Step& step) {
  const auto& expected = step.args<ConditionArgs>();
  if (!check_expectations(run, expected.claims)) return false;
  if (run.watcher != nullptr) print_logs(run, nodes_of_logs(run, expected.claims));
  return true;
}

bool do_run(RunState& run, const Step& step) {
  return run.run_for(step.args<IntervalArgs>().interval);
}

bool do_by_hand(RunState& run, const Step& step) {
  take_over(run, step.args<ManualSchedulingArgs>().kinds);
  return true;
}

std::string describe_redraw(const RunState&, const Step& step) {
  return fmt::format("reseeded with {}", step.args<RedrawArgs>().seed);
}

bool do_redraw(RunState& run, const Step& step) {
  run.change().fork(step.args<RedrawArgs>().seed);
  return true;
}

bool is_chaos_on(const Step& step) { return step.args<IntervalArgs>().interval != Duration{0}; }

std::string describe_chaos(const RunState&, const Step& step) {
  if (!is_chaos_on(step)) return "no new random fault comes";
  return fmt::format("a random fault comes every {}", print(step.args<IntervalArgs>().interval));
}

bool do_chaos(RunState& run, const Step& step) {
  run.has_had_chaos = true;
  World& world = run.change();
  world.faults().set_chaos(step.args<IntervalArgs>().interval, world.schedule());
  return true;
}

}  // namespace

std::span<const VerbRow> verbs_of_time() {
  static const ValueShape kCondition{
      .kind = Kind::condition, .words = kConditionWords, .form = &expectation_form()};
  static const std::array kRows{
      verb_row<IntervalArgs>(Verb::run, "run", kDuration, do_run, "This much time passes",
                             {.value = field<&IntervalArgs::interval>}),
      verb_row<ConditionArgs>(
          Verb::until, "until", kCondition, do_until,
          "Time passes until a node leads a later term than all leaders that have a name (leader), "
          "all proposals are answered (answered), no message and no disk operation is in flight "
          "(idle), or an expectation holds",
          {.value = field<&ConditionArgs::claims>,
           .may_have = {"as", "within"},
           .wrong = validate_until}),
      verb_row<ConditionArgs>(Verb::expect, "expect", form_shape(expectation_form()), do_expect,
                              "Checks these expectations now",
                              {.value = field<&ConditionArgs::claims>}),
      verb_row<ManualSchedulingArgs>(
          Verb::by_hand, "by_hand", kByHand, do_by_hand,
          "From now on these event kinds are scheduled manually, and all others automatically",
          {.value = field<&ManualSchedulingArgs::kinds>}),
      verb_row<RedrawArgs>(Verb::redraw, "redraw", kTerm, do_redraw,
                           "Reseeds the run with this number, as after a fork",
                           {.value = field<&RedrawArgs::seed>, .tell = describe_redraw}),
      verb_row<IntervalArgs>(
          Verb::chaos, "chaos", kDuration, do_chaos,
          "From now on, random crashes, power cuts, pauses and partitions occur at this mean "
          "interval, and no other random faults do. 0s disables them",
          {.value = field<&IntervalArgs::interval>,
           .wrong = validate_chaos,
           .is_fault = is_chaos_on,
           .tell = describe_chaos}),
  };
  return kRows;
}

}  // namespace snowflk::sim::scenario

#include "sim/scenario/run/run.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/base/system.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Keeps injecting faults until the scenario's duration has elapsed.
bool finish_fault_phase(RunState& run) {
  const VirtualTime end = run.world.fault_phase_end();
  return run.world.now() >= end || run.run_for(Duration{(end - run.world.now()).value});
}

/// A scenario with a "verdict" is a negative test: it passes only if that violation occurs.
void check_expected_verdict(RunState& run) {
  const Scenario& scenario = *run.scenario;
  if (!scenario.verdict) return;
  if (run.violation && run.violation->kind == ViolationKind::mistake) return;
  const std::string property_suffix =
      scenario.property.empty() ? std::string{} : fmt::format(" ({})", scenario.property);
  if (!run.violation) {
    run.fail(ViolationKind::safety, "verdict",
             fmt::format("expected a violation of {}{}, but the run passed",
                         name_of(*scenario.verdict), property_suffix));
    return;
  }
  const bool is_expected =
      run.violation->kind == *scenario.verdict &&
      (scenario.property.empty() || scenario.property == run.violation->property);
  if (!is_expected) return;
  run.narrate(fmt::format("found the expected violation of {}: {}", run.violation->property,
                          run.violation->sentence));
  run.violation.reset();
}

/// With checkers disabled, heals the cluster and runs for a fixed time.
bool heal_and_run(RunState& run) {
  constexpr Duration kTimeAfterHealing = seconds(2);
  run.change().heal();
  return run.run_for(kTimeAfterHealing);
}

/// Runs the phases after the script. Returns false on a violation.
bool run_after_script(RunState& run) {
  if (run.watcher != nullptr && !run.scenario->script.empty()) {
    print_logs(run, run.world.nodes());
  }
  if (!finish_fault_phase(run)) return false;
  if (!run.scenario->checked) return !run.scenario->heal || heal_and_run(run);
  const bool script_completed = !run.crash_point_reached;
  if (script_completed && !check_deferred_faults_fired(run)) return false;
  if (!run.scenario->script.empty()) run.checks->run_crash_recovery_probes(run.world);
  run.checks->check_full_state(run.world);
  if (run.adopt_checker_violation() || !run.world.system().checking->probe_under_faults(run)) {
    return false;
  }
  if ((run.scenario->heal || !script_completed) && !converge(run) && !run.apply_waiver()) {
    return false;
  }
  return !script_completed || check_expectations(run, run.scenario->expect);
}

}  // namespace

bool check_expectations(RunState& run, std::span<const ScenarioExpectation> expectations) {
  for (const ScenarioExpectation& expectation : expectations) {
    const auto reason = expectation_failure(expectation, run.world, run.event_counts, run.bindings);
    if (!reason) continue;
    run.fail(ViolationKind::safety, "expectation",
             fmt::format("{} (line {}): {}", expectation.path, expectation.line, *reason));
    return false;
  }
  return true;
}

bool RunState::advance(VirtualTime limit) {
  // If the copy lacks some state, or shares it with the original, the run diverges from here on.
  if (settings.copy_every_events != 0 &&
      world_.counters().events % settings.copy_every_events == 0) {
    world_ = World{world_};
  }
  const auto record = next(limit, false);
  return record && process_record(*record);
}

bool RunState::run_scripted_events() {
  while (const auto record = next(world.now(), true)) {
    if (!process_record(*record)) return false;
  }
  return !violation;
}

std::optional<StepRecord> RunState::next(VirtualTime limit, bool scripted_only) {
  if (crash_point_reached && !world.healed()) return std::nullopt;
  apply_due_deviations();
  if (explorer != nullptr && !explorer->before_event(*this, limit, scripted_only)) {
    fail(ViolationKind::mistake, std::string{kRunStoppedProperty}, "the explorer ended the run");
    return std::nullopt;
  }
  if (std::exchange(modified_, false) && watcher != nullptr) watcher->on_world_modified(world);
  return scripted_only ? world_.step_scripted() : world_.step(limit);
}

void RunState::apply_due_deviations() {
  const Deviations& deviations = scenario->deviations;
  const u64 events = world.counters().events;
  while (forks_done < deviations.forks.size() && deviations.forks[forks_done].event == events) {
    const ForkPoint& fork = deviations.forks[forks_done];
    if (settings.copies_world_at_forks) world_ = World{world_};
    change().fork(fork.seed);
    // A targeted fault can be of any class, so inject one only if all classes are enabled.
    if (world.options().scope.stage == Stage::everything && fork.fault_target_node != 0 &&
        fork.fault_target_node <= world.size()) {
      schedule_targeted_fault(change(), NodeId{fork.fault_target_node}, {});
    }
    forks_done += 1;
  }
  const auto& point = deviations.crash_point;
  if (!point || armed_crash || point->event != events + 1) return;
  if (point->node.value > world.size()) return;
  if (settings.copies_world_at_forks) world_ = World{world_};
  arm(crash_trigger_of(*point));
}

// Checks whether the crash point fired, and disarms its trigger, which applies to a single event.
void RunState::check_crash_point(const StepRecord& record) {
  if (world.supervisor().crash_is_triggered()) return;
  if (std::holds_alternative<NodeCrashed>(record.what)) {
    crash_point_reached = !world.supervisor().crash_triggers().is_armed(*armed_crash);
  }
  controls().remove_trigger(*armed_crash);
  armed_crash.reset();
}

bool RunState::process_record(const StepRecord& record) {
  if (armed_crash) check_crash_point(record);
  event_counts.observe(record);
  checks->observe_faults(world, record);
  count_fault(record.what, fault_counts);
  if (watcher != nullptr) watcher->event(world, record);
  if (watcher != nullptr && !watcher->should_keep_running()) {
    fail(ViolationKind::mistake, std::string{kRunStoppedProperty}, "the watcher ended the run");
    return false;
  }
  if (settings.digests_final_state && record.stepped) {
    world.host(record.node).description().append_calls(calls);
  }
  // Fatal even with checkers disabled: user code cannot continue after an interface violation.
  if (world.violation()) {
    violation = world.violation();
    return false;
  }
  if (!scenario->checked || !record.stepped) return true;
  checks->observe(world, record);
  return !adopt_checker_violation();
}

bool RunState::run_for(Duration span) {
  const VirtualTime end = world.now() + span;
  while (advance(end)) {
  }
  return !violation;
}

void RunState::fail(ViolationKind kind, std::string property, std::string sentence) {
  violation =
      Violation{.property = std::move(property), .kind = kind, .sentence = std::move(sentence)};
}

bool RunState::apply_waiver() {
  if (!violation || !checks->waive(*violation)) return false;
  const bool can_continue = !world.violation() && !checks->violation();
  narrate(fmt::format("{} is waived{}: {}", violation->property,
                      can_continue ? "" : ", but the run cannot continue", violation->sentence));
  violation.reset();
  return can_continue;
}

bool RunState::run_probe(const Checks::Probe& probe) {
  violation = probe(world, *checks, nullptr);
  if (violation) checks->set_failed_probe({probe, world.counters().events, violation->sentence});
  return !violation;
}

bool RunState::mistake(const Step& step, std::string_view reason) {
  if (scenario->recorded || step.optional) {
    narrate(fmt::format("skipped: {}", reason));
    step_skipped = true;
    return true;
  }
  fail(ViolationKind::mistake, "script",
       fmt::format("{} (line {}): {}", step.path, step.line, reason));
  return false;
}

bool RunState::report_no_effect(const Step& step, std::string_view reason) {
  if (!scenario->lenient) return mistake(step, reason);
  narrate(reason);
  step_skipped = true;
  return true;
}

WorldOptions run_options(const Scenario& scenario, u64 seed) {
  WorldOptions options = options_of(
      scenario, scenario.swarm ? generated_options(scenario, seed) : fault_free_options(scenario));
  options.seed = seed;
  return options;
}

RunResult run(const Scenario& scenario, u64 seed, Watcher* watcher, const RunSettings& settings) {
  return run_with_options(scenario, run_options(scenario, seed), watcher, nullptr, settings);
}

namespace {

/// Describes a crash point or fork that was never reached, or returns "". Runs that end in a
/// violation, expected or not, are exempt.
std::string describe_unreached_deviation(const RunState& run) {
  const Deviations& deviations = run.scenario->deviations;
  const u64 events = run.world.counters().events;
  if (run.violation || run.scenario->verdict) return {};
  if (deviations.crash_point && !run.crash_point_reached) {
    const CrashPoint& point = *deviations.crash_point;
    if (events < point.event) {
      return fmt::format("its crash_point is at event {}, but the run has only {} events",
                         point.event, events);
    }
    return fmt::format(
        "its crash_point is {} {} of n{} in event {}, but that event had no such effect",
        point.before ? "before" : "after", point.effect, point.node.value, point.event);
  }
  if (run.forks_done == deviations.forks.size()) return {};
  return fmt::format("it has a fork after event {}, but the run has only {} events",
                     deviations.forks[run.forks_done].event, events);
}

/// Adds a note to the violation if the run left the fault model, where correct nodes may fail too.
void note_if_outside_model(RunState& run, Violation& violation) {
  if (violation.kind == ViolationKind::mistake) return;
  std::string_view reason = run.outside_model_reason;
  if (reason.empty() && run.checks->exceeds_fault_model(run.world, run.violation)) {
    reason = "see \"Outside the fault model\" in docs/test/SCENARIOS.md";
  }
  if (reason.empty()) return;
  violation.details += fmt::format(
      "this run is outside the fault model, so correct nodes can fail it: {}\n", reason);
}

}  // namespace

// Return values are ignored here, because any failure is also recorded in run.violation.
void finish(RunState& run) {
  if (!run.violation) static_cast<void>(run_after_script(run));
  run.apply_waiver();
  if (!run.violation && run.scenario->checked) {
    run.checks->finish(run.world, run.settings.searches_history);
  }
  static_cast<void>(run.adopt_checker_violation());
  if (const std::string note = run.checks->exceeded_limit(); !note.empty()) {
    run.is_outside_fault_model = true;
    // `sim explore` ignores the declared fault model, so discard violations found outside it.
    if (run.crash_point_reached || run.scenario->deviations.priorities) run.violation.reset();
    run.violation ? static_cast<void>(run.violation->details += note + '\n') : run.narrate(note);
  }
  if (run.violation) note_if_outside_model(run, *run.violation);
  if (run.violation && run.watcher != nullptr && run.watcher->shows_probes()) {
    show_failed_probe(run.world, *run.checks, run.violation->sentence, *run.watcher);
  }
  if (run.watcher != nullptr) run.watcher->ended(run.world);
  add_counters(run.world, run.fault_counts);
  if (!run.crash_point_reached && run.scenario->checked) check_expected_verdict(run);
}

RunResult run_with_options(const Scenario& scenario, const WorldOptions& options, Watcher* watcher,
                           BranchExplorer* explorer, const RunSettings& settings) {
  if (settings.isolates_nodes && options.user_code != nullptr && options.user_code->copyable) {
    // A copy would share the global state, but a replay of the node's inputs reveals it.
    AnyProtocol replayed_code = *options.user_code;
    replayed_code.copyable = false;
    WorldOptions replayed_options = options;
    replayed_options.user_code = &replayed_code;
    return run_with_options(scenario, replayed_options, watcher, explorer, settings);
  }
  RunState run{scenario, options, watcher};
  run.explorer = explorer;
  start_run(run, settings);
  return complete_run(run);
}

void start_run(RunState& run, const RunSettings& settings) {
  const WorldOptions& options = run.world.options();
  run.settings = settings;
  const AnyProtocol* const code = options.user_code;
  // Some languages randomize map order per process, so a determinism check uses a new process.
  if (settings.copy_every_events != 0 && code != nullptr && code->renew != nullptr) code->renew();
  if (!copies_cheaply(code)) run.settings.copy_every_events = 0;
  if (code != nullptr && isolation_of(code) == Isolation::processes) {
    code->isolate(settings.isolates_nodes);
  } else if (settings.isolates_nodes) {
    run.settings.copy_every_events = kEventsPerCopy;
  }
  if (!settings.computes_run_digest) run.change().disable_digest();
  static_cast<void>(execute_script(run));
}

RunResult complete_run(RunState& run) {
  finish(run);
  const WorldOptions& options = run.world.options();
  std::optional<Digest> state;
  if (run.settings.digests_final_state) state = state::digest_of(run.world);
  std::string unreached_deviation = describe_unreached_deviation(run);
  Evidence evidence = evidence_of(run, unreached_deviation);
  const Cosimulation* const cosimulation = run.world.cosimulation();
  return RunResult{
      .seed = options.seed,
      .violation = run.violation,
      .convergence_skip_reason = std::move(run.convergence_skip_reason),
      .unreached_deviation = std::move(unreached_deviation),
      .search_hit_limit = run.checks->search_hit_limit(),
      .property_checks = run.checks->checked(),
      .events = run.world.counters().events,
      .end = run.world.now(),
      .digest = run.world.digest(),
      .state = state,
      .faults = run.fault_counts,
      .answers = count_command_replies(run.world.history(), kv::service_of(options.type)),
      .steps_done = run.steps_done,
      .is_outside_fault_model = run.is_outside_fault_model ||
                                run.checks->exceeds_fault_model(run.world, run.violation) ||
                                !options.scope.allows_cluster_size(options.nodes),
      .skipped_step_indexes = std::move(run.skipped_step_indexes),
      .step_start_times = std::move(run.step_start_times),
      .picked_messages = std::move(run.picked_messages),
      .waived = run.checks->waived(),
      .reached = run.checks->reached(),
      .calls = std::move(run.calls),
      .evidence = std::move(evidence),
      .isolation = isolation_of(options.user_code),
      .outside_files =
          cosimulation == nullptr ? std::vector<std::string>{} : cosimulation->outside_files()};
}

}  // namespace snowflk::sim::scenario

// The state of a run in progress, shared by its phases and by the verb handlers.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/checkers/checks.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/scenario/run/expectations.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::scenario {

/// The state of a run, without its world.
struct RunStateBase {
  const Scenario* scenario;
  Watcher* watcher;
  BranchExplorer* explorer = nullptr;
  Cloned<Checks> checks;
  RunEventCounts event_counts;
  FaultCounts fault_counts{};
  u64 scripted_faults = 0;                // faults of the script that `fault_counts` does not count
  u64 history_events_at_heal = kNoEvent;  // History::events() when the faults stopped
  Bindings bindings;
  RunSettings settings;
  Term named_leader_term;  // the latest term whose leader was named with "as"
  std::optional<Violation> violation;
  std::string convergence_skip_reason;  // why convergence was provably impossible

  /// A deferred crash or disk failure, and the step that armed it.
  struct DeferredFault {
    const Step* step = nullptr;
    NodeId node;
    std::optional<CrashTrigger>
        crash_trigger;  // if unset, the next disk operation of kind `failing_action` fails
    DiskActionKind failing_action = DiskActionKind::sync;
  };
  std::vector<DeferredFault> deferred_faults;
  std::size_t steps_done = 0;             // script steps so far, including the current one
  bool step_skipped = false;              // the current step found nothing to act on
  bool chaos_step_ran = false;            // a "chaos" step has run
  bool is_outside_fault_model = false;    // the run went outside the fault model
  std::string_view outside_model_reason;  // the first step that caused this
  std::vector<UserCall> calls;            // calls into the user's code
  // Only for recorded schedules:
  std::vector<std::size_t> skipped_step_indexes;
  std::vector<VirtualTime> step_start_times;  // start times, before each step's delay
  std::vector<PickedMessage> picked_messages;
  std::vector<OperationId> proposals;
  std::map<u64, std::optional<OperationId>> last_operation_by_client;  // by RequestArgs::client

  // Progress through the forks and the crash point:
  std::size_t forks_done = 0;
  std::optional<CrashTrigger> armed_crash;  // the crash trigger armed for the next event
  bool crash_point_reached = false;  // the crash point was reached; now the cluster must converge

  RunStateBase(const Scenario& to_run, const WorldOptions& options, Watcher* observer)
      : scenario(&to_run),
        watcher(observer),
        checks(options.system->checking->make_checks(options)) {
    if (to_run.verdict) checks->expect(to_run.property);
  }
};

/// A run in progress, including its world. A copy continues independently of the original.
struct RunState : RunStateBase {
 private:
  World world_;
  bool modified_ = false;  // change() was called since the last event

 public:
  const World& world;

  RunState(const Scenario& to_run, const WorldOptions& options, Watcher* observer)
      : RunStateBase(to_run, options, observer), world_(options), world(world_) {}
  RunState(const RunState& other)
      : RunStateBase(other), world_(other.world_), modified_(other.modified_), world(world_) {}
  RunState& operator=(const RunState&) = delete;
  ~RunState() = default;

  /// Returns the world for modification from outside its event loop. The watcher is notified before
  /// the next event, because a replay from an earlier copy would lack the change.
  World& change() {
    modified_ = true;
    return world_;
  }
  /// The interface through which a script modifies the world.
  ScriptControls controls() { return ScriptControls{change()}; }
  /// Arms a crash at an effect of the next event. The crash ends the fault phase.
  void arm(const CrashTrigger& crash_trigger) {
    armed_crash = crash_trigger;
    controls().arm_crash_trigger(crash_trigger);
  }
  /// Runs the next event if it is due by `limit`. Returns false if none is due, or on a violation.
  bool advance(VirtualTime limit);
  /// Runs the events that the script just requested, in zero time. Returns false on a violation.
  bool run_scripted_events();
  /// Runs events for `span` of virtual time. Returns false on a violation.
  bool run_for(Duration span);
  /// Runs until done() holds, polling it after each event and at least every `poll_interval`.
  /// Returns false on a violation or on reaching `limit`.
  template <class Done>
  bool run_until(VirtualTime limit, Duration poll_interval, Done done) {
    while (!done()) {
      if (crash_point_reached) return true;
      if (advance(std::min(limit, world.now() + poll_interval))) continue;
      if (violation) return false;
      if (world.now() >= limit) return done();
    }
    return true;
  }
  /// Adopts the checkers' violation if the run has none yet. Returns whether it has one now.
  bool adopt_checker_violation() {
    if (!violation) violation = checks->violation();
    return violation.has_value();
  }
  /// Removes the violation if it is waived. Returns true if it was, and the nodes can still run.
  bool apply_waiver();
  void narrate(std::string_view text) const {
    if (watcher != nullptr) watcher->narrate(world, text);
  }
  /// Records that a step did what correct nodes need not survive. `reason` must be a literal.
  void leave_fault_model(std::string_view reason) {
    if (!is_outside_fault_model) outside_model_reason = reason;
    is_outside_fault_model = true;
  }
  void fail(ViolationKind kind, std::string property, std::string sentence);
  /// Runs a probe on a copy of the world. Returns false on a violation.
  bool run_probe(const Checks::Probe& probe);
  /// Reports a script error and returns false. An optional or recorded step is skipped instead, and
  /// the result is true.
  bool mistake(const Step& step, std::string_view reason);
  /// Reports a step without effect: an error since format version 2, only logged in version 1.
  bool report_no_effect(const Step& step, std::string_view reason);

 private:
  std::optional<StepRecord> next(VirtualTime limit, bool scripted_only);
  void apply_due_deviations();
  void check_crash_point(const StepRecord& record);
  bool process_record(const StepRecord& record);
};

/// run_with_options() in pieces, for callers that copy the run in between. start_run() applies the
/// settings and executes the script.
void start_run(RunState& run, const RunSettings& settings);
RunResult complete_run(RunState& run);

/// Runs everything after the script: remaining faults, healing and final expectations.
void finish(RunState& run);

/// Runs the whole script. On a violation, sets run.violation and returns false.
bool execute_script(RunState& run);
/// execute_script() in pieces, for callers that execute one step at a time.
bool begin_script(RunState& run);
bool execute_script_step(RunState& run, const Step& step);
/// Schedules the event kinds in `words` manually from now on, and all others automatically.
void set_manual_scheduling(RunState& run, const std::vector<std::string>& words);
/// Reports the logs of `nodes` to the watcher, one line per distinct log.
void print_logs(RunState& run, std::span<const NodeId> nodes);
/// Runs the automatically scheduled events that are due. Returns false on a violation.
bool run_until_quiescent(RunState& run);
/// Checks the expectations now. Returns false on a violation.
bool check_expectations(RunState& run, std::span<const ScenarioExpectation> expectations);
/// Returns true if no request sent by the script is still pending.
bool all_answered(const RunState& run);
/// Fails the run and returns false if a deferred crash or disk failure never fired.
bool check_deferred_faults_fired(RunState& run);

/// Stops the faults and waits for the cluster to converge. Returns false on a violation.
bool converge(RunState& run);
/// Records a violation of `convergence`, and returns false.
bool report_convergence_failure(RunState& run, const std::string& reason);

}  // namespace snowflk::sim::scenario

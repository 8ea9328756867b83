// Runs a scenario. In the first phase the script, clients and faults run; in the second, faults
// stop and the cluster must converge. Safety is checked after every node step. The same scenario
// and seed always give the same result.
#pragma once

#include <string>
#include <string_view>

#include "core/base/hash.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/user/user_call.hpp"
#include "sim/base/violation.hpp"
#include "sim/checkers/checks.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/scenario/run/evidence.hpp"
#include "sim/scenario/run/fault_report.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/workload/commands/answer_counts.hpp"

namespace snowflk::sim::scenario {

/// Observes a run, for example to print a story or a trace. Arguments are valid only for the call.
class Watcher : public ProbeObserver {
 public:
  /// Called after every event.
  virtual void event(const World&, const StepRecord&) {}
  /// Called with a line of narration for a script step or a new phase.
  virtual void narrate(const World&, std::string_view /*text*/) {}
  /// Called before an event if the script or the healing phase modified the world since the
  /// previous event. Between two such calls, only simulated events modify the world.
  virtual void on_world_modified(const World&) {}
  /// Whether a failed probe should be replayed through the ProbeObserver callbacks, before ended().
  [[nodiscard]] virtual bool shows_probes() const { return false; }
  /// Called after the last event.
  virtual void ended(const World&) {}
  /// Polled after every event. Returning false stops the run with kRunStoppedProperty.
  [[nodiscard]] virtual bool should_keep_running() const { return true; }
};

/// The violation's property if a watcher or an explorer ended the run. Such a run has no verdict.
inline constexpr std::string_view kRunStoppedProperty = "stopped";

/// Printed once if a user's Raft fails a write after the faults have stopped.
inline constexpr std::string_view kWriteRetryMessage =
    "the write has failed, so new clients retry it";

struct RunState;

/// Explores alternative executions. Called before each event; may copy the run and continue it.
class BranchExplorer : public Polymorphic {
 public:
  /// The next event runs only if it is due by `limit` or, with `scripted_only`, if the script
  /// requested it for the current instant. Returning false stops the run with kRunStoppedProperty.
  virtual bool before_event(const RunState& run, VirtualTime limit, bool scripted_only) = 0;
};

/// The message that a step of a recorded schedule acted on.
struct PickedMessage {
  std::size_t step = 0;
  u64 place = 0;    // position among the matching messages; 1 is the oldest
  u64 of = 0;       // how many messages matched the step
  u64 frame = 0;    // the message's frame_hash()
  u64 ordinal = 0;  // sequence number per message type and link
  SNOWFLK_STATE(step, place, of, frame, ordinal);
};

struct RunResult {
  u64 seed = 0;
  std::optional<Violation> violation;  // nullopt if the run passed
  /// Why convergence was provably impossible. Empty if the cluster converged or did not have to.
  std::string convergence_skip_reason;
  /// Describes a crash point or fork of the scenario that the run never reached; empty if none.
  std::string unreached_deviation;
  /// The linearizability search hit its limit, so the history was checked only against the log.
  bool search_hit_limit = false;
  CheckedProperties property_checks;
  u64 events = 0;
  VirtualTime end;
  Digest digest;
  std::optional<Digest> state;  // digest of the final state, if requested
  FaultCounts faults{};         // occurrences of each kind of fault
  std::vector<CommandReplyCount>
      answers;                 // reply counts per command of a user-defined state machine
  std::size_t steps_done = 0;  // script steps executed, including a failed one
  /// The run went outside the fault model, so a correct cluster need not survive it.
  bool is_outside_fault_model = false;
  // Only for recorded schedules:
  std::vector<std::size_t> skipped_step_indexes;  // steps skipped for having nothing to act on
  std::vector<VirtualTime> step_start_times;      // when each step began, before its wait
  std::vector<PickedMessage> picked_messages;  // the message that each single-message step selected
  std::string waived;                          // the first waived property that did not hold
  StateCounts reached;                         // coverage points hit by a user's store
  std::vector<UserCall> calls;  // calls into the user's code, if `digests_final_state`
  Evidence evidence;
  Isolation isolation = Isolation::none;     // what RunSettings::isolates_nodes does to this run
  std::vector<std::string> outside_files{};  // real files that supervised programs have read
  SNOWFLK_STATE(seed, violation, convergence_skip_reason, unreached_deviation, search_hit_limit,
                property_checks, events, end, digest, state, faults, answers, steps_done,
                is_outside_fault_model, skipped_step_indexes, step_start_times, picked_messages,
                waived, reached, SNOWFLK_NOT_STATE(calls), evidence, isolation, outside_files);
};

/// Returns a run's options: the file's settings on top of the defaults or generated values.
WorldOptions run_options(const Scenario& scenario, u64 seed);

/// The number of events between copies of the world in a determinism check. It is prime, so that
/// copying does not align with periodic behaviour.
inline constexpr u64 kEventsPerCopy = 499;

/// Execution settings. They must not affect the simulated events.
struct RunSettings {
  u64 copy_every_events = 0;         // replace the world with a copy every N events; 0: never
  bool digests_final_state = false;  // the result has a digest of the state at the end
  bool searches_history = true;      // false: check the history only against the log (faster)
  bool runs_probes = true;           // false: skip the probes on copies of the cluster
  bool computes_run_digest = true;
  bool copies_world_at_forks =
      false;                    // copy the world at each fork or crash point, as a search does
  bool isolates_nodes = false;  // isolate nodes to expose global variables in user code
};

/// Runs `scenario` with `seed`. `watcher` may be null.
RunResult run(const Scenario& scenario, u64 seed, Watcher* watcher,
              const RunSettings& settings = {});
/// Like run(), but uses `options` instead of the scenario's options.
RunResult run_with_options(const Scenario& scenario, const WorldOptions& options, Watcher* watcher,
                           BranchExplorer* explorer = nullptr, const RunSettings& settings = {});

}  // namespace snowflk::sim::scenario

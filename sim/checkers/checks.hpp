// Base class for the set of checkers that watch a simulated run. Each system under test derives its
// own set. Only the first violation is kept, so the order of the checkers matters.
//
// Checks run at three granularities to keep the simulation fast. observe() runs after every step
// and inspects only what changed. `check_full_state()` scans the nodes' full state at a few fixed
// points. finish() checks the client history once the run is over.
//
// Checkers never modify the world; one that needs to experiment (a probe) works on a copy. Their
// state is copied along with the run, so a run can be forked at any event. They also record which
// properties they exercised, so that a vacuous pass is visible (see outcomes.hpp).
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "sim/base/cloned.hpp"
#include "sim/base/options.hpp"
#include "sim/checkers/node/spinning_node.hpp"
#include "sim/checkers/probe_trace.hpp"

namespace snowflk::sim {

class World;
struct StepRecord;

/// Number of times the nodes reached each named coverage state.
using StateCounts = std::map<std::string, u64>;
/// The first message of each kind of warning, by kind.
using Warnings = std::map<std::string, std::string>;

class Checks : public Polymorphic {
 public:
  explicit Checks(const WorldOptions& options) : scope_(options.scope) {}
  [[nodiscard]] virtual std::unique_ptr<Checks> clone() const = 0;

  /// Runs the per-step checkers and picks up World::violation(). Call it after every node step.
  /// Returns the view of the step that the checkers were given.
  StepView observe(const World& world, const StepRecord& record);
  /// Runs the checkers that scan the nodes' full state.
  virtual void check_full_state(const World& /*world*/) {}
  /// Checks the client history. If `force_linearizability_search` is set, also searches for a
  /// linearization without using the order of the committed log.
  void finish(const World& world, bool force_linearizability_search = true);
  /// Runs the crash-recovery probes on a copy of each node now, rather than at random steps.
  virtual void run_crash_recovery_probes(const World& /*world*/) {}
  /// Disables probes. Saves time when this run is itself a copy made for a probe.
  virtual void stop_probing() {}

  // ---- Fault model (a script or a shrunk schedule may exceed it) ----------------------------

  /// Tracks injected faults. Called after every event, even if checking is disabled.
  virtual void observe_faults(const World& /*world*/, const StepRecord& /*record*/) {}
  /// Called when a script moves a clock, which produces no event.
  virtual void observe_clock_jump(const World& /*world*/) {}
  /// Describes the user-declared fault limit that the run exceeded. Empty if there is none.
  [[nodiscard]] virtual std::string exceeded_limit() const { return {}; }
  /// Returns true if the injected faults could have caused `found` even in a correct system.
  [[nodiscard]] virtual bool exceeds_fault_model(const World& /*world*/,
                                                 const Finding& /*found*/) const {
    return false;
  }

  // ---- Results -------------------------------------------------------------------------------

  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }
  /// Returns true if the linearizability search hit its limit before reaching a verdict.
  [[nodiscard]] bool search_hit_limit() const;
  [[nodiscard]] CheckedProperties& checked() { return checked_properties_; }
  [[nodiscard]] virtual StateCounts reached() const { return {}; }
  [[nodiscard]] const Warnings& warnings() const { return warnings_; }
  /// Declares that the scenario expects a violation of `property`. A subclass may then ignore
  /// violations of other properties that lead up to it.
  virtual void expect(const std::string& /*property*/) {}
  /// Returns true if the user waived the violated property, and remembers the first such property.
  bool waive(const Violation& violation);
  /// The first waived property that was violated, or an empty string.
  [[nodiscard]] const std::string& waived() const { return first_waived_.property; }
  [[nodiscard]] const std::string& waived_message() const { return first_waived_.sentence; }

  /// Runs a probe. The trace is null unless the probe is being repeated after a failure.
  using Probe = std::function<Finding(const World&, Checks&, ProbeTrace*)>;
  /// What show_failed_probe() needs to repeat a probe.
  struct FailedProbe {
    Probe probe;
    u64 event = 0;  // the number of events before the probe
    std::string sentence;
    u32 stage = 0;  // the stage that failed, counted from 1; 0 stands for the last one
  };
  [[nodiscard]] const FailedProbe& failed_probe() const { return failed_probe_; }
  void set_failed_probe(FailedProbe failed) { failed_probe_ = std::move(failed); }

 protected:
  virtual void check_step(const World& world, const StepView& view) = 0;
  /// Costlier checkers, which run only if no other has found a violation in the step.
  virtual void run_costly_checks(const World& /*world*/, const StepRecord& /*record*/,
                                 const StepView& /*view*/) {}
  virtual void check_history(const World& world, bool force_linearizability_search) = 0;

  /// Records a warning about behaviour that is suspicious but allowed. Keeps one per `kind`.
  void warn(const char* kind, const std::string& message) { warnings_.try_emplace(kind, message); }
  /// Records a violation, which stops the run unless the property is waived.
  void record_finding(Finding&& finding) {
    if (finding) record_violation(*std::move(finding));
  }

 private:
  [[gnu::cold]] void record_violation(Violation&& violation);

  SpinningNodeChecker spinning_node_;
  CheckedProperties checked_properties_;
  Scope scope_;
  Violation first_waived_;
  Warnings warnings_;
  FailedProbe failed_probe_;
  std::optional<Violation> violation_;
};

}  // namespace snowflk::sim

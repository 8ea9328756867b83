// All checkers of a run as one value. Each system derives its own set, and the first violation is
// kept.
//
// During the run, observe() looks only at what is new in a step, which is cheap. look() examines
// the nodes' whole state at fixed points, and finish() also checks the history when the run is
// over.
#pragma once

#include <map>
#include <memory>

#include "sim/base/cloned.hpp"
#include "sim/base/options.hpp"
#include "sim/check/node/spinning_node.hpp"

namespace snowflk::sim {

class World;
struct StepRecord;

/// How often nodes have reached each state that they name.
using StateCounts = std::map<std::string, u64>;
/// The first message of each kind of warning, by kind.
using Warnings = std::map<std::string, std::string>;

class Checks : public Polymorphic {
 public:
  explicit Checks(const WorldOptions& options) : scope_(options.scope) {}
  [[nodiscard]] virtual std::unique_ptr<Checks> clone() const = 0;

  /// After each step of a node. Also adopts World::violation(). Returns what the checkers saw.
  StepView observe(const World& world, const StepRecord& record);
  virtual void look(const World& /*world*/) {}
  /// `searches`: also search for a linearization if a log already shows one.
  void finish(const World& world, bool searches = true);
  /// Probes a copy of each node now. Otherwise that happens only at random steps.
  virtual void probe_nodes(const World& /*world*/) {}
  /// Saves time in a copy that is a probe itself.
  virtual void stop_probing() {}

  // ---- The fault model. A script or a shrunk schedule may leave it. ----------------------------

  /// After each event, also in a run without checks.
  virtual void observe_faults(const World& /*world*/, const StepRecord& /*record*/) {}
  /// A script has moved a clock without an event.
  virtual void observe_clock_jump(const World& /*world*/) {}
  /// A note if the run has exceeded a limit that the user's code declares; otherwise empty.
  [[nodiscard]] virtual std::string exceeded_limit() const { return {}; }
  /// Whether a correct system could also have ended with `found`.
  [[nodiscard]] virtual bool exceeds_fault_model(const World& /*world*/,
                                                 const Finding& /*found*/) const {
    return false;
  }

  // ---- Results -------------------------------------------------------------------------------

  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }
  /// Whether the search for a linearization has reached its limit without a verdict.
  [[nodiscard]] bool search_was_cut() const;
  [[nodiscard]] CheckedProperties& checked() { return checked_; }
  [[nodiscard]] virtual StateCounts reached() const { return {}; }
  [[nodiscard]] const Warnings& warnings() const { return warnings_; }
  /// The run must break `property`, so the wrong steps that lead there need not end it.
  virtual void expect(const std::string& /*property*/) {}
  /// Whether the violation is waived. If so, it is recorded.
  bool waive(const Violation& violation);
  /// The first waived property that did not hold; empty: none.
  [[nodiscard]] const std::string& waived() const { return waived_; }

  /// The copy of the world in which a probe has found a violation with this message.
  struct FailedCopy {
    std::shared_ptr<const World> world;
    std::string sentence;
  };
  [[nodiscard]] FailedCopy& failed_copy() { return failed_copy_; }

 protected:
  virtual void check_step(const World& world, const StepView& view) = 0;
  /// Costlier checkers, which run only if no other has found a violation in the step.
  virtual void check_host(const World& /*world*/, const StepRecord& /*record*/,
                          const StepView& /*view*/) {}
  virtual void check_history(const World& world, bool searches) = 0;

  /// For behaviour that is suspicious but allowed.
  void warn(const char* kind, const std::string& message) { warnings_.try_emplace(kind, message); }
  /// Ends the run, unless the property is waived.
  void keep(Finding&& finding) {
    if (finding) keep_violation(*std::move(finding));
  }

 private:
  [[gnu::cold]] void keep_violation(Violation&& violation);

  SpinningNode spinning_node_;
  CheckedProperties checked_;
  Scope scope_;
  std::string waived_;
  Warnings warnings_;
  FailedCopy failed_copy_;
  std::optional<Violation> violation_;
};

}  // namespace snowflk::sim

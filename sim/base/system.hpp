// The interface between the simulator and the system under test. sim/systems has the
// implementations, and no layer below it includes that folder.
//
// A System has no state. What changes during a run is in the nodes and the checkers that it
// creates, which are copied with the world. The defaults suit a system with a leader and majority
// quorums.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/base/history.hpp"
#include "sim/base/modes.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"
#include "sim/base/script_rules.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

class Checks;
class ConvergenceRules;
class SimNode;
class World;
struct Fault;
struct FaultEffect;
struct FaultyNode;
struct Scope;
struct Violation;
enum class PropertyFamily : u8;
namespace hunt {
class Coverage;
}

/// The commands that simulated clients send.
enum class CommandMix : u8 {
  all,
  get_and_set,  // mostly SET
  set,
  registers,  // as many GETs as SETs; a node may redirect the client
  registers_with_cas,
  integer_registers  // like registers_with_cas, with positive integers as keys and values
};

/// Features of the commands and the testing API that look inside the nodes.
enum class WhiteBoxFeature : u8 { tla_export, exhaustive_search, fault_coverage, user_property };

/// How a run can expose state that a user's nodes keep in global variables.
enum class Isolation : u8 {
  none,
  processes,    // Each start of a node gets a new process.
  input_replay  // Nodes are periodically rebuilt by replaying all their inputs.
};

struct MeasuredTimeScale {
  Duration scale;          // for Scope::time_scale
  Duration ignored_timer;  // timeout too long to fire at this scale; 0 if there is none
  SNOWFLK_STATE(scale, ignored_timer);
};

/// Parameters of the hunt and the shrinker. They affect their speed and yield, but no verdict.
struct SearchTuning {
  bool has_option_profiles = true;  // Whether System::apply_profile() has any effect.
  bool prefers_new_seeds = false;   // Set if coverage guides the search poorly.
  u32 runs_per_determinism_check = 64;
  bool reruns_failures = false;           // Rerun each failure, to rule out nondeterminism.
  u32 search_crash_probe_budget_ppm = 0;  // NodeSettings::crash_probe_budget_ppm in a hunt
  u32 steps_per_work_unit = 1;
  u32 seeds_per_reduction = 24;  // seeds that the shrinker tries per world reduction
  u32 seeds_per_later_reduction = 3;
  u32 long_schedule_steps = 1'500;  // number of steps at which a schedule counts as long
  bool shrinks_event_order = true;  // The shrinker tries to remove the scripted event order.
  bool shrinks_timers = true;       // The shrinker tries to remove timers, even for safety bugs.
  bool shrinks_by_random_edits = false;
  bool records_final_reads = true;
  /// Each new worker takes seconds to load the program, and a run takes a good part of a second.
  /// So searches start few workers, and the shrinker skips the passes that need the most runs.
  bool has_expensive_runs = false;
};

class System : public ScriptRules {
 public:
  // ---- Options -------------------------------------------------------------------------------

  /// The generator mode that this system requires, or nullopt if the user may choose.
  [[nodiscard]] virtual std::optional<Mode> fixed_mode() const { return std::nullopt; }
  [[nodiscard]] virtual bool can_replicate(const machine::Type& /*type*/) const { return true; }
  /// Disables the options that this system does not support.
  virtual void restrict_options(WorldOptions& /*options*/) const {}
  /// Configures `options` to run this system.
  void adopt(WorldOptions& options, const AnyProtocol* user_code) const {
    options.system = this;
    options.user_code = user_code;
    restrict_options(options);
  }
  /// An error message if a world uses an unsupported option.
  [[nodiscard]] virtual std::optional<std::string> unsupported_option(
      const WorldOptions& /*options*/) const {
    return std::nullopt;
  }
  /// Whether an option has no effect, so that run summaries omit it. Takes the name shown there.
  [[nodiscard]] virtual bool ignores_option(std::string_view /*name*/) const { return false; }
  /// Adapts a generated world to this system.
  virtual void adapt_generated_options(WorldOptions& /*options*/,
                                       const AnyProtocol* /*user_code*/) const {}
  /// Fills in this system's defaults for what the user has not restricted.
  virtual void complete_scope(Scope& /*scope*/) const {}
  /// Runs a user's nodes to find their time scale. They may crash or hang, so call it in a worker.
  [[nodiscard]] virtual MeasuredTimeScale measure_time_scale(const AnyProtocol* /*user_code*/,
                                                             const Scope& /*scope*/) const {
    return {};
  }
  /// Rescales the durations of a generated world to the time scale of its scope.
  virtual void apply_time_scale(WorldOptions& /*options*/) const {}
  /// Adjusts `options`, a mutation of the valid world `before`, so that the system can make
  /// progress.
  virtual void repair_mutated_options(const WorldOptions& before, WorldOptions& options) const = 0;

  // ---- Nodes and clients ---------------------------------------------------------------------

  [[nodiscard]] virtual std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                           NodeId id) const = 0;
  /// Returns false if copying a node requires replaying all of its inputs.
  [[nodiscard]] virtual bool copies_cheaply(const WorldOptions& /*options*/) const { return true; }
  /// Called before the second run of a determinism check.
  virtual void before_determinism_rerun(const WorldOptions& /*options*/) const {}
  [[nodiscard]] virtual Isolation isolation(const WorldOptions& /*options*/) const {
    return Isolation::none;
  }
  /// REQUIRES: isolation() is `processes`.
  virtual void use_process_per_start(const WorldOptions& /*options*/, bool /*enabled*/) const {}
  /// Whether all monotonic clocks start at 0, so that nodes can derive a wall clock from theirs.
  [[nodiscard]] virtual bool starts_clocks_at_zero() const { return false; }
  /// Whether requests and replies are delayed like the messages between nodes.
  [[nodiscard]] virtual bool has_client_latency() const { return true; }
  /// Whether nodes have connections to each other, besides datagrams.
  [[nodiscard]] virtual bool uses_peer_connections() const { return false; }
  [[nodiscard]] virtual CommandMix commands(const WorldOptions& options) const = 0;
  /// Called before a client chooses a node.
  virtual void route_clients(World& /*world*/) const {}

  // ---- Faults --------------------------------------------------------------------------------

  /// Null if the system does not support this class.
  [[nodiscard]] virtual const FaultEffect* fault_effect(FaultClass kind) const;
  [[nodiscard]] bool supports(FaultClass kind) const { return fault_effect(kind) != nullptr; }
  /// Removes from a generated world the faults that the system need not survive.
  virtual void limit_to_fault_model(WorldOptions& /*options*/) const {}
  /// False if it is normal to test this system without crashes, so that no warning is due.
  [[nodiscard]] virtual bool expects_crashes(const WorldOptions& /*options*/) const { return true; }
  /// Adjusts a random fault to the fault model. Returns false to suppress the fault.
  virtual bool admit_fault(const World& /*world*/, Fault& /*fault*/) const { return true; }
  [[nodiscard]] virtual bool may_crash(const World& /*world*/, NodeId /*node*/) const {
    return true;
  }
  [[nodiscard]] virtual bool may_lose_messages(const WorldOptions& /*options*/) const {
    return true;
  }
  /// Whether a link may queue messages for a long time, and release them in any order.
  [[nodiscard]] virtual bool may_hold_messages(const WorldOptions& /*options*/) const {
    return true;
  }
  /// The node that half of all faults target; by default the leader.
  [[nodiscard]] virtual NodeId fault_target(const World& world) const;
  /// Whether random crashes may be placed at this effect (see sim/world/plan/crash_triggers.hpp).
  [[nodiscard]] virtual bool can_crash_at_effect(std::string_view /*effect*/) const { return true; }
  /// Chooses the I/O action at which a random `crash_at_io` fault crashes its node.
  virtual std::string choose_crash_trigger(World& world, const Fault& fault) const;
  /// How many nodes may stay faulty after the fault phase.
  [[nodiscard]] virtual u32 permanent_faults_max(u32 nodes) const { return (nodes - 1) / 2; }
  /// Chooses the permanently faulty nodes and their faults.
  virtual std::vector<FaultyNode> choose_permanent_faults(World& world) const = 0;

  // ---- Checking. Functions that take a RunState return false on a violation. -----------------

  [[nodiscard]] virtual bool has_properties(PropertyFamily family) const = 0;
  [[nodiscard]] virtual std::unique_ptr<Checks> make_checks(const WorldOptions& options) const = 0;
  /// Probes copies of the world at the end of the fault phase.
  virtual bool probe_under_faults(scenario::RunState& /*run*/) const { return true; }
  /// Performs any operator actions that are required before faults are healed.
  virtual bool prepare_healing(scenario::RunState& /*run*/) const { return true; }
  /// Runs the convergence check after faults are healed, until `limit` at the latest.
  virtual bool converges(scenario::RunState& run, VirtualTime limit) const = 0;
  /// The system's criteria for convergence, as used by sim/check/convergence.
  [[nodiscard]] virtual const ConvergenceRules& convergence_rules() const;
  /// The operations that the HTML report highlights.
  [[nodiscard]] virtual std::vector<OperationId> highlighted_operations(
      const History& /*history*/) const {
    return {};
  }

  // ---- Searches ------------------------------------------------------------------------------

  [[nodiscard]] virtual SearchTuning tuning() const = 0;
  /// Applies a random stress profile to `options`. `number` seeds the choice.
  virtual void apply_profile(u32 /*number*/, WorldOptions& /*options*/) const {}
  /// Creates a system-specific coverage signal for one run. Null leaves only the generic signals.
  [[nodiscard]] virtual std::unique_ptr<hunt::Coverage> make_coverage() const;

  // ---- Commands and reports ------------------------------------------------------------------
  /// An error message if --nodes, --stage or --waive do not apply; otherwise empty.
  [[nodiscard]] virtual std::string unsupported_scope(const Scope& scope) const;
  /// Returns an error message if the nodes do not expose the state that the feature needs, or else
  /// an empty string.
  [[nodiscard]] virtual std::string white_box_feature_error(
      WhiteBoxFeature /*inspection*/, const AnyProtocol* /*user_code*/) const {
    return {};
  }
  /// The lines that follow a violation's message.
  [[nodiscard]] virtual std::string violation_notes(const Violation& violation) const;
  /// The coverage states that the user's nodes declare. Null if the system has no such feature.
  [[nodiscard]] virtual const std::vector<std::string>* declared_states(
      const AnyProtocol* /*user_code*/) const {
    return nullptr;
  }
  /// Appended to the message about two runs that differ for no known reason.
  [[nodiscard]] virtual std::string nondeterminism_hint() const { return {}; }
  /// Why `sim bisect` may miss a difference; empty if it is reliable.
  [[nodiscard]] virtual std::string_view bisect_caveat() const { return {}; }
  /// A line that says why a replay can differ although the code is the same; may be empty.
  [[nodiscard]] virtual std::string_view replay_caveat() const { return {}; }
};

// sim/systems/registry.cpp defines the following.

/// The system that runs `user_code`, or the mode's built-in system if `user_code` is null.
const System& system_of(const AnyProtocol* user_code, Mode mode = Mode::swarm);

/// An error message if the simulator cannot run `user_code`.
std::optional<std::string> invalid(const AnyProtocol& user_code);

/// Whether all keys and values that the simulator sends must be positive integers.
inline bool uses_integers(const WorldOptions& options) {
  return options.system->commands(options) == CommandMix::integer_registers;
}

}  // namespace snowflk::sim

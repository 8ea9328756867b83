// The interface between the simulator and the system under test. sim/systems has the
// implementations, and no layer below it includes that folder.
//
// A System is a set of parts, each with one responsibility, and some plain facts. The parts have no
// state, so systems share them freely. What changes during a run is in the nodes, the workload and
// the checkers that they create, which are copied with the world. The defaults suit a system with a
// leader and majority quorums; sim/systems/defaults.cpp has those that need higher layers.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/base/history.hpp"
#include "sim/base/modes.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"
#include "sim/base/user_program.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

class Checks;
class ConvergenceRules;
class Cosimulation;
class Disk;
class SimNode;
class Workload;
class World;
struct Fault;
struct FaultEffect;
struct FaultyNode;
struct Violation;
enum class PropertyFamily : u8;
namespace hunt {
class Coverage;
}
namespace scenario {
struct RunState;
struct ScenarioExpectation;
struct Step;
}  // namespace scenario

/// Features of the commands and the testing API that look inside the nodes.
enum class WhiteBoxFeature : u8 { tla_export, exhaustive_search, fault_coverage, user_property };

/// Creates the nodes.
class NodeFactory : public Polymorphic {
 public:
  [[nodiscard]] virtual std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                           NodeId id) const = 0;
  /// Null unless the nodes run in a simulator of their own.
  [[nodiscard]] virtual std::unique_ptr<Cosimulation> make_cosimulation(
      const WorldOptions& options) const;
  /// Writes the files that the node has when the world begins.
  virtual void prepare_disk(const WorldOptions& /*options*/, NodeId /*id*/, Disk& /*disk*/) const {}
  /// An error message if the nodes would reject their settings. The other options are valid.
  [[nodiscard]] virtual std::optional<std::string> settings_error(
      const WorldOptions& /*options*/) const {
    return std::nullopt;
  }
  /// An error message if the nodes cannot run `code`.
  [[nodiscard]] virtual std::optional<std::string> user_code_error(
      const AnyProtocol& /*code*/) const {
    return std::nullopt;
  }
  /// Returns `code` with the faults that a scenario names, or null if it cannot have those.
  [[nodiscard]] virtual const AnyProtocol* with_named_faults(const AnyProtocol* /*code*/,
                                                             std::string_view /*names*/) const {
    return nullptr;
  }
  /// An error message if the nodes do not expose the state that `feature` needs; otherwise empty.
  [[nodiscard]] virtual std::string white_box_feature_error(
      WhiteBoxFeature /*feature*/, const AnyProtocol* /*user_code*/) const {
    return {};
  }
};

struct MeasuredTimeScale {
  Duration scale;          // for Scope::time_scale
  Duration ignored_timer;  // timeout too long to fire at this scale; 0 if there is none
  SNOWFLK_STATE(scale, ignored_timer);
};

/// Fits generated, mutated and scripted worlds to the system.
class WorldRules : public Polymorphic {
 public:
  /// Disables the options that the system does not support.
  virtual void restrict_options(WorldOptions& /*options*/) const {}
  /// An error message if a world uses an unsupported option.
  [[nodiscard]] virtual std::optional<std::string> unsupported_option(
      const WorldOptions& /*options*/) const {
    return std::nullopt;
  }
  /// An error message if --nodes, --stage or --waive do not apply; otherwise empty.
  [[nodiscard]] virtual std::string unsupported_scope(const Scope& scope) const;
  /// Fills in the system's defaults for what the user has not restricted.
  virtual void complete_scope(Scope& /*scope*/) const {}
  virtual void adapt_generated_options(WorldOptions& /*options*/,
                                       const AnyProtocol* /*user_code*/) const {}
  /// Runs a user's nodes to find their time scale. They may crash or hang, so call it in a worker.
  [[nodiscard]] virtual MeasuredTimeScale measure_time_scale(const AnyProtocol* /*user_code*/,
                                                             const Scope& /*scope*/) const {
    return {};
  }
  /// Rescales the durations of a generated world to the time scale of its scope.
  virtual void apply_time_scale(WorldOptions& /*options*/) const {}
  /// Adjusts `options`, a mutation of the valid world `before`, so that the system can make
  /// progress.
  virtual void repair_mutated_options(const WorldOptions& /*before*/,
                                      WorldOptions& /*options*/) const {}
  /// Applies a random stress profile to `options`. `number` seeds the choice.
  virtual void apply_profile(u32 /*number*/, WorldOptions& /*options*/) const {}
};

/// Decides which faults the system must survive, and where they strike.
class FaultModel : public Polymorphic {
 public:
  /// Null if the system does not support this class.
  [[nodiscard]] virtual const FaultEffect* fault_effect(FaultClass kind) const;
  [[nodiscard]] bool supports(FaultClass kind) const { return fault_effect(kind) != nullptr; }
  /// Removes from a generated world the faults that the system need not survive.
  virtual void limit_to_fault_model(WorldOptions& /*options*/) const {}
  /// Whether no generated world in the scope of `options` has a crash, although tests should.
  [[nodiscard]] virtual bool misses_crashes(const WorldOptions& /*options*/) const { return false; }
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
  /// Whether random crashes may be placed at this effect (see sim/engine/plan/crash_triggers.hpp).
  [[nodiscard]] virtual bool can_crash_at_effect(std::string_view /*effect*/) const { return true; }
  /// Chooses the I/O action at which a random `crash_at_io` fault crashes its node.
  virtual std::string choose_crash_trigger(World& world, const Fault& fault) const;
  /// How many nodes may stay faulty after the fault phase.
  [[nodiscard]] virtual u32 permanent_faults_max(u32 nodes) const { return (nodes - 1) / 2; }
  /// Chooses the permanently faulty nodes and their faults.
  virtual std::vector<FaultyNode> choose_permanent_faults(World& world) const;
};

/// Checks a run. The functions that take a RunState return false on a violation.
class Checking : public Polymorphic {
 public:
  [[nodiscard]] virtual std::unique_ptr<Checks> make_checks(const WorldOptions& options) const = 0;
  /// Probes copies of the world at the end of the fault phase.
  virtual bool probe_under_faults(scenario::RunState& /*run*/) const { return true; }
  /// Performs any operator actions that are required before faults are healed.
  virtual bool prepare_healing(scenario::RunState& /*run*/) const { return true; }
  /// Runs the convergence check after faults are healed, until `limit` at the latest.
  virtual bool converges(scenario::RunState& run, VirtualTime limit) const = 0;
  /// The system's criteria for convergence, as used by sim/checkers/convergence.
  [[nodiscard]] virtual const ConvergenceRules& convergence_rules() const;
  /// The operations that the HTML report highlights.
  [[nodiscard]] virtual std::vector<OperationId> highlighted_operations(
      const World& /*world*/) const {
    return {};
  }
  /// The lines that follow a violation's message.
  [[nodiscard]] virtual std::string violation_notes(const Violation& violation) const;
  /// Creates the hunt's coverage signal for one run. Null leaves only the generic signals.
  [[nodiscard]] virtual std::unique_ptr<hunt::Coverage> make_coverage() const;
};

inline constexpr const char* kKeyNeedsUserCode = "this key needs a user-supplied Raft";

/// Validates and executes the steps of scenarios.
class ScriptRules : public Polymorphic {
 public:
  // The scenario parser calls the next three. Each returns an error message, or empty if valid.
  /// Validates a scenario key: one that sets a `Scope` field, or "snapshot" in a starting log.
  [[nodiscard]] virtual std::string unsupported_key(std::string_view /*key*/) const { return {}; }
  [[nodiscard]] virtual std::string unsupported_step(const scenario::Step& /*step*/,
                                                     const AnyProtocol* /*user_code*/) const {
    return {};
  }
  [[nodiscard]] virtual std::string unsupported_expectation(
      const scenario::ScenarioExpectation& /*claim*/) const {
    return {};
  }
  /// Returns why `node` cannot execute a `propose` or `compact` step now, or empty if it can.
  [[nodiscard]] virtual std::string_view step_precondition_error(const scenario::RunState& /*run*/,
                                                                 const scenario::Step& /*step*/,
                                                                 NodeId /*node*/) const {
    return {};
  }
  /// Returns why a `propose` step would leave the fault model, as a literal, or empty if it would
  /// not.
  [[nodiscard]] virtual std::string_view why_outside_fault_model(
      const scenario::RunState& /*run*/, const scenario::Step& /*step*/) const {
    return {};
  }
  // The next two functions return false if the run has violated a property.
  /// Finishes setting up the nodes, and enables the manual scheduling that the scenario requests.
  virtual bool prepare_script(scenario::RunState& run) const;
  /// Fires the next timer of `node`. By default, this advances the node's clock to the deadline.
  virtual bool wake(scenario::RunState& run, const scenario::Step& step, NodeId node) const;
};

struct SystemTraits {
  std::optional<Mode> fixed_mode{};                 // unset if the user may choose the mode
  std::vector<PropertyFamily> property_families{};  // besides PropertyFamily::any
  /// The options without effect, which run summaries omit, by the names shown there.
  std::vector<std::string_view> ignored_options{};
  u32 nodes_max = kNodesMax;
  /// Clients and random faults wait until ScriptRules::prepare_script() calls World::begin().
  bool has_set_up_phase = false;
  bool replicates_user_types = false;
  bool starts_clocks_at_zero = false;  // Nodes can derive a wall clock from the monotonic one.
  bool uses_peer_connections = false;  // Nodes have connections to each other, besides datagrams.
  bool has_client_latency = true;      // Requests and replies are delayed like peer messages.
  bool routes_writes_to_leaders = false;  // The nodes do not forward writes.
  bool has_own_commands = false;  // They are not Redis commands, and need not be replicated.
  bool needs_integers = false;    // All keys and values must be integers.
  bool reports_election_timeouts = true;  // The simulator can tell that an election timer fired.
  /// An `expect` for shrunk schedules that every correct system meets, as JSON; it may be empty.
  std::string_view default_expectation_json = R"({"leaders_per_term_max": 1})";
  std::string nondeterminism_hint{};  // ends the message about two runs that differ
  std::string_view bisect_caveat{};   // why `sim bisect` may miss a difference
  std::string_view replay_caveat{};   // a line on why a replay of the same code can differ
  std::string command_options{};      // They define the system, so a saved scenario names them.
};

/// Parameters of the hunt and the shrinker. They affect their speed and yield, but no verdict.
struct SearchTuning {
  bool has_option_profiles = false;  // WorldRules::apply_profile() has an effect.
  u32 last_hunt_seed = 0;  // If not 0, a hunt without a failure ends with it, whatever its budget.
  bool has_mutable_worlds = true;  // If not, a hunt runs only new seeds.
  bool prefers_new_seeds = false;  // Set if coverage guides the search poorly.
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
  /// The nodes have no messages and timers that a script could schedule, and scripted requests
  /// would change the run. So a shrunk scenario keeps its random workload.
  bool scripts_only_faults = false;
};

struct System {
  const NodeFactory* nodes = nullptr;
  std::unique_ptr<Workload> (*make_workload)(const WorldOptions&) = nullptr;
  const Checking* checking = nullptr;
  const WorldRules* worlds = instance_of<WorldRules>();
  const FaultModel* faults = instance_of<FaultModel>();
  const ScriptRules* scripts = instance_of<ScriptRules>();
  SystemTraits traits{};
  SearchTuning tuning{};

  /// Configures `options` to run this system.
  void adopt(WorldOptions& options, const AnyProtocol* user_code) const {
    options.system = this;
    options.user_code = user_code;
    worlds->restrict_options(options);
  }
  [[nodiscard]] bool has_properties(PropertyFamily family) const {
    return std::ranges::count(traits.property_families, family) != 0;
  }
  [[nodiscard]] bool can_replicate(const machine::Type& type) const {
    return traits.replicates_user_types || &type == &built_in_state_machine();
  }
};

// sim/systems/registry.cpp defines the following.

/// The system that runs `user_code`, or the mode's built-in system if `user_code` is null.
const System& system_of(const AnyProtocol* user_code, Mode mode = Mode::swarm);

/// An error message if the simulator cannot run `user_code`.
std::optional<std::string> invalid(const AnyProtocol& user_code);

}  // namespace snowflk::sim

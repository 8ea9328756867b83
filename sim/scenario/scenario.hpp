// A parsed scenario file: a cluster, its faults and clients, a script, and expectations.
//
// This is plain data, so that the shrinker can copy and edit it. parse() validates it once, and
// later code relies on that. verbs/ executes the steps, and run/ evaluates the expectations.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/system.hpp"
#include "sim/base/violation.hpp"
#include "sim/scenario/deviations.hpp"
#include "sim/scenario/step.hpp"
#include "sim/workload/swarm/swarm.hpp"

namespace snowflk::sim::scenario {

/// The value of the key "format".
inline constexpr i64 kScenarioFormat = 3;

struct Scenario {
  const machine::Type* type = &kv::key_value_type();  // the replicated state machine
  const AnyProtocol* user_code = nullptr;  // a user's Raft or store; implies mode `protocol`
  Scope scope;
  std::string story;
  u32 nodes = 3;
  u64 seed = 1;
  bool swarm = false;       // generate the options that the file does not set from the seed
  Mode mode = Mode::swarm;  // the generator's mode; `protocol` also applies without a swarm
  bool heal = true;         // in the end all faults stop, and the cluster must converge
  bool recorded = false;    // the script is a recorded schedule, or a part of one
  bool quiesce_after_steps = false;        // see quiesces_after_steps()
  bool held_disk_op_is_in_flight = false;  // a crash may partly apply a held disk operation
  bool lenient = false;       // steps without effect and unsafe starting logs are no mistake
  bool lacks_format = false;  // the file names neither its format nor its release
  bool checked = true;        // false disables the checkers; not settable from a file
  std::vector<std::string> manual_scheduling;  // the manually scheduled event kinds
  std::vector<StartingLog> start;
  std::vector<Step>
      initial_snapshot_steps;  // These steps make the snapshots of `start`, before the script.
  std::vector<u16> versions;   // as in WorldOptions
  std::vector<Step> script;
  Deviations deviations;
  std::vector<ScenarioExpectation> expect;
  std::optional<ViolationKind> verdict;  // the expected violation; nullopt: must pass
  std::string property;                  // the property expected to fail; empty for any
  Value file;                            // the migrated and validated JSON
  u64 hash = 0;                          // hash of the file's bytes

  [[nodiscard]] const System& system() const { return system_of(user_code, mode); }
  /// Whether automatically scheduled events run to quiescence after each step.
  [[nodiscard]] bool quiesces_after_steps() const { return recorded || quiesce_after_steps; }
};

/// The value of Scenario::hash for a file with these bytes.
u64 hash_of_text(std::string_view bytes);

/// Parses and validates untrusted input. Returns the scenario or the first error.
std::expected<Scenario, ParseError> parse(std::string_view bytes,
                                          const machine::Type& type = kv::key_value_type(),
                                          const AnyProtocol* user_code = nullptr);

/// A server's settings, but with small segments, batches and caches.
NodeSettings default_node_settings();

/// The defaults without "swarm": no faults, and no clients unless the file has a workload.
WorldOptions fault_free_options(const Scenario& scenario);

/// The options that `seed` generates for a swarm.
WorldOptions generated_options(const Scenario& scenario, u64 seed);

/// Applies the file's settings to `base`, which is fault_free_options() or generated_options().
WorldOptions options_of(const Scenario& scenario, WorldOptions base);

}  // namespace snowflk::sim::scenario

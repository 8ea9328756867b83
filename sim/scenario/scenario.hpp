// A scenario as read from its file: a cluster, its faults and clients, a script, and what must
// hold.
//
// Only data is here. verbs_*.cpp has what verbs do, and claims.cpp what claims mean.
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
#include "sim/swarm/swarm.hpp"

namespace snowflk::sim::scenario {

struct Scenario {
  const machine::Type* type = &kv::key_value_type();  // what the nodes replicate
  const AnyProtocol* user_code = nullptr;             // a user's; then the mode is `protocol`
  Scope scope;
  std::string story;
  u32 nodes = 3;
  u64 seed = 1;
  bool swarm = false;       // the seed draws the options that the file does not set
  Mode mode = Mode::swarm;  // what a swarm draws; `protocol` holds without a swarm too
  u32 generator = kGeneratorVersion;
  bool heal = true;                  // in the end all faults stop, and the cluster must converge
  bool recorded = false;             // the script is a recorded schedule, or a part of one
  bool rest_after_steps = false;     // see comes_to_rest()
  bool under_way = false;            // a crash may leave a part of what waits for `finish`
  bool checked = true;               // false: only a watcher judges the run; no file can say so
  std::vector<std::string> by_hand;  // some of kByHandWords: these happen only by the script
  std::vector<StartingLog> start;
  std::vector<Step> compacted;  // These steps make the snapshots of `start`, before the script.
  std::vector<i64> versions;    // by id - 1; may be shorter than the cluster
  std::vector<Step> script;
  Deviations deviations;
  std::vector<Claim> expect;
  std::optional<ViolationKind> verdict;  // how every run must end; nothing: it must pass
  std::string property;                  // the property that it must break then; empty: any
  Value file;                            // checked; options_of() applies its options
  u64 hash = 0;                          // of the file's bytes

  [[nodiscard]] const System& system() const { return system_of(user_code, mode); }
  /// Whether all that the script does not drive by hand happens at once after each step.
  [[nodiscard]] bool comes_to_rest() const { return recorded || rest_after_steps; }
};

/// The format version: 1 if the file names none, or if the scenario has no file.
inline u32 form_of(const Scenario& scenario) {
  return number_member<u32>(scenario.file, "form", 1);
}

/// Reads a scenario from any bytes, or returns the first error in them.
std::expected<Scenario, ParseError> parse(std::string_view bytes,
                                          const machine::Type& type = kv::key_value_type(),
                                          const AnyProtocol* user_code = nullptr);

/// The defaults of a scenario that is no swarm: no faults, and no clients unless the file has a
/// workload.
WorldOptions quiet_options(const Scenario& scenario);

/// What `seed` draws for a swarm. From form 2 on, no node begins in a release before the form's.
WorldOptions drawn_options(const Scenario& scenario, u64 seed);

/// `base`, changed where the file sets options. `base` is quiet_options() or drawn_options().
WorldOptions options_of(const Scenario& scenario, WorldOptions base);

}  // namespace snowflk::sim::scenario

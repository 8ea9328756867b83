// Changes to the execution that a seed produces: a crash point, reseeding (forks) and priority
// scheduling. `sim explore` searches these and saves its findings as ordinary scenarios.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/base/time/priorities.hpp"
#include "sim/engine/plan/crash_triggers.hpp"
#include "sim/scenario/syntax/json.hpp"

namespace snowflk::sim::scenario {

/// Crashes a node at one effect of one event. Faults then stop, the node restarts, and the cluster
/// must converge. The rest of the script and the expectations are skipped.
struct CrashPoint {
  u64 event = 0;  // the event that produces the effect
  NodeId node;
  bool before = false;  // crash before the effect rather than after it
  std::string effect;   // a disk operation, a message type or "reply"
  u32 nth = 1;          // which effect of that kind within the event, from 1
  CrashKind crash = CrashKind::process;
  std::string keep = {};  // which unsynced data survives a power cut (Disk::set_crash_outcome)
  friend bool operator==(const CrashPoint&, const CrashPoint&) = default;
};

/// Reseeds the random number generators in the middle of a run.
struct ForkPoint {
  u64 event = 0;  // the number of events before the fork
  u64 seed = 0;
  u32 fault_target_node = 0;  // injects a random fault at this node; 0 for none
  friend bool operator==(const ForkPoint&, const ForkPoint&) = default;
};

struct Deviations {
  std::optional<CrashPoint> crash_point;
  std::vector<ForkPoint> forks;  // sorted by event number
  std::optional<PriorityOptions> priorities;
};

/// Reads the deviations of a scenario file. REQUIRES: `file` fits scenario_schema().
std::expected<Deviations, ParseError> parse_deviations(const Value& file);

/// Returns the trigger that causes the crash. Arm it right before the crash point's event.
CrashTrigger crash_trigger_of(const CrashPoint& point);

/// Each overload serializes one top-level member of a scenario, such as `"crash_point": {...}`.
std::string write(const CrashPoint& point);
std::string write(const std::vector<ForkPoint>& forks);
std::string write(const PriorityOptions& priorities);

}  // namespace snowflk::sim::scenario

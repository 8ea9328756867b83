// Where a run deviates from what its seed draws: a crash point, forks, priorities. `sim explore`
// tries these and writes down what it finds as a scenario like any other (docs/test/EXPLORE.md).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/base/time/priorities.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/world/plan/traps.hpp"

namespace snowflk::sim::scenario {

/// A node crashes at one effect of one event. With it the chaos ends: the node is started again,
/// all faults stop, and the cluster must converge. Script and expectations end there too.
struct CrashPoint {
  u64 event = 0;  // the one that has, or would have had, the effect
  NodeId node;
  bool before = false;  // else after it
  std::string effect;   // as in Trap
  u32 nth = 1;          // of its kind, in this event
  CrashKind crash = CrashKind::process;
  std::string keep = {};  // of unsynced data, if the machine crashes (Disk::choose)
  friend bool operator==(const CrashPoint&, const CrashPoint&) = default;
};

/// From this event on, random draws start anew.
struct ForkPoint {
  u64 event = 0;  // so many events come before the fork
  u64 seed = 0;
  u32 fault_at = 0;  // A random fault is aimed at this node; 0: at none.
  friend bool operator==(const ForkPoint&, const ForkPoint&) = default;
};

struct Deviations {
  std::optional<CrashPoint> crash_point;
  std::vector<ForkPoint> forks;  // by ascending events
  std::optional<PriorityOptions> priorities;
};

/// Reads the deviations of a scenario file. REQUIRES: `file` fits scenario_form().
std::expected<Deviations, ParseError> parse_deviations(const Value& file);

/// The trap that causes the crash. It must be armed right before the event of the crash point.
Trap trap_of(const CrashPoint& point);

/// As members of a scenario file's object: `"crash_point": {...}`.
std::string write(const CrashPoint& point);
std::string write(const std::vector<ForkPoint>& forks);
std::string write(const PriorityOptions& priorities);

}  // namespace snowflk::sim::scenario

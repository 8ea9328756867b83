// Probabilistic concurrency testing (PCT): the next event is chosen by random priority instead of
// by time (Burckhardt, Kothari, Musuvathi, Nagarakatte, "A Randomized Scheduler with Probabilistic
// Guarantees of Finding Bugs", 2010).
//
// A lane is an ordered event source and plays the role of a thread: a link, a node's timer, a disk
// queue, or the clients. The highest-priority lane with a pending event runs next. At `depth` - 1
// random change points, the lane about to run drops below all initial priorities. Events may be
// delayed, but never run early.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/random.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

struct ScheduledEvent;

struct PriorityOptions {
  u32 depth = 3;                        // d: priorities change at d - 1 steps
  u64 steps = 1000;                     // k: number of steps before time order resumes
  Duration window = milliseconds(500);  // how far an event may overtake earlier ones
  SNOWFLK_STATE(depth, steps, window);
  friend bool operator==(const PriorityOptions&, const PriorityOptions&) = default;
};

inline constexpr u32 kPriorityDepthMax = 16;

/// The number of lanes in a world (n in the PCT paper).
constexpr u32 lane_count(u32 nodes) { return nodes * (nodes - 1 + 7) + 4; }

class Priorities {
 public:
  Priorities(u64 seed, u32 nodes, const PriorityOptions& options);

  [[nodiscard]] u32 lane_of(const ScheduledEvent& scheduled_event) const;
  [[nodiscard]] u64 priority_of(u32 lane) const { return priority_by_lane_[lane]; }
  [[nodiscard]] Duration window() const { return options_.window; }
  /// Call before running `lane`. Returns true if this is a change point, which lowers the lane's
  /// priority; the caller must then choose again.
  bool apply_change_point(u32 lane);
  void count_step() { step_ += 1; }
  /// Whether the PCT step budget is used up, so that events run in time order again.
  [[nodiscard]] bool is_exhausted() const { return step_ >= options_.steps; }

 private:
  PriorityOptions options_;
  u32 nodes_;
  std::vector<u64> priority_by_lane_;  // all distinct
  std::vector<u64> change_point_steps_;
  std::vector<bool> change_point_applied_;
  u64 step_ = 0;
  SNOWFLK_STATE(options_, nodes_, priority_by_lane_, change_point_steps_, change_point_applied_,
                step_);
};

}  // namespace snowflk::sim

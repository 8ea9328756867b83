// Schedules by random priorities: of the events that wait, the next one is chosen by its lane, not
// by its time (Burckhardt, Kothari, Musuvathi, Nagarakatte, "A Randomized Scheduler with
// Probabilistic Guarantees of Finding Bugs", 2010).
//
// A lane keeps its own order: the messages of a link, a node's deadline, a lane of a disk, clients.
// Each lane has a drawn priority, and the highest one in which an event waits goes next. At depth -
// 1 drawn steps, the lane that would go next falls below all others. Events that are passed over
// come late; none comes early.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/random.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

struct Pending;

struct PriorityOptions {
  u32 depth = 3;     // d: priorities change at d - 1 steps
  u64 steps = 1000;  // k: how many steps priorities decide; then times decide again
  Duration window = milliseconds(500);  // how much earlier an overtaken event may be due
  SNOWFLK_STATE(depth, steps, window);
  friend bool operator==(const PriorityOptions&, const PriorityOptions&) = default;
};

inline constexpr u32 kPriorityDepthMax = 16;

/// n: how many lanes a world has.
constexpr u32 lane_count(u32 nodes) { return nodes * (nodes - 1 + 7) + 4; }

class Priorities {
 public:
  Priorities(u64 seed, u32 nodes, const PriorityOptions& options);

  [[nodiscard]] u32 lane_of(const Pending& pending) const;
  [[nodiscard]] u64 of(u32 lane) const { return of_[lane]; }
  [[nodiscard]] Duration window() const { return options_.window; }
  /// Asked when a step of `lane` would be next. True: the priority of the lane has just fallen, and
  /// another lane may go first.
  bool changes(u32 lane);
  /// A step was done.
  void count_step() { step_ += 1; }
  /// Priorities have decided all their steps: times decide again.
  [[nodiscard]] bool is_over() const { return step_ >= options_.steps; }

 private:
  PriorityOptions options_;
  u32 nodes_;
  std::vector<u64> of_;         // by lane; all differ
  std::vector<u64> change_at_;  // the i-th change: at which step
  std::vector<bool> has_changed_;
  u64 step_ = 0;
  SNOWFLK_STATE(options_, nodes_, of_, change_at_, has_changed_, step_);
};

}  // namespace snowflk::sim

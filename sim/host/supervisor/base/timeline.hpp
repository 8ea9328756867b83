// The event queue of the simulation, and what all machines report to the engine.
#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "sim/systems/server/supervisor_protocol.hpp"

namespace snowflk::supervisor {

using sim::VirtualTime;
using sim::server::Report;

class Timeline {
 public:
  /// Simultaneous events run in the order in which they were added.
  void at(VirtualTime time, std::function<void()> action) {
    if (free_slots_.empty()) {
      free_slots_.push_back(actions_.size());
      actions_.emplace_back();
    }
    actions_[free_slots_.back()] = std::move(action);
    queue_.push_back({time, events_added_++, free_slots_.back()});
    free_slots_.pop_back();
    std::ranges::push_heap(queue_, std::greater{});
  }
  void after(Duration delay, std::function<void()> action) { at(now + delay, std::move(action)); }

  /// Returns false if no event is due before `end`.
  bool run_next_event(VirtualTime end) {
    if (queue_.empty() || queue_.front().time >= end) return false;
    std::ranges::pop_heap(queue_, std::greater{});
    now = queue_.back().time;
    free_slots_.push_back(queue_.back().slot);
    queue_.pop_back();
    std::exchange(actions_[free_slots_.back()], {})();
    return true;
  }

  VirtualTime now;
  std::vector<Report> reports;
  Digest digest;
  std::set<std::string> outside_files;  // those that have been reported

 private:
  struct Event {
    VirtualTime time;
    u64 number = 0;
    std::size_t slot = 0;  // in actions_
    auto operator<=>(const Event&) const = default;
  };

  // Each context switch empties the TLB, so the queue is kept on few pages.
  std::vector<Event> queue_;
  std::vector<std::function<void()>> actions_;
  std::vector<std::size_t> free_slots_;
  u64 events_added_ = 0;
};

}  // namespace snowflk::supervisor

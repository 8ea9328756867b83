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

struct EventHandle {
  u64 number = 0;  // 0: none
  std::size_t slot = 0;
};

class Timeline {
 public:
  /// Simultaneous events run in the order in which they were added.
  EventHandle at(VirtualTime time, std::function<void()> action) {
    if (free_slots_.empty()) {
      free_slots_.push_back(slots_.size());
      slots_.emplace_back();
    }
    const EventHandle event{++events_added_, free_slots_.back()};
    free_slots_.pop_back();
    slots_[event.slot] = {event.number, std::move(action)};
    queue_.push_back({time, event.number, event.slot});
    std::ranges::push_heap(queue_, std::greater{});
    return event;
  }
  void after(Duration delay, std::function<void()> action) { at(now + delay, std::move(action)); }
  /// Does nothing if the event has run.
  void cancel(EventHandle event) {
    if (event.number != 0 && slots_[event.slot].number == event.number) slots_[event.slot] = {};
  }

  /// The time of the next event, or kEndOfTime.
  VirtualTime next_time() {
    while (!queue_.empty() && slots_[queue_.front().slot].number == 0) take_next();
    return queue_.empty() ? sim::kEndOfTime : queue_.front().time;
  }

  /// Returns false if no event is due before `end`. An overdue event runs now.
  bool run_next_event(VirtualTime end) {
    const VirtualTime time = next_time();
    if (time >= end) return false;
    now = std::max(now, time);
    take_next().action();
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
    std::size_t slot = 0;  // in slots_
    auto operator<=>(const Event&) const = default;
  };

  struct Slot {
    u64 number = 0;  // 0 if it is free or its event is cancelled
    std::function<void()> action;
  };

  Slot take_next() {
    std::ranges::pop_heap(queue_, std::greater{});
    free_slots_.push_back(queue_.back().slot);
    queue_.pop_back();
    return std::exchange(slots_[free_slots_.back()], {});
  }

  // Each context switch may empty the TLB, so the queue is kept on few pages.
  std::vector<Event> queue_;
  std::vector<Slot> slots_;
  std::vector<std::size_t> free_slots_;
  u64 events_added_ = 0;
};

}  // namespace snowflk::supervisor

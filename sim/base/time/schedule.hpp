// The simulator's event queue, ordered by virtual time, then by a random tie-breaker, then by
// insertion order.
//
// Entries are small; payloads stay with the component that scheduled them. The tie-breaker
// randomizes simultaneous events, so that no code can rely on their order.
//
// The earliest events are kept in a short sorted vector. Most new events are due soon, and so
// bypass the heap.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/random.hpp"
#include "sim/base/time/priorities.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

enum class EventKind : u8 {
  boot,                      // a node's supervisor starts it
  wake,                      // a node's timer fires
  datagram,                  // argument: a message slot
  stream_message,            // argument: a message slot
  stream_up,                 // a node sees a peer connect; argument: pair and epoch
  stream_down,               // a node sees a peer disconnect; argument: pair and epoch
  stream_connect,            // a pair tries to connect; argument: the pair
  stream_partition_timeout,  // a partitioned connection times out; argument: pair and epoch
  disk_done,                 // a disk operation completes; argument: lane
  read_done,                 // argument: a read slot
  client_think,              // argument: client
  client_request,            // argument: a request slot
  client_reply,              // argument: a request slot
  disconnect_at_node,        // argument: connection
  disconnect_at_client,      // argument: connection
  client_timeout,            // a client times out; argument: operation
  fault,                     // argument: FaultClass in the low byte, any target node above it
  fault_continues,           // a fault ends or advances; argument: index in OngoingFaults
  crash,                     // argument: a packed `ScheduledCrash`
  resume,                    // a paused node resumes
  scripted_input,            // a script gives a node an input; argument: ScriptedInput
  fail_permanently,          // a node fails permanently; argument: `PermanentFault`
  recorded,                  // replays a real node's input; argument: journal index
  cosimulated,               // the world's Cosimulation has something to report
};

struct ScheduledEvent {
  VirtualTime at = {};
  u64 tie_breaker = 0;
  u64 sequence = 0;
  EventId cause = {};
  u64 argument = 0;
  u32 node = 0;         // the node's id, or 0
  u32 incarnation = 0;  // the node's start count when scheduled; 0 matches any
  u8 peer = 0;          // the sender, for a datagram
  EventKind kind = EventKind::boot;
  SNOWFLK_STATE(at, tie_breaker, sequence, cause, argument, node, incarnation, peer, kind);
};

class Schedule {
 public:
  Schedule() = default;
  explicit Schedule(u64 seed) : tie_breaker_prng_(stream_of(seed, 0, Stream::schedule)) {}

  /// Queues an event and assigns its tie-breaker and sequence number. REQUIRES: pending.at >=
  /// now().
  void push(ScheduledEvent scheduled_event) {
    scheduled_event.tie_breaker = tie_breaker_prng_.next() | 1;
    if (wake_delay_max_ > 0 && scheduled_event.kind == EventKind::wake) {
      scheduled_event.at.value +=
          static_cast<i64>(scheduled_event.tie_breaker >> 1) % wake_delay_max_;
    }
    if (tick_ != 0) {  // Events rounded to the same tick keep their original order.
      scheduled_event.tie_breaker = static_cast<u64>(scheduled_event.at.value) + 1;
      scheduled_event.at.value = (scheduled_event.at.value + tick_ - 1) / tick_ * tick_;
    }
    insert(scheduled_event);
  }
  /// Schedules an event ahead of all `push()` events at the same instant, in FIFO order. Used for
  /// deferred and scripted events. REQUIRES: pending.at >= now().
  void push_immediate(ScheduledEvent scheduled_event) {
    scheduled_event.tie_breaker = 0;
    insert(scheduled_event);
  }
  /// Applies `ClockOptions::tick` and `ClockOptions::wake_delay_max` to later `push()` calls.
  void set_delays(Duration tick, Duration wake_delay_max) {
    tick_ = tick.value;
    wake_delay_max_ = wake_delay_max.value;
  }
  /// Disables the delays, and undoes the rounding of queued events so that none is overtaken.
  void disable_delays();
  /// Switches to PCT scheduling (sim/base/time/priorities.hpp).
  void set_priorities(const Priorities& priorities) {
    flush_front_to_heap();
    priorities_ = priorities;
  }
  /// Returns to time order. Overdue events run immediately.
  void disable_priorities() { priorities_.reset(); }
  [[nodiscard]] bool has_priorities() const { return priorities_.has_value(); }

  /// Removes the next event and advances `now()` to its time. REQUIRES: next().at <= limit.
  ScheduledEvent pop(VirtualTime limit = kEndOfTime) {
    SNOWFLK_ASSERT(!empty());
    if (priorities_) return pop_by_priority(limit);
    if (front_.size() < kEarliestEventsMin) refill_front();
    const ScheduledEvent scheduled_event = front_.back();
    front_.pop_back();
    now_ = std::max(now_, scheduled_event.at);
    return scheduled_event;
  }
  [[nodiscard]] bool empty() const { return front_.empty() && heap_.empty(); }
  /// Whether an event that push_immediate() scheduled for this instant is still to come.
  [[nodiscard]] bool has_immediate_event() const {
    if (priorities_) {
      return std::ranges::any_of(heap_,
                                 [this](const ScheduledEvent& p) { return is_immediate(p); });
    }
    return !empty() && next().at == now_ && next().tie_breaker == 0;
  }
  /// REQUIRES: !empty().
  [[nodiscard]] const ScheduledEvent& next() const {
    return front_.empty() ? heap_.front() : front_.back();
  }
  [[nodiscard]] VirtualTime now() const { return now_; }
  [[nodiscard]] std::size_t size() const { return front_.size() + heap_.size(); }
  /// All events that are scheduled now, in their order.
  [[nodiscard]] std::vector<ScheduledEvent> events_in_order() const {
    std::vector<ScheduledEvent> scheduled_event = heap_;
    scheduled_event.insert(scheduled_event.end(), front_.begin(), front_.end());
    std::ranges::sort(scheduled_event, [](const ScheduledEvent& a, const ScheduledEvent& b) {
      return RunsLater{}(b, a);
    });
    return scheduled_event;
  }
  /// Reseeds the tie-breaker (`Prng::fork`).
  void fork(u64 number) { tie_breaker_prng_.fork(number); }
  /// Whether the kind of any queued event satisfies the predicate.
  template <class Predicate>
  [[nodiscard]] bool any(Predicate matches_kind) const {
    return std::ranges::any_of(front_, matches_kind, &ScheduledEvent::kind) ||
           std::ranges::any_of(heap_, matches_kind, &ScheduledEvent::kind);
  }
  /// Adds `delta`, which may be negative, to the time of every event that matches `predicate`.
  /// REQUIRES: no event moves before now().
  template <class Predicate>
  void shift(Duration delta, Predicate predicate) {
    flush_front_to_heap();
    for (ScheduledEvent& scheduled_event : heap_) {
      if (!predicate(scheduled_event)) continue;
      scheduled_event.at = scheduled_event.at + delta;
      SNOWFLK_ASSERT(scheduled_event.at >= now_);
    }
    std::ranges::make_heap(heap_, RunsLater{});
  }
  /// Reschedules every event that matches `predicate` to the current time.
  template <class Predicate>
  void make_due_now(Predicate predicate) {
    flush_front_to_heap();
    for (ScheduledEvent& scheduled_event : heap_) {
      if (predicate(scheduled_event)) scheduled_event.at = now_;
    }
    std::ranges::make_heap(heap_, RunsLater{});
  }
  /// Removes all events of this kind.
  void cancel(EventKind kind);
  /// Advances time without running an event. REQUIRES: no event is due before `at`.
  void advance_to(VirtualTime at) {
    SNOWFLK_ASSERT(at >= now_);
    SNOWFLK_ASSERT(empty() || next().at >= at);
    now_ = at;
  }

 private:
  /// Returns true if the event was scheduled by push_immediate() and is due.
  [[nodiscard]] bool is_immediate(const ScheduledEvent& scheduled_event) const {
    return scheduled_event.tie_breaker == 0 && scheduled_event.at <= now_;
  }
  ScheduledEvent pop_by_priority(VirtualTime limit);
  [[nodiscard]] std::size_t next_index_by_priority(VirtualTime latest) const;

  static constexpr std::size_t kEarliestEventsMin = 12;
  static constexpr std::size_t kEarliestEventsMax = 48;
  void refill_front();
  void insert(ScheduledEvent& scheduled_event);
  void push_to_heap(const ScheduledEvent& scheduled_event);
  void flush_front_to_heap();
  /// A functor, so that the heap algorithms can inline the comparison.
  struct RunsLater {
    bool operator()(const ScheduledEvent& a, const ScheduledEvent& b) const {
      if (a.at != b.at) return a.at > b.at;
      if (a.tie_breaker != b.tie_breaker) return a.tie_breaker > b.tie_breaker;
      return a.sequence > b.sequence;
    }
  };

  std::vector<ScheduledEvent> front_;  // the earliest events, in reverse order; empty under PCT
  std::vector<ScheduledEvent> heap_;
  i64 tick_ = 0;
  i64 wake_delay_max_ = 0;
  std::optional<Priorities> priorities_;
  Prng tie_breaker_prng_;
  u64 sequence_ = 0;
  VirtualTime now_;
  // State hashes use `events_in_order()`, because the heap layout depends on the standard library.
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(front_, heap_, tick_, wake_delay_max_), priorities_,
                tie_breaker_prng_, sequence_, now_);
};

/// The event being processed, and the queue into which it schedules follow-up events.
struct EventContext {
  Schedule& schedule;
  EventId event;
};

}  // namespace snowflk::sim

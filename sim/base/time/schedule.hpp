// The events to come of a world, ordered by virtual time, then by a drawn tie key, then by the
// order in which they were scheduled.
//
// An entry is a small plain value; its payload lies with whoever scheduled it. The tie key puts
// events of one instant in a random order, so that no code comes to rely on one.
//
// The next few events wait in a sorted row. Most new ones belong there, and skip the heap.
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
  boot,             // a node's supervisor starts it
  wake,             // a node's deadline
  datagram,         // argument: a message slot
  stream_message,   // argument: a message slot
  stream_up,        // one end of a pair of peers; argument: pair and epoch
  stream_down,      // likewise
  stream_connect,   // a pair tries to connect; argument: the pair
  stream_cut,       // a link was cut a while ago; argument: pair and epoch
  disk_done,        // the operation in execution of a lane; argument: lane
  read_done,        // argument: a read slot
  client_think,     // argument: client
  client_request,   // argument: a request slot
  client_reply,     // argument: a request slot
  client_gone,      // argument: connection
  client_broken,    // argument: connection
  client_patience,  // argument: operation
  fault,           // argument: class of faults; above its lowest byte, the node that it is aimed at
  fault_goes_on,   // argument: which of the ongoing faults
  crash,           // of a node; argument: OrderedCrash
  resume,          // a paused node goes on
  scripted_input,  // a script gives a node an input; argument: ScriptedInput
  leave_out,       // a node; argument: LastingFault
  recorded,        // an input of a real node; argument: its place in the journal
};

struct Pending {
  VirtualTime at = {};
  u64 tie = 0;
  u64 sequence = 0;
  EventId cause = {};
  u64 argument = 0;
  u32 node = 0;         // the node's id, or 0
  u32 incarnation = 0;  // of that node when this was scheduled; 0: any
  u8 peer = 0;          // of a datagram: who sent it
  EventKind kind = EventKind::boot;
  SNOWFLK_STATE(at, tie, sequence, cause, argument, node, incarnation, peer, kind);
};

class Schedule {
 public:
  Schedule() = default;
  explicit Schedule(u64 seed) : ties_(stream_of(seed, 0, Stream::schedule)) {}

  /// REQUIRES: pending.at >= now(). Tie and sequence are set here.
  void push(Pending pending) {
    pending.tie = ties_.next() | 1;
    if (wake_delay_max_ > 0 && pending.kind == EventKind::wake) {
      pending.at.value += static_cast<i64>(pending.tie >> 1) % wake_delay_max_;
    }
    if (tick_ != 0) {  // The events of one tick keep the order of their own times.
      pending.tie = static_cast<u64>(pending.at.value) + 1;
      pending.at.value = (pending.at.value + tick_ - 1) / tick_ * tick_;
    }
    insert(pending);
  }
  /// Comes before all that push() scheduled for the same instant, and after earlier calls of
  /// push_first(). For what had arrived and had to wait. REQUIRES: as push().
  void push_first(Pending pending) {
    pending.tie = 0;
    insert(pending);
  }
  /// From now on, push() delays events as the fields of ClockOptions with these names say.
  void set_delays(Duration tick, Duration wake_delay_max) {
    tick_ = tick.value;
    wake_delay_max_ = wake_delay_max.value;
  }
  /// The events that wait get their own times back, so that no later one overtakes them.
  void end_delays();
  /// From now on priorities decide which event is next (sim/base/time/priorities.hpp).
  void set_priorities(const Priorities& priorities) {
    move_row_to_heap();
    priorities_ = priorities;
  }
  /// From now on times decide again; late events come at once.
  void end_priorities() { priorities_.reset(); }
  [[nodiscard]] bool has_priorities() const { return priorities_.has_value(); }

  /// REQUIRES: next().at <= limit. now() becomes its time, if that is later.
  Pending pop(VirtualTime limit = kEndOfTime) {
    SNOWFLK_ASSERT(!empty());
    if (priorities_) return pop_by_priority(limit);
    if (row_.size() < kRowMin) fill_row();
    const Pending pending = row_.back();
    row_.pop_back();
    now_ = std::max(now_, pending.at);
    return pending;
  }
  [[nodiscard]] bool empty() const { return row_.empty() && heap_.empty(); }
  /// Whether an event that push_first() scheduled for this instant is still to come.
  [[nodiscard]] bool first_is_due() const {
    if (priorities_) {
      return std::ranges::any_of(heap_, [this](const Pending& p) { return is_first(p); });
    }
    return !empty() && next().at == now_ && next().tie == 0;
  }
  /// REQUIRES: !empty().
  [[nodiscard]] const Pending& next() const { return row_.empty() ? heap_.front() : row_.back(); }
  [[nodiscard]] VirtualTime now() const { return now_; }
  [[nodiscard]] std::size_t size() const { return row_.size() + heap_.size(); }
  /// All events that are scheduled now, in their order.
  [[nodiscard]] std::vector<Pending> in_order() const {
    std::vector<Pending> pending = heap_;
    pending.insert(pending.end(), row_.begin(), row_.end());
    std::ranges::sort(pending, [](const Pending& a, const Pending& b) { return Later{}(b, a); });
    return pending;
  }
  /// Later tie keys come from another stream (Prng::fork).
  void fork(u64 number) { ties_.fork(number); }
  /// Whether an event of such a kind is scheduled.
  template <class Predicate>
  [[nodiscard]] bool any(Predicate of_kind) const {
    return std::ranges::any_of(row_, of_kind, &Pending::kind) ||
           std::ranges::any_of(heap_, of_kind, &Pending::kind);
  }
  /// Each event that `which` selects comes later by `by`, or earlier if that is negative.
  /// REQUIRES: no event comes before now().
  template <class Predicate>
  void shift(Duration by, Predicate which) {
    move_row_to_heap();
    for (Pending& pending : heap_) {
      if (!which(pending)) continue;
      pending.at = pending.at + by;
      SNOWFLK_ASSERT(pending.at >= now_);
    }
    std::ranges::make_heap(heap_, Later{});
  }
  /// Each event that `which` selects is due now.
  template <class Predicate>
  void bring_forward(Predicate which) {
    move_row_to_heap();
    for (Pending& pending : heap_) {
      if (which(pending)) pending.at = now_;
    }
    std::ranges::make_heap(heap_, Later{});
  }
  /// Removes all events of this kind.
  void cancel(EventKind kind);
  /// Time passes without an event. REQUIRES: none is due before `at`.
  void advance_to(VirtualTime at) {
    SNOWFLK_ASSERT(at >= now_);
    SNOWFLK_ASSERT(empty() || next().at >= at);
    now_ = at;
  }

 private:
  /// Whether push_first() scheduled it, and it is due.
  [[nodiscard]] bool is_first(const Pending& pending) const {
    return pending.tie == 0 && pending.at <= now_;
  }
  Pending pop_by_priority(VirtualTime limit);
  [[nodiscard]] std::size_t choose(VirtualTime latest) const;

  static constexpr std::size_t kRowMin = 12;
  static constexpr std::size_t kRowMax = 48;
  void fill_row();
  void insert(Pending& pending);
  void push_to_heap(const Pending& pending);
  void move_row_to_heap();
  /// A type, not a function, so that the loops of the heap inline it.
  struct Later {
    bool operator()(const Pending& a, const Pending& b) const {
      if (a.at != b.at) return a.at > b.at;
      if (a.tie != b.tie) return a.tie > b.tie;
      return a.sequence > b.sequence;
    }
  };

  std::vector<Pending> row_;  // before all of the heap, the next one last; empty with priorities
  std::vector<Pending> heap_;
  i64 tick_ = 0;
  i64 wake_delay_max_ = 0;
  std::optional<Priorities> priorities_;
  Prng ties_;
  u64 sequence_ = 0;
  VirtualTime now_;
  // The state has in_order() in place of the heap, whose layout depends on the standard library.
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(row_, heap_, tick_, wake_delay_max_), priorities_, ties_,
                sequence_, now_);
};

/// The event that is happening, and the schedule for the events that it causes.
struct Present {
  Schedule& schedule;
  EventId event;
};

}  // namespace snowflk::sim

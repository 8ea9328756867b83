// The clock by which a leader stamps its entries (docs/adr/0022).
//
// It runs on from the last stamp of the log at the pace of the monotonic clock. It jumps only
// forward, and only to a time that the wall clocks of a majority have reached.
#pragma once

#include <map>

#include "core/node/membership/versions.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// A copyable value.
class LogClock {
 public:
  /// `stamp`: the latest of the log.
  void start(Instant now, WallTime stamp) {
    last_stamp_ = stamp;
    base_ = {stamp, now};
  }
  /// An entry with this stamp has come from a leader.
  void on_entry(Instant now, WallTime stamp) {
    if (stamp >= last_stamp_) start(now, stamp);
  }
  void on_reading(const Context& context, NodeId from, const wire::ClockReading& reading);
  /// Sends the wall clock ahead of a vote, so that a new leader need not ask for it.
  static void tell(const Context& context, const Versions& versions, NodeId to);
  /// A leader follows the wall clocks of the voters, and asks for them if that is due.
  void go_on(const Context& context, const Versions& versions);
  /// Returns the stamp of a new entry.
  WallTime stamp(const Context& context, const Versions& versions);

  /// Whether this leader has heard the clocks of a majority. Until then its time may be far behind,
  /// and a key that got a deadline by it would expire early.
  [[nodiscard]] bool is_set(const Context& context) const {
    return !asks_voters(context) || set_in_ == context.term();
  }
  [[nodiscard]] WallTime present(const Context& context) const;
  [[nodiscard]] WallTime last_stamp() const { return last_stamp_; }

 private:
  struct Reading {
    WallTime time;
    Instant at;
    [[nodiscard]] WallTime by(Instant now) const;
    SNOWFLK_STATE(time, at);
  };
  static bool asks_voters(const Context& context) {
    return context.options.agrees_on_time && context.options.version >= wire::ClockReading::kSince;
  }
  void follow_majority(const Context& context, const Versions& versions);

  WallTime last_stamp_;
  Reading base_;
  std::map<NodeId, Reading> readings_;  // of the wall clocks of peers
  Term set_in_;
  WallTime followed_at_;  // by this node's wall clock
  Instant asked_at_;
  SNOWFLK_STATE(last_stamp_, base_, readings_, set_in_, followed_at_, asked_at_);
};

}  // namespace snowflk::node

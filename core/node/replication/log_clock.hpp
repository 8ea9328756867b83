// The clock by which a leader stamps its entries (docs/adr/0022).
//
// It runs on from the last stamp of the log at the pace of the monotonic clock. It jumps only
// forward, and only to a time that the wall clocks of a majority have reached.
#pragma once

#include "core/node/replication/voter_clocks.hpp"

namespace snowflk::node {

/// A copyable value.
class LogClock {
 public:
  /// `stamp`: that of the snapshot.
  void start(Instant now, WallTime stamp) {
    first_stamp_ = stamp;
    on_entry(now, stamp);
  }
  /// An entry with this stamp is now the last of the log. It may have replaced later stamps.
  void on_entry(Instant now, WallTime stamp) {
    last_stamp_ = base_ = stamp;
    base_at_ = now;
  }
  /// A voter has connected, so commands wait for its clock again.
  void expect_reading() { unsure_since_ = kNever; }
  /// A reading is about to come.
  [[nodiscard]] VoterClocks& voters() {
    followed_at_ = {};
    return voters_;
  }
  /// Sends the wall clock ahead of a vote, so that a new leader need not ask for it.
  static void tell(const Context& context, const Versions& versions, NodeId to);
  /// A leader follows the wall clocks of the voters, and asks for them if that is due.
  void go_on(const Context& context, const Versions& versions);
  /// Returns the stamp of a new entry.
  WallTime stamp(const Context& context, const Versions& versions);

  /// Whether this leader has heard the clocks of a majority. Until then its time may be far behind.
  [[nodiscard]] bool is_set(const Context& context) const {
    return !asks_voters(context) || set_in_ == context.term();
  }
  [[nodiscard]] WallTime present(const Context& context) const;
  [[nodiscard]] WallTime last_stamp() const { return last_stamp_; }
  /// The stamp of the last applied entry.
  [[nodiscard]] WallTime applied_stamp(const Context& context) const {
    return std::max(first_stamp_, context.records().deadlines().time());
  }
  /// Whether the next leader could not get this leader's time from the wall clocks.
  [[nodiscard]] bool is_ahead() const { return is_ahead_; }

  /// The time may lag, and a jump would then shorten a span that begins now. Returns how long a
  /// command that came at `came` must still wait, so that its span loses at most `spare_ms`.
  /// Nothing: the clocks have been too far apart for a while.
  [[nodiscard]] std::optional<Duration> wait_for_span(const Context& context,
                                                      const Versions& versions, Instant came,
                                                      i64 spare_ms);

 private:
  static bool asks_voters(const Context& context) {
    return context.options.agrees_on_time && context.options.version >= wire::ClockReading::kSince;
  }
  void follow_majority(const Context& context, const Versions& versions);
  [[nodiscard]] i64 lag_ms(const Context& context, const Versions& versions) const {
    return voters_.latest(context, versions).value - present(context).value;
  }

  VoterClocks voters_;
  WallTime first_stamp_;
  WallTime last_stamp_;
  WallTime base_;  // the time at base_at_
  Instant base_at_;
  Term set_in_;
  WallTime followed_at_;           // by this node's wall clock
  Instant unsure_since_ = kNever;  // Since then, the lag has been too large to wait for.
  Instant confirms_until_;  // Until then, it asks often, because a far jump needs new readings.
  bool is_ahead_ = false;
  SNOWFLK_STATE(voters_, first_stamp_, last_stamp_, base_, base_at_, set_in_, followed_at_,
                unsure_since_, confirms_until_, is_ahead_);
};

}  // namespace snowflk::node

// The clock that a leader uses to timestamp log entries (docs/adr/0022).
//
// It advances from the log's last timestamp at the rate of the monotonic clock. It only jumps
// forward, and only to a time that a majority's wall clocks have reached, so a minority of wrong
// clocks cannot expire keys early.
#pragma once

#include <cstdlib>

#include "core/node/replication/voter_clocks.hpp"

namespace snowflk::node {

class LogClock {
 public:
  /// Starts the clock at `timestamp`, the snapshot's timestamp.
  void start(Instant now, WallTime timestamp) {
    start_timestamp_ = timestamp;
    on_entry(now, timestamp);
  }
  /// Records the timestamp of the new last entry. After a truncation it may be lower than before.
  void on_entry(Instant now, WallTime timestamp) {
    last_entry_timestamp_ = base_log_time_ = timestamp;
    base_instant_ = now;
  }
  /// Called when a voter connects. Commands with a TTL then wait for its clock instead of failing.
  void expect_clock_reading() { excessive_lag_since_ = kNever; }
  /// Gives access to the voters' clocks to record a reading. Invalidates the cached majority time.
  [[nodiscard]] VoterClocks& voters() {
    majority_time_computed_at_ = {};
    return voter_clocks_;
  }
  /// On the leader, advances to the majority's time and periodically requests new clock readings.
  void make_progress(const Context& context);
  /// Returns the timestamp for a new entry.
  WallTime timestamp(const Context& context);

  /// Whether the leader has clock readings from a majority. Until then its time may be far behind.
  [[nodiscard]] bool is_synchronized(const Context& context) const {
    return synchronized_term_ == context.term();
  }
  [[nodiscard]] WallTime current_time(const Context& context) const;
  [[nodiscard]] WallTime last_timestamp() const { return last_entry_timestamp_; }
  /// The timestamp of the last applied entry.
  [[nodiscard]] WallTime applied_timestamp(const Context& context) const {
    return std::max(start_timestamp_, context.records().expiries().time());
  }
  /// Whether this clock is ahead of the majority's wall clocks. A new leader could then learn the
  /// time only from the last entry's timestamp.
  [[nodiscard]] bool is_ahead_of_wall_clocks() const { return lead_ms_ > kClockToleranceMs; }
  /// How far this clock is ahead of the majority's wall clocks, if that is no longer about
  /// `recorded_ms`.
  [[nodiscard]] std::optional<i64> changed_lead_ms(i64 recorded_ms) const {
    if (std::abs(lead_ms_ - recorded_ms) <= kClockToleranceMs) return std::nullopt;
    return is_ahead_of_wall_clocks() ? lead_ms_ : 0;
  }

  /// If this clock is behind the voters' wall clocks, it will jump forward and cut short a TTL that
  /// starts now. Returns how much longer a command that arrived at `arrived_at` must wait so that
  /// its TTL loses at most `tolerance_ms`, or nullopt if a large lag has persisted.
  [[nodiscard]] std::optional<Duration> ttl_admission_delay(const Context& context,
                                                            Instant arrived_at, i64 tolerance_ms);

 private:
  /// Smaller differences between log time and the majority's time may be due to message delays.
  static constexpr i64 kClockToleranceMs = 1000;

  void advance_to_majority_time(const Context& context);
  [[nodiscard]] i64 lag_ms(const Context& context) const {
    return voter_clocks_.majority_time_upper_bound(context).value - current_time(context).value;
  }

  VoterClocks voter_clocks_;
  WallTime start_timestamp_;
  WallTime last_entry_timestamp_;
  WallTime base_log_time_;  // log time at `base_instant_`
  Instant base_instant_;
  Term synchronized_term_;  // last term in which a majority's clock readings were available
  WallTime majority_time_computed_at_;  // local wall time when the majority time was last computed
  Instant excessive_lag_since_ = kNever;  // when the clock lag became too large to wait out
  Instant jump_confirmation_deadline_;  // end of the fast polling that confirms a large clock jump
  i64 lead_ms_ = 0;                     // how far this clock was last ahead of the majority's time
  SNOWFLK_STATE(voter_clocks_, start_timestamp_, last_entry_timestamp_, base_log_time_,
                base_instant_, synchronized_term_, majority_time_computed_at_, excessive_lag_since_,
                jump_confirmation_deadline_, lead_ms_);
};

}  // namespace snowflk::node

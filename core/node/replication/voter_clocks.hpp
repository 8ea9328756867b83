// The leader's estimates of the voters' wall clocks.
#pragma once

#include <map>
#include <optional>

#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// Returns `time` + `elapsed`, with `time` clamped to prevent overflow.
WallTime add_elapsed(WallTime time, Duration elapsed);

class VoterClocks {
 public:
  void on_clock_reading(const Context& context, NodeId from, const wire::ClockReading& reading);
  void on_probe(const Context& context, NodeId from, const wire::ClockProbe& probe);
  /// Sends the local wall clock time along with a vote, so that a new leader need not request it.
  static void send_clock_reading(const Context& context, NodeId to);
  /// Discards the readings received before `time`.
  void forget_before(Instant time) {
    std::erase_if(clock_samples_,
                  [&](const auto& entry) { return entry.second.reply_received_at < time; });
  }
  /// Requests clock readings from all members. Rate-limited; `urgent` shortens the interval.
  void request_clock_readings(const Context& context, bool urgent);

  /// A lower bound on the time that a majority has reached, or nullopt without recent readings from
  /// a majority.
  [[nodiscard]] std::optional<WallTime> majority_time_lower_bound(const Context& context) const;
  /// An upper bound on the time that a majority has reached. A voter without a reading could have
  /// any time, so the result may be INT64_MAX.
  [[nodiscard]] WallTime majority_time_upper_bound(const Context& context) const;

 private:
  /// A clock reading. The voter sampled `time` between the request (`asked`) and the reply
  /// (`reply_received_at`).
  struct ClockSample {
    WallTime time;
    std::optional<Instant> asked;
    Instant reply_received_at;
    SNOWFLK_STATE(time, asked, reply_received_at);
  };
  void record_sample(const Context& context, NodeId from, const ClockSample& sample);
  [[nodiscard]] std::optional<ClockSample> of(const Context& context, NodeId voter) const;

  std::map<NodeId, ClockSample> clock_samples_;
  Instant last_clock_poll_at_;
  SNOWFLK_STATE(clock_samples_, last_clock_poll_at_);
};

}  // namespace snowflk::node

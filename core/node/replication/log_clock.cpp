#include "core/node/replication/log_clock.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// The longest that a command is delayed to compensate for clock lag. It is bounded because later
/// requests queue behind that command.
i64 lag_ms_max(const Context& context) {
  return context.options.election_timeout_min.value / milliseconds(1).value;
}

}  // namespace

void LogClock::make_progress(const Context& context) {
  if (!context.is_leader()) return;
  advance_to_majority_time(context);
  voter_clocks_.request_clock_readings(
      context, !is_synchronized(context) || context.now < jump_confirmation_deadline_);
}

void LogClock::advance_to_majority_time(const Context& context) {
  if (is_synchronized(context) && majority_time_computed_at_ == context.wall) return;
  majority_time_computed_at_ = context.wall;
  auto majority_time = voter_clocks_.majority_time_lower_bound(context);
  if (majority_time && majority_time->value - current_time(context).value > kClockToleranceMs) {
    // Confirm a large jump with fresh readings. Otherwise two clocks that were wrong at different
    // times could form a majority.
    if (context.now >= jump_confirmation_deadline_) {
      jump_confirmation_deadline_ = context.now + context.options.election_timeout_max;
      voter_clocks_.forget_before(context.now - context.options.heartbeat_interval / 2);
    }
    majority_time = voter_clocks_.majority_time_lower_bound(context);
  }
  if (!majority_time) return;
  if (!is_synchronized(context)) excessive_lag_since_ = kNever;
  synchronized_term_ = context.term();
  if (*majority_time > add_elapsed(base_log_time_, context.now - base_instant_)) {
    if (majority_time->value - current_time(context).value > kClockToleranceMs) {
      jump_confirmation_deadline_ = {};
    }
    base_log_time_ = *majority_time;
    base_instant_ = context.now;
  }
  lead_ms_ = current_time(context).value - majority_time->value;
  if (excessive_lag_since_ != kNever && lag_ms(context) <= lag_ms_max(context)) {
    excessive_lag_since_ = kNever;
  }
}

// A client measures a TTL from when it sent the request. If the log's clock is 20 ms behind,
// timestamping the command 20 ms later therefore yields the expiry time that the client expects.
std::optional<Duration> LogClock::ttl_admission_delay(const Context& context, Instant arrived_at,
                                                      i64 tolerance_ms) {
  SNOWFLK_ASSERT(is_synchronized(context) && arrived_at <= context.now);
  advance_to_majority_time(context);
  const i64 lag = lag_ms(context);
  if (lag <= tolerance_ms) return Duration{0};
  voter_clocks_.request_clock_readings(context, true);
  if (lag - tolerance_ms <= lag_ms_max(context)) {
    return std::max(arrived_at + milliseconds(lag - tolerance_ms) - context.now, Duration{0});
  }
  excessive_lag_since_ = std::min(excessive_lag_since_, context.now);
  const Duration remaining = excessive_lag_since_ + context.options.park_timeout / 2 - context.now;
  return remaining > Duration{0} ? std::optional{remaining} : std::nullopt;
}

WallTime LogClock::current_time(const Context& context) const {
  return std::max(last_entry_timestamp_, add_elapsed(base_log_time_, context.now - base_instant_));
}

WallTime LogClock::timestamp(const Context& context) {
  advance_to_majority_time(context);
  last_entry_timestamp_ = current_time(context);
  return last_entry_timestamp_;
}

}  // namespace snowflk::node

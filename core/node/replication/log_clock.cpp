#include "core/node/replication/log_clock.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// Smaller differences between log time and the majority's time may be due to message delays.
constexpr i64 kClockToleranceMs = 1000;

/// The largest clock lag that a command waits out. Bounded because it blocks later requests.
i64 lag_ms_max(const Context& context) {
  return context.options.election_timeout_min.value / milliseconds(1).value;
}

}  // namespace

void LogClock::send_reading(const Context& context, const Versions& versions, NodeId to) {
  if (asks_voters(context) && versions.of(to) >= wire::ClockReading::kSince) {
    VoterClocks::send_reading(context, to);
  }
}

void LogClock::make_progress(const Context& context, const Versions& versions) {
  if (!asks_voters(context) || !context.leads()) return;
  follow_majority(context, versions);
  voters_.ask(context, versions, !is_set(context) || context.now < confirms_until_);
}

void LogClock::follow_majority(const Context& context, const Versions& versions) {
  if (!asks_voters(context) || (is_set(context) && followed_at_ == context.wall)) return;
  followed_at_ = context.wall;
  auto agreed = voters_.earliest(context, versions);
  const bool probes = context.options.version >= wire::ClockProbe::kSince;
  if (probes && agreed && agreed->value - present(context).value > kClockToleranceMs) {
    // Confirm a large jump with fresh readings. Otherwise two clocks that were wrong at different
    // times could form a majority.
    if (context.now >= confirms_until_) {
      confirms_until_ = context.now + context.options.election_timeout_max;
      voters_.forget_before(context.now - context.options.heartbeat_interval / 2);
    }
    agreed = voters_.earliest(context, versions);
  }
  if (!agreed) return;
  if (!is_set(context)) unsure_since_ = kNever;
  set_in_ = context.term();
  if (*agreed > later_by(base_, context.now - base_at_)) {
    if (agreed->value - present(context).value > kClockToleranceMs) confirms_until_ = {};
    base_ = *agreed;
    base_at_ = context.now;
  }
  is_ahead_ = probes && present(context).value - agreed->value > kClockToleranceMs;
  if (unsure_since_ != kNever && lag_ms(context, versions) <= lag_ms_max(context)) {
    unsure_since_ = kNever;
  }
}

// A client measures a TTL from its request, so delaying the command by the lag cancels the lag.
std::optional<Duration> LogClock::ttl_admission_delay(const Context& context,
                                                      const Versions& versions, Instant came,
                                                      i64 tolerance_ms) {
  SNOWFLK_ASSERT(is_set(context) && came <= context.now);
  if (!asks_voters(context)) return Duration{0};
  follow_majority(context, versions);
  const i64 lag = lag_ms(context, versions);
  if (lag <= tolerance_ms) return Duration{0};
  voters_.ask(context, versions, true);
  if (lag - tolerance_ms <= lag_ms_max(context)) {
    return std::max(came + milliseconds(lag - tolerance_ms) - context.now, Duration{0});
  }
  unsure_since_ = std::min(unsure_since_, context.now);
  const Duration left = unsure_since_ + context.options.park_timeout / 2 - context.now;
  return left > Duration{0} ? std::optional{left} : std::nullopt;
}

WallTime LogClock::present(const Context& context) const {
  return std::max(last_stamp_,
                  asks_voters(context) ? later_by(base_, context.now - base_at_) : context.wall);
}

WallTime LogClock::stamp(const Context& context, const Versions& versions) {
  follow_majority(context, versions);
  last_stamp_ = present(context);
  return last_stamp_;
}

}  // namespace snowflk::node

#include "core/node/replication/log_clock.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// A leader asks for the clocks once in so many heartbeats. A reading counts for twice that time,
/// so clocks that were wrong one after the other make no majority.
constexpr i64 kHeartbeatsPerReading = 20;
constexpr WallTime kUnheard{-1};

WallTime within_range(WallTime time) {
  return {std::clamp<i64>(time.value, 0, static_cast<i64>(wire::kCountMax))};
}

void send_reading(const Context& context, NodeId to, bool asks) {
  const wire::Message reading = wire::ClockReading{.wall = context.wall, .asks = asks};
  context.outbox.send_datagram(context.effects, to, reading);
}

}  // namespace

WallTime LogClock::Reading::by(Instant now) const {
  return {within_range(time).value + (now - at).value / milliseconds(1).value};
}

void LogClock::on_reading(const Context& context, NodeId from, const wire::ClockReading& reading) {
  SNOWFLK_ASSERT(from != context.options.self);
  if (reading.asks) return send_reading(context, from, false);
  readings_[from] = {reading.wall, context.now};
  std::erase_if(readings_, [&](const auto& one) { return !context.members.has(one.first); });
}

void LogClock::tell(const Context& context, const Versions& versions, NodeId to) {
  if (asks_voters(context) && versions.of(to) >= wire::ClockReading::kSince) {
    send_reading(context, to, false);
  }
}

void LogClock::go_on(const Context& context, const Versions& versions) {
  if (!asks_voters(context) || !context.leads()) return;
  follow_majority(context, versions);
  const Duration heartbeat = context.options.heartbeat_interval;
  const Duration pause = is_set(context) ? heartbeat * kHeartbeatsPerReading : heartbeat / 2;
  if (context.now < asked_at_ + pause) return;
  asked_at_ = context.now;
  for (const NodeId peer : context.members.ids()) {
    if (peer != context.options.self && versions.of(peer) >= wire::ClockReading::kSince) {
      send_reading(context, peer, true);
    }
  }
}

void LogClock::follow_majority(const Context& context, const Versions& versions) {
  if (!asks_voters(context) || (is_set(context) && followed_at_ == context.wall)) return;
  followed_at_ = context.wall;
  const Duration age_max = context.options.heartbeat_interval * (2 * kHeartbeatsPerReading);
  const WallTime agreed = context.members.majority_reached([&](NodeId voter) {
    // A member of an earlier version tells no time, and trusts its leader's.
    const u16 version = versions.of(voter);
    const bool trusts =
        version != 0 && version < wire::ClockReading::kSince && !versions.refuses(voter);
    if (voter == context.options.self || trusts) return within_range(context.wall);
    const auto reading = readings_.find(voter);
    if (reading == readings_.end() || context.now - reading->second.at > age_max) return kUnheard;
    return reading->second.by(context.now);
  });
  if (agreed == kUnheard) return;
  set_in_ = context.term();
  if (agreed > base_.by(context.now)) base_ = {agreed, context.now};
}

WallTime LogClock::present(const Context& context) const {
  return std::max(last_stamp_, asks_voters(context) ? base_.by(context.now) : context.wall);
}

WallTime LogClock::stamp(const Context& context, const Versions& versions) {
  follow_majority(context, versions);
  last_stamp_ = present(context);
  return last_stamp_;
}

}  // namespace snowflk::node

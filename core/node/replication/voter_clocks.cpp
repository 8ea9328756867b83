#include "core/node/replication/voter_clocks.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// The clock polling interval, in heartbeats. A reading expires after two intervals, so clocks that
/// were wrong at different times cannot form a majority.
constexpr i64 kHeartbeatsPerClockReading = 20;

void send_clock(const Context& context, NodeId to, const wire::Message& message) {
  context.outbox.send_datagram(context.effects, to, message);
}

}  // namespace

WallTime add_elapsed(WallTime time, Duration elapsed) {
  return {std::clamp<i64>(time.value, 0, static_cast<i64>(wire::kCountMax)) +
          elapsed.value / milliseconds(1).value};
}

void VoterClocks::on_clock_reading(const Context& context, NodeId from,
                                   const wire::ClockReading& reading) {
  record_sample(context, from,
                {.time = reading.wall, .asked = {}, .reply_received_at = context.now});
}

void VoterClocks::on_probe(const Context& context, NodeId from, const wire::ClockProbe& probe) {
  if (probe.asks) {
    return send_clock(context, from, wire::ClockProbe{probe.term, probe.asked, context.wall});
  }
  // Ignore replies from other terms: they may refer to the monotonic clock from before a restart.
  if (!context.is_leader() || probe.term != context.term() || probe.asked > context.now) return;
  record_sample(context, from,
                {.time = probe.wall, .asked = probe.asked, .reply_received_at = context.now});
}

void VoterClocks::record_sample(const Context& context, NodeId from, const ClockSample& sample) {
  SNOWFLK_ASSERT(from != context.options.self);
  clock_samples_[from] = sample;
  std::erase_if(clock_samples_,
                [&](const auto& entry) { return !context.members.has(entry.first); });
}

void VoterClocks::send_clock_reading(const Context& context, NodeId to) {
  send_clock(context, to, wire::ClockReading{.wall = context.wall});
}

void VoterClocks::request_clock_readings(const Context& context, bool urgent) {
  SNOWFLK_ASSERT(context.is_leader());
  const Duration heartbeat = context.options.heartbeat_interval;
  const Duration poll_interval = urgent ? heartbeat / 2 : heartbeat * kHeartbeatsPerClockReading;
  if (context.now < last_clock_poll_at_ + poll_interval) return;
  last_clock_poll_at_ = context.now;
  for (const NodeId peer : context.members.ids()) {
    if (peer == context.options.self) continue;
    send_clock(context, peer, wire::ClockProbe{context.term(), context.now, context.wall, true});
  }
}

std::optional<VoterClocks::ClockSample> VoterClocks::of(const Context& context,
                                                        NodeId voter) const {
  if (voter == context.options.self) return ClockSample{context.wall, context.now, context.now};
  const Duration age_max = context.options.heartbeat_interval * (2 * kHeartbeatsPerClockReading);
  const auto found = clock_samples_.find(voter);
  if (found == clock_samples_.end() || context.now - found->second.reply_received_at > age_max) {
    return std::nullopt;
  }
  return found->second;
}

std::optional<WallTime> VoterClocks::majority_time_lower_bound(const Context& context) const {
  constexpr WallTime kNoReading{-1};
  const WallTime majority_wall_time = context.members.majority_reached([&](NodeId voter) {
    const auto sample = of(context, voter);
    return sample ? add_elapsed(sample->time, context.now - sample->reply_received_at) : kNoReading;
  });
  return majority_wall_time == kNoReading ? std::nullopt : std::optional{majority_wall_time};
}

WallTime VoterClocks::majority_time_upper_bound(const Context& context) const {
  return context.members.majority_reached([&](NodeId voter) {
    const auto sample = of(context, voter);
    if (!sample || !sample->asked) return WallTime{INT64_MAX};
    return add_elapsed(sample->time, context.now - *sample->asked);
  });
}

}  // namespace snowflk::node

#include "sim/systems/full/check/node/timestamps.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "core/node/node.hpp"
#include "sim/base/time/clock.hpp"

namespace snowflk::sim {

Finding MonotonicTimestamps::observe(const StepView& view) {
  Finding finding;
  const auto check = [&](const node::Applied& applied) {
    if (finding || view.state == nullptr || applied.index != last_checked_index_.next()) return;
    view.mark_property_checked("stamps_never_fall");
    const WallTime timestamp = view.state->store().time_at(applied.index);
    if (timestamp < last_timestamp_) {
      finding =
          violation_of("stamps_never_fall",
                       entry_text(applied.index, applied.term) + " has the timestamp " +
                           std::to_string(timestamp.value) + " ms, but the entry before it has " +
                           std::to_string(last_timestamp_.value) + " ms");
    }
    last_checked_index_ = applied.index;
    last_timestamp_ = timestamp;
  };
  for_each_event(view, check);
  return finding;
}

void TimestampRateChecker::record_clock_jump(const StepView& view) {
  const auto previous =
      std::exchange(last_clock_samples_[view.node.value - 1], ClockSample{view.at, view.clock});
  if (!previous) return;
  const Duration elapsed = view.at - previous->at;
  const Duration drift{(elapsed.value / 1'000'000 + 1) * kDriftPpmMax};
  clock_jumps_ =
      clock_jumps_ + std::max(view.clock - previous->clock - elapsed - drift, Duration{0});
}

Finding TimestampRateChecker::observe(const StepView& view) {
  if (view.node.value <= kNodesMax) record_clock_jump(view);
  if (view.state == nullptr) return std::nullopt;
  constexpr i64 kRoundingMs = 3;
  const i64 now_ms = view.at.value / milliseconds(1).value;
  const i64 fastest_clock_ms = now_ms + now_ms * kDriftPpmMax / 1'000'000;
  earliest_wall_time_ms_ = std::min(earliest_wall_time_ms_, view.wall.value);
  NodeClockState& clock_state = clock_states_[view.node];
  clock_state.wall_clock_ahead_ms =
      std::max(clock_state.wall_clock_ahead_ms, view.wall.value - fastest_clock_ms);
  if (view.role != raft::Role::leader || view.log == nullptr) return std::nullopt;
  const auto wall_clock_ahead_ms_of = [&](NodeId voter) {
    return clock_states_[voter].wall_clock_ahead_ms;
  };
  majority_ahead_ms_ =
      std::max(majority_ahead_ms_, view.state->members().majority_reached(wall_clock_ahead_ms_of));
  // If the configuration changed during this step, a majority of the previous one also counts.
  if (clock_state.term == view.term && view.raft->configuration_index() > clock_state.index) {
    const raft::Configured* previous = view.log->configured_at(clock_state.index);
    const auto members = previous != nullptr ? previous->configuration
                                             : raft::Configuration{view.state->options().voters};
    majority_ahead_ms_ =
        std::max(majority_ahead_ms_, members.majority_reached(wall_clock_ahead_ms_of));
  }
  const LogIndex last = view.log->last_index();
  if (clock_state.term == view.term && clock_state.index == last) return std::nullopt;
  view.mark_property_checked("stamp_pace");
  const i64 timestamp = view.state->store().time_at(last).value;
  const i64 timestamp_offset_ms = timestamp - view.clock.value / milliseconds(1).value;
  i64 lag_ms = clock_state.term == view.term
                   ? std::max<i64>(clock_state.timestamp_offset_ms - timestamp_offset_ms, 0)
                   : 0;
  const i64 excess_ms = timestamp - fastest_clock_ms - majority_ahead_ms_ -
                        clock_jumps_.value / milliseconds(1).value;
  clock_state = {.wall_clock_ahead_ms = clock_state.wall_clock_ahead_ms,
                 .term = view.term,
                 .index = last,
                 .timestamp_offset_ms = timestamp_offset_ms + lag_ms};
  if (view.log->entry(last).kind == raft::EntryKind::command) {
    lag_ms = std::max(lag_ms, earliest_wall_time_ms_ - timestamp);
  }
  if (std::max(lag_ms, excess_ms) <= kRoundingMs) return std::nullopt;
  return violation_of(
      "stamp_pace",
      fmt::format("node {} gave {} a timestamp that is {} ms {}", view.node.value,
                  entry_text(last, view.term), std::max(lag_ms, excess_ms),
                  excess_ms > lag_ms ? "ahead of the clocks of a majority" : "behind the clocks"));
}

}  // namespace snowflk::sim

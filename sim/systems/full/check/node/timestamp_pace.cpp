#include "sim/systems/full/check/node/timestamp_pace.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/node/node.hpp"
#include "sim/base/time/clock.hpp"

namespace snowflk::sim {

void TimestampPace::record_clock_jump(const StepView& view) {
  const auto before =
      std::exchange(readings_[view.node.value - 1], ClockSample{view.at, view.clock});
  if (!before) return;
  const Duration passed = view.at - before->at;
  const Duration drift{(passed.value / 1'000'000 + 1) * kDriftPpmMax};
  clock_jumps_ = clock_jumps_ + std::max(view.clock - before->clock - passed - drift, Duration{0});
}

Finding TimestampPace::observe(const StepView& view) {
  if (view.node.value <= kNodesMax) record_clock_jump(view);
  if (!applies_ || view.state == nullptr) return std::nullopt;
  const node::Options& options = view.state->options();
  applies_ = options.agrees_on_time && options.version >= wire::ClockReading::kSince;
  if (!applies_) return view.skip("stamp_pace", SkipReason::older_release);
  constexpr i64 kRoundingMs = 3;
  const i64 ms = view.at.value / milliseconds(1).value;
  const i64 fastest = ms + ms * kDriftPpmMax / 1'000'000;
  earliest_wall_ = std::min(earliest_wall_, view.wall.value);
  NodeClockState& seen = nodes_[view.node];
  seen.wall_lead_ms = std::max(seen.wall_lead_ms, view.wall.value - fastest);
  if (view.role != raft::Role::leader || view.log == nullptr) return std::nullopt;
  const auto lead_of = [&](NodeId voter) { return nodes_[voter].wall_lead_ms; };
  majority_lead_ms_ = std::max(majority_lead_ms_, view.state->members().majority_reached(lead_of));
  // If the configuration changed during this step, a majority of the previous one also counts.
  if (seen.term == view.term && view.raft->configuration_index() > seen.index) {
    const raft::Configured* before = view.log->configured_at(seen.index);
    const auto members =
        before != nullptr ? before->configuration : raft::Configuration{options.voters};
    majority_lead_ms_ = std::max(majority_lead_ms_, members.majority_reached(lead_of));
  }
  const LogIndex last = view.log->last_index();
  if (seen.term == view.term && seen.index == last) return std::nullopt;
  view.note_checked("stamp_pace");
  const i64 timestamp = view.state->store().time_at(last).value;
  const i64 base = timestamp - view.clock.value / milliseconds(1).value;
  i64 behind = seen.term == view.term ? std::max<i64>(seen.base - base, 0) : 0;
  const i64 ahead =
      timestamp - fastest - majority_lead_ms_ - clock_jumps_.value / milliseconds(1).value;
  seen = {
      .wall_lead_ms = seen.wall_lead_ms, .term = view.term, .index = last, .base = base + behind};
  if (view.log->entry(last).kind == raft::EntryKind::command) {
    behind = std::max(behind, earliest_wall_ - timestamp);
  }
  if (std::max(behind, ahead) <= kRoundingMs) return std::nullopt;
  return violation_of(
      "stamp_pace",
      fmt::format("node {} has timestamped {} {} ms {}", view.node.value,
                  entry_text(last, view.term), std::max(behind, ahead),
                  ahead > behind ? "ahead of the clocks of a majority" : "behind the clocks"));
}

}  // namespace snowflk::sim

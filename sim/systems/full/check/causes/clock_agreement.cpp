#include "sim/systems/full/check/causes/clock_agreement.hpp"

#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

// A leader makes up for a lag of one election timeout. A quarter of it leaves room for both errors.
void ClockAgreement::observe(const StepView& view) {
  if (view.role != raft::Role::leader) return agreed_at_.fill(std::nullopt);
  const auto kind = peek_kind(view.received_frame);
  const bool is_probe = kind == wire::kFrameKindOf<wire::ClockProbe>;
  if (!is_probe && kind != wire::kFrameKindOf<wire::ClockReading>) return;
  const auto probe = is_probe ? peek_fields<wire::ClockProbe>(view.received_frame) : std::nullopt;
  const Duration error_max = view.state->options().election_timeout_min / 4;
  const i64 error_ms_max = error_max.value / milliseconds(1).value;
  const bool agrees = probe && view.events.empty() && !probe->asks && probe->term == view.term &&
                      probe->asked <= view.clock && view.clock - probe->asked < error_max &&
                      probe->wall.value > view.wall.value - error_ms_max &&
                      probe->wall.value < view.wall.value + error_ms_max;
  agreed_at_[view.received_from.value - 1] =
      agrees ? std::optional{node::Now{.monotonic = view.clock, .wall = view.wall}} : std::nullopt;
}

// A leader may discard samples that are older than half a heartbeat, and may not use one until its
// wall clock has advanced. Checking the age on both clocks excludes a jump of the wall clock.
bool ClockAgreement::holds_for_majority(const StepView& view) const {
  const Duration age_max = view.state->options().heartbeat_interval / 2;
  return view.state->members().holds_for_majority([&](NodeId voter) {
    const std::optional<node::Now>& at = agreed_at_[voter.value - 1];
    return voter == view.node ||
           (at && view.clock - at->monotonic < age_max && view.wall > at->wall &&
            view.wall.value - at->wall.value < age_max.value / milliseconds(1).value);
  });
}

}  // namespace snowflk::sim

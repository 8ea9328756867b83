#include "sim/systems/full/check/causes/on_time.hpp"

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "core/node/node.hpp"

namespace snowflk::sim {
namespace {

/// A request may wait for a leader, be forwarded, be rejected, and start over.
constexpr i64 kAttemptsPerRequestMax = 3;
constexpr Duration kExpiryDelayMax = milliseconds(50);

Finding check_oldest_request(const StepView& view, const NodeTimeline& timeline) {
  if (timeline.pending().empty()) return std::nullopt;
  view.mark_property_checked("on_time");
  const node::Options& options = view.state->options();
  const NodeTimeline::Request& oldest = timeline.pending().front();
  const Duration limit = (options.request_timeout + options.park_timeout) * kAttemptsPerRequestMax;
  if (timeline.own_time() - oldest.own_time_then <= limit) return std::nullopt;
  Violation violation = make_step_violation(
      view, "on_time", fmt::format("has left a request unanswered for over {}", print(limit)));
  violation.site.operations = {oldest.operation};
  return violation;
}

}  // namespace

Finding OnTime::observe(const StepView& view, const NodeTimeline& timeline) {
  if (!view.halt.empty()) return std::nullopt;
  if (Finding finding = check_oldest_request(view, timeline)) return finding;
  return view.role == raft::Role::leader ? check_expiry(view, timeline) : std::nullopt;
}

Finding OnTime::check_expiry(const StepView& view, const NodeTimeline& timeline) {
  std::optional<IdleLeader>& idle = idle_leaders_[view.node.value - 1];
  const LogIndex last = view.log->last_index();
  const bitcask::Records& records = view.state->replica().records();
  // A leader appends nothing while too many computed values wait for its disk.
  const bool awaits_disk = records.pending().bytes() != 0 || !view.state->store().can_append(0);
  if (view.applied != last || awaits_disk || timeline.is_stopping() ||
      !view.raft->transferee().nobody()) {
    idle.reset();
    return std::nullopt;
  }
  if (!idle || idle->term != view.term || idle->last_index != last) {
    idle = {.term = view.term, .last_index = last, .since = timeline.own_time()};
  }
  const Duration idle_time = timeline.own_time() - idle->since;
  if (idle_time <= kExpiryDelayMax) return std::nullopt;
  const bitcask::ExpiryTable& expiries = records.expiries();
  if (expiries.next() == bitcask::kNoExpiry) return std::nullopt;
  const i64 late_ms = idle_time.value / milliseconds(1).value -
                      std::max<i64>(expiries.next().value - expiries.time().value, 0);
  if (late_ms <= kExpiryDelayMax.value / milliseconds(1).value) return std::nullopt;
  return make_step_violation(
      view, "on_time", fmt::format("is an idle leader, but a key's expiry is {} ms late", late_ms),
      "expiry");
}

}  // namespace snowflk::sim

#include "sim/systems/full/probes/quiescent_probe.hpp"

#include <fmt/format.h>

namespace snowflk::sim {

bool QuiescentProbe::request_succeeds(NodeId node, std::span<const std::string_view> words) {
  const OperationId operation_id = controls().propose(node, words, options().request_timeout);
  return wait(kReplyLatencyMax,
              [&] { return world().history().operation(operation_id).outcome == Outcome::ok; });
}

Duration QuiescentProbe::time_until_last(EventKind kind) const {
  VirtualTime last = world().now();
  for (const ScheduledEvent& event : world().schedule().events_in_order()) {
    if (event.kind == kind && !world().has_permanent_fault(NodeId{event.node})) last = event.at;
  }
  return last - world().now();
}

void QuiescentProbe::expect(bool condition, std::string_view failure_message) {
  if (condition || !resource_bounds_apply()) return;
  finding_ =
      violation_of("rest", fmt::format("the cluster was quiescent, but {}", failure_message));
  end_trace();
}

}  // namespace snowflk::sim

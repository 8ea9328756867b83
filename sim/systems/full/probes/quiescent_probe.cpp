#include "sim/systems/full/probes/quiescent_probe.hpp"

#include <fmt/format.h>

namespace snowflk::sim {

bool QuiescentProbe::ask(NodeId node, std::span<const std::string_view> words) {
  const OperationId asked = controls().propose(node, words, options().request_timeout);
  return wait(kReplyLatencyMax,
              [&] { return world().history().operation(asked).outcome == Outcome::ok; });
}

void QuiescentProbe::expect(bool holds, std::string_view otherwise) {
  if (holds || !bounds_apply()) return;
  finding_ = violation_of("rest", fmt::format("the cluster was quiescent, but {}", otherwise));
  save_failed_world(*finding_);
}

}  // namespace snowflk::sim

#include "sim/systems/full/probes/rest_trial.hpp"

#include <fmt/format.h>

namespace snowflk::sim {

bool RestTrial::ask(NodeId node, std::span<const std::string_view> words) {
  const OperationId asked = controls().propose(node, words, options().request_timeout);
  return wait(kAnswerMax,
              [&] { return world().history().operation(asked).outcome == Outcome::ok; });
}

void RestTrial::expect(bool holds, std::string_view otherwise) {
  if (holds || !is_judged()) return;
  finding_ = Violation{.property = "rest",
                       .kind = ViolationKind::liveness,
                       .sentence = fmt::format("the cluster was at rest, but {}", otherwise)};
  keep_copy(*finding_);
}

}  // namespace snowflk::sim

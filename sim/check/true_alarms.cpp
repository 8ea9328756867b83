#include "sim/check/true_alarms.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {

Finding true_alarms(const StepView& view) {
  std::string claim;
  for_each_event(view, Overloaded{[&](const node::StatesCompared& event) {
                                    if (view.any_diverged) return;
                                    claim = "that states differ after entry " +
                                            std::to_string(event.index.value);
                                  },
                                  [&](const node::OlderCopy&) {
                                    if (view.rolled_back) return;
                                    claim = "that its directory is an older copy";
                                  },
                                  [](const auto&) {}});
  if (claim.empty()) return std::nullopt;
  return Violation{.property = "true_alarms",
                   .kind = ViolationKind::liveness,
                   .sentence = "node " + text_of(view.node) + " reported at " + text_of(view.at) +
                               " " + claim + ", but no fault can have caused that"};
}

}  // namespace snowflk::sim

#include "sim/check/node/spinning_node.hpp"

#include <utility>

#include "core/node/node.hpp"

namespace snowflk::sim {
namespace {

/// With small bounds, a snapshot and a merge take many steps to go through all keys.
u64 steps_for_all_keys(const node::Node* node) {
  if (node == nullptr || node->raft() == nullptr) return 0;
  const bitcask::Keydir& keys = node->replica().records().keydir();
  const NodeBounds& bounds = node->options().bounds;
  return 4 * (keys.size() / bounds.moves_per_step_max + keys.tables() / bounds.tables_per_step_max);
}

Violation spins(const StepView& view, const std::string& how) {
  return Violation{
      .property = "spinning_node",
      .kind = ViolationKind::liveness,
      .sentence = "node " + text_of(view.node) + " " + how + " (seen at " + text_of(view.at) + ")"};
}

}  // namespace

Finding SpinningNode::observe(const StepView& view) {
  if (nodes_.size() < view.node.value) nodes_.resize(view.node.value);
  Activity& activity = nodes_[view.node.value - 1];
  if (view.at - activity.instant > kWindow) {
    activity.instant = view.at;
    activity.inputs = 0;
  }
  activity.inputs += 1;
  if (activity.inputs > kInputsMax) {
    return spins(view, "took in " + std::to_string(activity.inputs) + " inputs in 10 ms");
  }

  // One merge may follow another at once, and each goes through all keys.
  for_each_event(
      view, Overloaded{[&](const node::FilesMerged&) { activity.wakes = 0; }, [](const auto&) {}});
  if (!view.woken_in_vain) return std::nullopt;
  // So does each smaller merge that is tried when the disk has refused the file of a larger one.
  if (view.state != nullptr && view.state->raft() != nullptr) {
    const u64 next_file = view.state->store().next_number();
    if (std::exchange(activity.next_file, next_file) != next_file) activity.wakes = 0;
  }
  if (view.at - activity.window > kWindow || activity.applied != view.applied) {
    activity.window = view.at;
    activity.applied = view.applied;
    activity.wakes = 0;
  }
  activity.wakes += 1;
  if (activity.wakes <= kWakesMax + steps_for_all_keys(view.state)) return std::nullopt;
  return spins(view, "was woken " + std::to_string(activity.wakes) +
                         " times in 10 ms, applied nothing, and each time asked for a deadline "
                         "that had already passed");
}

}  // namespace snowflk::sim

#include "sim/checkers/node/spinning_node.hpp"

#include <utility>

namespace snowflk::sim {
namespace {

Violation spinning_violation(const StepView& view, const std::string& symptom) {
  return violation_of("spinning_node", "node " + text_of(view.node) + " " + symptom + " (seen at " +
                                           text_of(view.at) + ")");
}

}  // namespace

Finding SpinningNodeChecker::observe(const StepView& view) {
  if (step_rates_.size() < view.node.value) step_rates_.resize(view.node.value);
  StepRate& activity = step_rates_[view.node.value - 1];
  if (view.at - activity.input_window_start > kRateWindow) {
    activity.input_window_start = view.at;
    activity.inputs = 0;
  }
  activity.inputs += 1;
  if (activity.inputs > kInputsPerWindowMax) {
    return spinning_violation(view, "received " + std::to_string(activity.inputs) +
                                        " inputs in 10 ms, more than the limit of " +
                                        std::to_string(kInputsPerWindowMax));
  }

  // A finished merge counts as progress: merges can run back to back, and each scans all keys.
  for_each_event(view, [&](const node::FilesMerged&) { activity.idle_wakeups = 0; });
  if (!view.deadline_still_due) return std::nullopt;
  if (view.task && std::exchange(activity.task, *view.task) != *view.task) {
    activity.idle_wakeups = 0;
  }
  if (view.at - activity.wake_window_start > kRateWindow || activity.applied != view.applied) {
    activity.wake_window_start = view.at;
    activity.applied = view.applied;
    activity.idle_wakeups = 0;
  }
  activity.idle_wakeups += 1;
  if (activity.idle_wakeups <= kIdleWakeupsPerWindowMax + view.task_steps_max) return std::nullopt;
  return spinning_violation(
      view, "was woken " + std::to_string(activity.idle_wakeups) +
                " times in 10 ms, applied nothing, and each time asked for a deadline "
                "that had already passed");
}

}  // namespace snowflk::sim

// Property "true_deadline": detects a missed wake-up, where a node has work ready but sets no timer
// for it. Heartbeats normally mask this bug, because any input resumes the work. Unnecessary
// wake-ups are left to SpinningNodeChecker.
#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "core/node/node.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/systems/core_raft/bookkeeping.hpp"
#include "sim/systems/full/check/node/node_probes.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// Describes the step's effects. Empty if it had none.
std::string describe_effects(const node::Effects& effects) {
  if (!effects.sends.empty()) return fmt::format("sends {}", frame_name(effects.sends[0].frame));
  if (!effects.replies.empty()) return "answers a client";
  if (!effects.reads.empty()) return "reads " + bitcask::file_name(effects.reads[0].file);
  if (!effects.disk.empty()) {
    return std::visit(
        [](const auto& action) {
          std::string text = fmt::format("starts the disk operation {}", action.kName);
          if constexpr (requires { action.file; }) text += " on " + bitcask::file_name(action.file);
          return text;
        },
        effects.disk[0].action);
  }
  return effects.events.empty() && effects.halt.empty() ? "" : "changes its state";
}

}  // namespace

bool should_probe_wakeup(const StepView& view) {
  if (view.state == nullptr || !view.halt.empty() || view.deadline <= view.clock) return false;
  constexpr u64 kStepsPerWakeProbe = 128;
  return is_sampled_for_probe(view, kStepsPerWakeProbe);
}

Finding probe_missed_wakeup(const World& world, NodeId id, node::Now now, ProbeTrace* trace) {
  const auto view = NodeProbeView::begin(trace, world, id, "wakes it before its deadline");
  // A merge takes several steps before its first effect.
  constexpr int kStepsMax = 100;
  node::Node copy = full_node(world, id);
  node::Effects effects;
  for (int step = 0; step < kStepsMax; ++step) {
    copy.step(now, node::DeadlinePassed{}, effects);
    if (view) view->stepped(copy, node::DeadlinePassed{}, effects);
    if (const std::string work = describe_effects(effects); !work.empty()) {
      if (view) view->narrate("it " + work);
      return violation_of("true_deadline",
                          fmt::format("node {} requested no wake-up at {}, but when woken it {}",
                                      id.value, text_of(Instant{world.now().value}), work));
    }
    if (effects.deadline > now.monotonic) break;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim

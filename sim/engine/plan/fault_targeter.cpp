#include "sim/engine/plan/fault_targeter.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/fault_triggers.hpp"

namespace snowflk::sim {
namespace {

/// A trigger reaches its maximum firing probability after this long without occurring.
constexpr Duration kTriggerRarityInterval = seconds(2);

}  // namespace

bool FaultTargeter::observe(NodeId node, node::Phase phase, const raft::Raft* raft,
                            const node::Effects& effects, VirtualTime now) {
  for_each_trigger(node, phase, raft, effects, [&](std::size_t trigger) {
    record_trigger(trigger, node, now, kTriggerRarityInterval);
  });
  if (node != target_ || steps_left_-- > 0) return false;
  target_ = {};
  return true;
}

void FaultTargeter::observe_named_trigger(std::string_view name, NodeId node, VirtualTime now) {
  constexpr u64 kNamedTriggerBuckets = 1024;
  // A shorter threshold: the user declared this state rare, and runs of a user's store are short.
  constexpr Duration kNamedTriggerRarityInterval = milliseconds(50);
  record_trigger(static_cast<u32>(hash64(as_bytes(name), 0) % kNamedTriggerBuckets), node, now,
                 kNamedTriggerRarityInterval);
}

// The probability grows quadratically with the time since the trigger last occurred.
void FaultTargeter::record_trigger(std::size_t trigger, NodeId node, VirtualTime now,
                                   Duration rarity_interval) {
  if (trigger_last_seen_at_.size() <= trigger) trigger_last_seen_at_.resize(trigger + 1);
  const Duration time_since_last =
      std::min(now - std::exchange(trigger_last_seen_at_[trigger], now), rarity_interval);
  if (armed_fault_count_ == 0 || !target_.nobody()) return;
  const auto rarity_percent = static_cast<u32>(time_since_last.value * 100 / rarity_interval.value);
  if (rarity_percent == 0) return;
  if (!chance_ppm(random_, rarity_percent * rarity_percent * 25)) return;  // at most one in four
  armed_fault_count_ -= 1;
  target_ = node;
  const u64 delay_steps_max = u64{1} << random_.below(4);
  steps_left_ = random_.below(delay_steps_max);
}

}  // namespace snowflk::sim

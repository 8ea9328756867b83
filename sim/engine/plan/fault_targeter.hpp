// Targeted fault injection: places faults right after rare node behaviour.
//
// A trigger is a kind of node activity (sim/base/fault_triggers.hpp). The longer since it last
// occurred, the more likely it is to fire a fault. So if a fault interrupts a multi-step operation,
// the next fault tends to hit a later step of the retry.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/io/boundary.hpp"
#include "core/io/phase.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/random.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

class FaultTargeter {
 public:
  explicit FaultTargeter(u64 seed) : random_(stream_of(seed, 0, Stream::fault_targeter)) {}

  /// Arms one more fault, to be fired by a rare trigger.
  void arm_fault() { armed_fault_count_ += 1; }
  /// Call after each node step. Returns true if a fault should fire now. `raft` may be null.
  bool observe(NodeId node, node::Phase phase, const raft::Raft* raft, const node::Effects& effects,
               VirtualTime now);
  /// Reports a named trigger from a user's store. Call before `observe()` for the same step.
  void observe_named_trigger(std::string_view name, NodeId node, VirtualTime now);
  void fork(u64 number) { random_.fork(number); }

 private:
  void record_trigger(std::size_t trigger, NodeId node, VirtualTime now, Duration rarity_interval);

  Prng random_;
  std::vector<VirtualTime> trigger_last_seen_at_;  // time of the last occurrence, by trigger id
  u32 armed_fault_count_ = 0;
  NodeId target_;       // the node whose trigger fired, if any
  u64 steps_left_ = 0;  // steps of `target_` until the fault
  SNOWFLK_STATE(random_, trigger_last_seen_at_, armed_fault_count_, target_, steps_left_);
};

}  // namespace snowflk::sim

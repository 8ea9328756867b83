// A fault that deposes a leader and later gets it re-elected, so that logs diverge and it receives
// stale replies from its earlier term.
//
// 1. Partition a minority that includes the leader, until another node is elected.
// 2. Reconnect all but one follower of that minority. The old leader's entries that reached only
//    this follower are overwritten.
// 3. Once both leaders' logs end in the same term, isolate the new leader so that the old one wins.
//
// The follower's replies to the old leader are delayed until the end. With fewer than five nodes,
// the minority is the leader alone.
#pragma once

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Exists only while handling one event. Between events, its state is kept in an `OngoingFault`.
class ForcedLeaderChange {
 public:
  /// Does nothing if there is no leader or there are fewer than three nodes.
  static bool begin(World& world, const Fault& fault, StepRecord& record);
  static bool next_phase(World& world, const OngoingFault& ongoing, u64 fault_index,
                         StepRecord& record) {
    return ForcedLeaderChange{world, ongoing, fault_index}.advance(record);
  }

 private:
  ForcedLeaderChange(World& world, const OngoingFault& ongoing, u64 fault_index)
      : world_(world), fault_(ongoing.fault), cut_handle_(ongoing.cut), fault_index_(fault_index) {}
  /// Starts the next phase if the current one is complete. Returns true if any link changed.
  bool advance(StepRecord& record);

  /// The current phase is stored in `fault_.part`.
  enum Phase : u8 { awaiting_entries, deposed, rejoined, successor_isolated };
  static u32 poll_budget(Phase part);
  [[nodiscard]] Phase part() const { return static_cast<Phase>(fault_.part); }
  [[nodiscard]] bool is_phase_complete() const;
  [[nodiscard]] std::vector<Cut> cuts() const;
  void begin_phase(Phase part);
  void schedule_poll();

  World& world_;
  Fault fault_;  // `nth` counts the polls left in the current phase
  u64 cut_handle_;
  u64 fault_index_;  // index in OngoingFaults
};

}  // namespace snowflk::sim

// Carries out the faults that a world draws: how each begins, goes on and ends.
//
// Faults with several parts have files of their own: Coup, Swizzle, LostVote.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether the node was idle for so long that it has written a witness, if it ever will.
bool had_time_for_witness(const Host& host, VirtualTime now);

/// Whether the node must cope with this damage, whatever other faults follow.
bool is_in_fault_model(const Host& host, const RangeDamaged& range);

/// Lives for one event of the world. Each function returns false if the fault had no effect; the
/// event is then not recorded.
class FaultInjector {
 public:
  FaultInjector(World& world, StepBuffers& buffers) : world_(world), buffers_(buffers) {}

  /// EventKind::fault: a fault of the class `pending.argument` is drawn and begins.
  bool begin(const Pending& pending, StepRecord& record);
  /// EventKind::fault_goes_on: the fault at `pending.argument` ends, or its next part begins.
  bool go_on(const Pending& pending, StepRecord& record);

 private:
  bool begin(const Fault& fault, StepRecord& record);
  bool go_on(const OngoingFault& ongoing, u64 place, StepRecord& record);
  bool end(const OngoingFault& ended, StepRecord& record);

  // Links.
  bool split(const Fault& fault, StepRecord& record);
  bool cut_links(const Fault& fault, StepRecord& record);
  bool lose_one_kind(const Fault& fault, StepRecord& record);
  bool shape_network(const Fault& fault, StepRecord& record);
  bool reset_streams(const Fault& fault, StepRecord& record);
  bool cut_off_clients(const Fault& fault, StepRecord& record);
  // Processes.
  bool crash(const Fault& fault, CrashKind kind, StepRecord& record);
  bool cut_power(StepRecord& record);
  bool relapse(const Fault& fault, StepRecord& record);
  bool arm_trap(const Fault& fault);
  [[nodiscard]] bool may_run(const Host& at, i64 version) const;
  bool upgrade(const Fault& fault, StepRecord& record);
  bool pause(const Fault& fault, StepRecord& record);
  [[nodiscard]] bool all_follow_one_leader() const;
  bool stop(const Fault& fault, StepRecord& record);
  // Clocks.
  bool change_drift(const Fault& fault, StepRecord& record);
  bool jump_clock(const Fault& fault, StepRecord& record);
  // Disks.
  bool stall(const Fault& fault, StepRecord& record);
  bool stall_lane(const Fault& fault, StepRecord& record);
  void order_error(const Fault& fault);
  bool fill_disk(const Fault& fault, StepRecord& record);
  bool rot(const Fault& fault, StepRecord& record);
  bool blemish(const Fault& fault, SectorFaultKind kind, StepRecord& record);
  bool lose_file(const Fault& fault, StepRecord& record);
  bool damage_range(const Fault& fault, StepRecord& record);
  bool wipe(const Fault& fault, StepRecord& record);
  void replace_later(const Fault& fault);
  bool replace(const Fault& fault);
  void order_by_mistake(const Fault& fault);
  bool use_older_copy(const Fault& fault, StepRecord& record);
  bool plant_divergence(const Fault& fault, StepRecord& record);

  /// The host that the fault hits. Also names its node in `record`.
  Host& hit(const Fault& fault, StepRecord& record);
  /// The set of one end of a link; nobody: all nodes.
  [[nodiscard]] u32 end_of(NodeId node) const;
  /// The incarnation ends, and its supervisor starts another.
  void end_incarnation(Host& at, CrashKind kind, StepRecord& record);

  World& world_;
  StepBuffers& buffers_;
};

}  // namespace snowflk::sim

// Generates random faults: their times, targets and durations.
//
// Each fault class has its own random streams, so disabling one does not affect the others. Active
// faults are tracked elsewhere, by the world, its links and its disks.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/engine/network/cuts.hpp"

namespace snowflk::sim {

/// The parameters of one fault. `kind` determines which fields are used.
struct Fault {
  FaultClass kind = FaultClass::process_crash;
  NodeId node;      // the target; unset for the whole cluster
  NodeId other;     // the other end of a link; unset for all links of `node`
  u32 side = 0;     // partition: bitmask of the nodes on one side (bit id - 1)
  Duration length;  // duration, or zero if not applicable
  Duration by;      // how far a clock jumps
  i64 ppm = 0;      // new clock drift
  NetworkShape shape = NetworkShape::bridge;
  NodeOrder order;                // node positions in a partial partition, or isolation order
  NodeOrder reconnect_order;      // the order in which isolated nodes are reconnected
  bool buffers_messages = false;  // messages of a cut link are held, not dropped
  u32 effect = 0;                 // crash_at_io: index for effect_name()
  // crash_at_io: which occurrence of the effect; crash_loop: remaining crashes; upgrade: version
  // increment
  u32 nth = 1;
  u32 part = 0;         // forced leader change: the phase; lost vote: which copy
  bool before = false;  // the crash comes before the effect, else after it
  bool is_targeted = false;
  CrashKind crash = CrashKind::process;
  wire::FrameKind message = wire::kFrameKindOf<raft::RequestVote>;  // the message type to drop
  SNOWFLK_STATE(kind, node, other, side, length, by, ppm, shape, order, reconnect_order,
                buffers_messages, effect, nth, part, before, is_targeted, crash, message);
};

class Faults {
 public:
  Faults() = default;
  Faults(u64 seed, u32 nodes, const FaultOptions& options, const System& system = full_system());

  /// Schedules the first fault of each enabled class.
  void begin(Schedule& schedule);
  /// Reseeds all streams (`Prng::fork`). The set of corruptible disks does not change.
  void fork(u64 number);
  /// Implements the scenario step `chaos`: replaces all faults by partitions, crashes and pauses.
  void set_chaos(Duration every, Schedule& schedule);
  /// True after `set_chaos()`. Faults then skip nodes that were never members.
  [[nodiscard]] bool is_scripted() const { return is_scripted_; }
  /// Stops generating faults.
  void stop() { stopped_ = true; }
  /// Generates the fault for an `EventKind::fault` event and schedules the next one of its class.
  /// Returns nullopt after `stop()`. Half of the faults target `leader`, if it is set.
  std::optional<Fault> draw(u64 argument, NodeId leader, Schedule& schedule);
  /// Encodes the event argument for a targeted fault at `node` or a peer
  /// (sim/engine/plan/fault_targeter.hpp).
  static u64 targeted_fault_argument(NodeId node) {
    return u64{node.value} << 8 | static_cast<u64>(FaultClass::targeted);
  }

  /// Encodes the event argument for a fault of `node` that accompanies a partition: a power cut, or
  /// a drift change that depends on the node's side.
  static u64 companion_argument(FaultClass kind, NodeId node, bool is_on_smaller_side) {
    return u64{is_on_smaller_side} << 16 | u64{node.value} << 8 | static_cast<u64>(kind);
  }

  /// How long a node stays down.
  Duration down_time(NodeId node);
  /// Randomly decides whether the node's next start uses a wrong member list.
  bool draw_wrong_member_list(NodeId node);
  [[nodiscard]] Prng& corruption_stream() { return corruption_stream_; }
  /// The random stream that selects the permanently faulty nodes.
  [[nodiscard]] Prng& healing_stream() { return healing_stream_; }
  [[nodiscard]] Prng& target_stream(FaultClass kind) {
    return streams_by_class_[static_cast<unsigned>(kind)].target_prng;
  }
  /// Counts a fault that took effect, as opposed to, say, a crash of a node that was already down.
  void count(FaultClass kind) { counts_[static_cast<unsigned>(kind)] += 1; }
  [[nodiscard]] bool enabled(FaultClass kind) const { return interval(kind) != Duration{0}; }
  [[nodiscard]] u64 counted(FaultClass kind) const { return counts_[static_cast<unsigned>(kind)]; }
  /// Whether the disk of `node` is eligible for corruption.
  [[nodiscard]] bool may_damage(NodeId node) const {
    return std::ranges::count(corruptible_nodes_, node) != 0;
  }
  [[nodiscard]] const FaultOptions& options() const { return options_; }

 private:
  struct ClassStreams {
    Prng time, target_prng, length;
    SNOWFLK_STATE(time, target_prng, length);
  };
  /// The cluster-wide mean time between faults of this class, or zero if the class is disabled.
  [[nodiscard]] Duration interval(FaultClass kind) const;
  Fault draw_targeted(NodeId triggering_node, NodeId leader);
  [[nodiscard]] u32 targeted_weight(const FaultClassSpec& fault_spec, NodeId target) const;
  NodeId draw_node(ClassStreams& streams, NodeId leader) const;
  NodeId draw_target(FaultTarget target_kind, ClassStreams& streams, NodeId leader) const;
  NodeOrder draw_order(ClassStreams& streams, NodeId first) const;
  void draw_details(ClassStreams& streams, NodeId leader, Fault& fault) const;
  void draw_partition(ClassStreams& streams, NodeId leader, Fault& fault) const;
  void draw_link(ClassStreams& streams, NodeId leader, Fault& fault) const;
  void draw_rolling_partition(ClassStreams& streams, Fault& fault) const;
  void draw_effect_crash(ClassStreams& streams, Fault& fault) const;
  u32 draw_next_minority(ClassStreams& streams);
  /// Returns the time until that fault.
  Duration schedule_next(FaultClass kind, Schedule& schedule);

  FaultOptions options_;
  u32 nodes_ = 0;
  const System* system_ = nullptr;
  bool stopped_ = false;
  bool is_scripted_ = false;
  u32 last_minority_ = 0;  // the smaller side of the latest shifting partition
  ClassStreams streams_by_class_[kFaultClassCount];
  u64 counts_[kFaultClassCount] = {};
  std::vector<Prng> downtime_streams_;     // indexed by node id - 1
  std::vector<NodeId> corruptible_nodes_;  // chosen once, at the start of the run
  Prng corruption_stream_;
  Prng healing_stream_;
  SNOWFLK_STATE(options_, nodes_, SNOWFLK_NOT_STATE(system_), stopped_, is_scripted_,
                last_minority_, streams_by_class_, counts_, downtime_streams_, corruptible_nodes_,
                corruption_stream_, healing_stream_);
};

}  // namespace snowflk::sim

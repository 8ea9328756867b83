// Draws faults: when each class strikes, whom, and for how long.
//
// Each class has random streams of its own, so switching one off changes no other. The world, its
// links and its disks know what is broken at the moment.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/network/network_shapes.hpp"

namespace snowflk::sim {

/// One fault, as drawn. Its class decides which members have a meaning.
struct Fault {
  FaultClass kind = FaultClass::process_crash;
  NodeId node;      // whom it hits; nobody: the cluster
  NodeId other;     // the other end of a link; nobody: all links of `node`
  u32 side = 0;     // of a partition: the nodes of one side, bit id - 1
  Duration length;  // zero: it has none
  Duration by;      // how far a clock jumps
  i64 ppm = 0;      // how fast a clock runs
  NetworkShape shape = NetworkShape::bridge;
  NodeOrder order;    // of a network's shape; or in which order nodes are cut off
  NodeOrder joined;   // in which order they are joined again
  bool jams = false;  // messages of a cut link are held, not dropped
  u32 effect = 0;     // of a crash at an effect: effect_name() tells which
  u32 nth = 1;        // the crash comes at the nth such effect; of a relapse: how many crashes are
                      // left; of an upgrade: how many versions further
  u32 part = 0;       // of a coup: which of its cuts; of a lost vote: which copy
  bool before = false;  // the crash comes before the effect, else after it
  bool is_aimed = false;
  CrashKind crash = CrashKind::process;
  wire::FrameKind message = wire::kKindOf<raft::RequestVote>;  // the kind of messages that is lost
  SNOWFLK_STATE(kind, node, other, side, length, by, ppm, shape, order, joined, jams, effect, nth,
                part, before, is_aimed, crash, message);
};

class Faults {
 public:
  Faults() = default;
  Faults(u64 seed, u32 nodes, const FaultOptions& options, const System& system = full_system());

  /// Schedules the first fault of each class that is on.
  void begin(Schedule& schedule);
  /// Later draws come from other streams (Prng::fork). Which disks may be damaged does not change.
  void fork(u64 number);
  /// What the verb `chaos` does.
  void set_chaos(Duration every, Schedule& schedule);
  /// After that verb, faults spare the nodes that were never members.
  [[nodiscard]] bool is_scripted() const { return is_scripted_; }
  /// No more faults come.
  void stop() { stopped_ = true; }
  /// Draws the fault of EventKind::fault with `argument`, and schedules the next of its class.
  /// Nothing when faults have stopped. Half of the faults are aimed at `leader`, if it is known.
  std::optional<Fault> draw(u64 argument, NodeId leader, Schedule& schedule);
  /// The argument for a fault of any class at `node` or at a peer of it (sim/world/plan/aim.hpp).
  static u64 aimed_at(NodeId node) {
    return u64{node.value} << 8 | static_cast<u64>(FaultClass::aimed);
  }

  /// How long a node stays down.
  Duration down_time(NodeId node);
  /// Whether the operator names the wrong members at the next start of the node.
  bool misleads(NodeId node);
  [[nodiscard]] Prng& rot_stream() { return rot_; }
  /// Decides which nodes stay in a fault when the others are healed.
  [[nodiscard]] Prng& healing_stream() { return healing_; }
  [[nodiscard]] Prng& place_stream(FaultClass kind) {
    return classes_[static_cast<unsigned>(kind)].place;
  }
  /// Counts a drawn fault that had an effect: the node was up, the link open, the disk not empty.
  void count(FaultClass kind) { counts_[static_cast<unsigned>(kind)] += 1; }
  [[nodiscard]] bool enabled(FaultClass kind) const { return interval(kind) != Duration{0}; }
  [[nodiscard]] u64 counted(FaultClass kind) const { return counts_[static_cast<unsigned>(kind)]; }
  /// Whether rot, and other damage, may hit the disk of `node`.
  [[nodiscard]] bool may_damage(NodeId node) const {
    return std::ranges::count(rotten_, node) != 0;
  }
  [[nodiscard]] const FaultOptions& options() const { return options_; }

 private:
  struct Class {
    Prng time, place, length;
    SNOWFLK_STATE(time, place, length);
  };
  /// The mean time between two faults of the class in the whole cluster; zero: it is off.
  [[nodiscard]] Duration interval(FaultClass kind) const;
  Fault draw_aimed(NodeId cued, NodeId leader);
  [[nodiscard]] u32 aimed_weight(const FaultRow& row, NodeId target) const;
  NodeId draw_node(Class& of, NodeId leader) const;
  NodeId draw_target(Hits hits, Class& of, NodeId leader) const;
  NodeOrder draw_order(Class& of, NodeId first) const;
  void draw_details(Class& of, NodeId leader, Fault& fault) const;
  void draw_partition(Class& of, NodeId leader, Fault& fault) const;
  void draw_link(Class& of, NodeId leader, Fault& fault) const;
  void draw_swizzle(Class& of, Fault& fault) const;
  void draw_effect_crash(Class& of, Fault& fault) const;
  void schedule_next(FaultClass kind, Schedule& schedule);

  FaultOptions options_;
  u32 nodes_ = 0;
  const System* system_ = nullptr;
  bool stopped_ = false;
  bool is_scripted_ = false;
  Class classes_[kFaultClassCount];
  u64 counts_[kFaultClassCount] = {};
  std::vector<Prng> down_times_;  // by id - 1
  std::vector<NodeId> rotten_;    // the nodes whose disks may be damaged, drawn at the start
  Prng rot_;
  Prng healing_;
  SNOWFLK_STATE(options_, nodes_, SNOWFLK_NOT_STATE(system_), stopped_, is_scripted_, classes_,
                counts_, down_times_, rotten_, rot_, healing_);
};

}  // namespace snowflk::sim

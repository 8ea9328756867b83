// Probes that experiment on a copy of one node.
#pragma once

#include <algorithm>
#include <memory>
#include <string_view>
#include <vector>

#include "core/node/node.hpp"
#include "sim/base/fault_triggers.hpp"
#include "sim/base/random.hpp"
#include "sim/base/step_view.hpp"
#include "sim/checkers/probe_trace.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Selects the steps after which expensive probes run. The n-th occurrence of a trigger (a kind of
/// node activity) is probed with probability 2/n, so frequent triggers do not crowd out rare ones.
class ProbeSampler {
 public:
  /// Call after every step. Limits probing to `work_ppm` millionths of the run's own work.
  bool is_due(const StepView& view, const node::Effects& effects, u32 work_ppm) {
    budget_ += estimate_step_cost(effects) * work_ppm;
    u32 rarest_trigger_count = UINT32_MAX;
    for_each_trigger(view.node, view.state->phase(), view.raft, effects, [&](std::size_t trigger) {
      if (trigger_counts_.size() <= trigger) trigger_counts_.resize(trigger + 1);
      rarest_trigger_count = std::min(rarest_trigger_count, ++trigger_counts_[trigger]);
    });
    return budget_ > view.checked->work() * kMillion &&
           mix64(view.event ^ static_cast<u64>(view.at.value)) % rarest_trigger_count < 2;
  }

 private:
  std::vector<u32> trigger_counts_;  // occurrence count per trigger
  u64 budget_ = 0;                   // probe budget, in millionths of a work unit
};

/// Reports the steps of a single-node probe to a ProbeObserver. The probe steps a copy of one node
/// outside any World, but observers need one, so this class places the node in a frozen copy of the
/// original world.
class NodeProbeView {
 public:
  /// Begins a stage. Returns null if `trace` is null or does not show this stage. `action`
  /// completes the sentence "the probe takes n1 and ...".
  static std::unique_ptr<NodeProbeView> begin(ProbeTrace* trace, const World& world, NodeId id,
                                              std::string_view action);
  NodeProbeView(ProbeObserver& observer, const World& world, NodeId id)
      : observer_(&observer), world_(world), id_(id) {}

  // In the methods below, `disk` is the probe's copy of the node's disk, or null if it made none.
  void narrate(std::string_view text, const Disk* disk = nullptr);
  void crashed(CrashKind kind, Unsynced unsynced, const Disk& disk);
  /// Leaves out wake-ups and disk completions at which the node reports nothing.
  void stepped(const node::Node& copy, const node::Input& input, const node::Effects& effects,
               const Disk* disk = nullptr);

 private:
  void show(StepRecord& record, const node::Effects& effects, const Disk* disk);

  ProbeObserver* observer_;
  World world_;
  NodeId id_;
};

/// `applied` is the highest index that any node has applied. REQUIRES: a full node.
bool should_probe_read(const World& world, const StepView& view, LogIndex applied);
/// `now` is the time of the node's latest step.
Finding probe_stale_read(const World& world, NodeId id, node::Now now, LogIndex applied,
                         ProbeTrace* trace);

/// Whether this step is sampled for the probe.
bool should_probe_wakeup(const StepView& view);
/// Gives a copy of the node a spurious wake-up, which must have no effect.
/// `now` is the time of the node's latest step.
Finding probe_missed_wakeup(const World& world, NodeId id, node::Now now, ProbeTrace* trace);

/// If `requests_shutdown` is set, the copy is asked to shut down and must exit in time. REQUIRES: a
/// full node.
Finding probe_timeouts(const World& world, NodeId id, bool requests_shutdown,
                       CheckedProperties& checked, ProbeTrace* trace);

}  // namespace snowflk::sim

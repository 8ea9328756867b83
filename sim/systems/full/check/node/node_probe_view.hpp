// Reports the steps of a single-node probe to a ProbeObserver. The probe steps a copy of one node
// outside any World, but observers need one, so this class places the node in a frozen copy of the
// original world.
#pragma once

#include <memory>
#include <string_view>

#include "core/node/node.hpp"
#include "sim/check/probe_trace.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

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

}  // namespace snowflk::sim

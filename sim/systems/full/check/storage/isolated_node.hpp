// Runs a copy of a node on a copy of its disk, with no peers and no new disk faults.
#pragma once

#include <string>
#include <vector>

#include "sim/engine/nodes/host.hpp"
#include "sim/systems/full/check/node/node_probes.hpp"

namespace snowflk::sim {

/// The host and the options must outlive this object.
class IsolatedNode {
 public:
  /// `seed` seeds the choice of which unsynced data survives a crash. `view` may be null.
  IsolatedNode(const Host& host, const WorldOptions& world, VirtualTime now, u64 seed,
               std::unique_ptr<NodeProbeView> view);

  /// Runs from the node's current state until no snapshot or merge is in progress, first requesting
  /// both if `requests_compaction` is set. Pending disk events are copied from the world's
  /// `schedule`. Returns false if the work is stuck. REQUIRES: the node is running, and no other
  /// method has been called.
  bool run_until_compacted(const Schedule& schedule, bool requests_compaction);
  /// Boots the node and runs it until it has applied all entries known to be committed, or until
  /// `operations_max` disk operations have completed. REQUIRES: the disk has just crashed.
  void start(u64 operations_max = UINT64_MAX);
  /// Like run_until_compacted(), but for use after start().
  bool run_background_work();
  /// With `Unsynced::chosen`, each file keeps all of its unsynced data or none.
  void crash(CrashKind kind, Unsynced unsynced);
  /// Reports a change that the caller has made to disk().
  void narrate(std::string_view text) {
    if (view_) view_->narrate(text, &disk_);
  }

  [[nodiscard]] const node::Node& node() const { return node_; }
  [[nodiscard]] const Disk& disk() const { return disk_; }
  Disk& disk() { return disk_; }
  /// The events emitted since the last start().
  [[nodiscard]] const std::vector<node::Event>& events() const { return events_; }
  /// The reason the node halted, or an empty string.
  [[nodiscard]] const std::string& halt() const { return halt_reason_; }
  [[nodiscard]] u64 work() const { return work_units_; }

 private:
  void step(const node::Input& input);
  void release_disk_holds();
  /// Processes the next disk event. Returns true if it completed an operation other than a read.
  bool step_disk();
  [[nodiscard]] bool recovery_finished() const;

  const Host& host_;
  const WorldOptions& world_options_;
  node::Now now_;
  Prng prng_;
  Disk disk_;
  node::Options options_;
  node::Node node_;
  Schedule schedule_;
  node::Effects effects_;
  std::vector<node::Event> events_;
  std::string halt_reason_;
  u64 work_units_ = 0;
  std::unique_ptr<NodeProbeView> view_;
};

}  // namespace snowflk::sim

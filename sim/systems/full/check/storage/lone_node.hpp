// Runs a copy of a node on a copy of its disk, without peers and without faults of the disk.
#pragma once

#include <string>
#include <vector>

#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

/// Borrows the host and the options.
class LoneNode {
 public:
  /// `draw` decides what crashes leave of unsynced data.
  LoneNode(const Host& host, const WorldOptions& world, VirtualTime now, u64 draw);

  /// Continues from the present state until no snapshot or merge is in progress. With `compacts`,
  /// it is first told to begin both. False: that work is stuck. `schedule`: that of the world.
  /// REQUIRES: the node runs, and this is the first call.
  bool finish_work(const Schedule& schedule, bool compacts);
  /// Starts, and runs until the node has applied what it knows to be committed, or until its disk
  /// has done `operations_max` operations. REQUIRES: the disk has just crashed.
  void start(u64 operations_max = UINT64_MAX);
  /// As finish_work(), after a start.
  bool work_on();

  [[nodiscard]] const node::Node& node() const { return node_; }
  [[nodiscard]] const Disk& disk() const { return disk_; }
  Disk& disk() { return disk_; }
  /// Those of the last start.
  [[nodiscard]] const std::vector<node::Event>& events() const { return events_; }
  /// Why the node has halted; empty: it has not.
  [[nodiscard]] const std::string& halt() const { return halt_; }
  [[nodiscard]] u64 work() const { return work_; }

 private:
  void step(const node::Input& input);
  void release_disk();
  /// Ends the next read or operation of the disk. Returns whether it was an operation.
  bool step_disk();
  [[nodiscard]] bool is_over() const;

  const Host& host_;
  const WorldOptions& world_;
  node::Now now_;
  Prng prng_;
  Disk disk_;
  node::Options options_;
  node::Node node_;
  Schedule schedule_;
  node::Effects effects_;
  std::vector<node::Event> events_;
  std::string halt_;
  u64 work_ = 0;
};

}  // namespace snowflk::sim

// A random walk over a `RaftCluster`: reordered, duplicated and lost messages, slow writes,
// crashes, one-way partitions, timeouts, and optionally membership changes and leadership
// transfers. After every step it checks the Figure 3 properties and all answered reads.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tests/support/figure3.hpp"

namespace snowflk::testing {

class RaftWalk {
 public:
  explicit RaftWalk(u32 servers, const raft::Options& options = {}, u32 joining_nodes = 0);

  /// Performs one of the currently possible actions, selected by `choice`.
  void step(u64 choice);
  /// Performs a membership change or a leadership transfer, or runs briefly without faults.
  void admin_step(u64 choice);
  /// Ends all faults: every server is up, and nothing is lost any more. Within a limited time there
  /// must be one leader, equal logs, a new entry that all members have committed, and a read that
  /// each has answered.
  void heal();

  /// The first property that was broken, if any.
  [[nodiscard]] const std::optional<std::string>& broken() const { return violation_; }
  [[nodiscard]] const RaftCluster& cluster() const { return cluster_; }
  [[nodiscard]] const Figure3& figure3() const { return figure3_; }

 private:
  [[nodiscard]] NodeId pick(u64 draw) const;
  void network_action(u64 action, u64 draw);
  void server_action(u64 action, NodeId id, u64 draw);
  void change(NodeId leader, u64 draw);
  void run_without_faults(u64 steps);
  void crash(NodeId id);
  void restart(NodeId id);
  void read(NodeId id);
  void observe();
  void check_reads(NodeId id);
  void check_healed();
  void expect(bool holds, const char* what) {
    if (!holds && !violation_) violation_ = what;
  }

  RaftCluster cluster_;
  Figure3 figure3_;
  std::optional<std::string> violation_;
  std::map<NodeId, LogIndex> known_commit_;  // what a crashed server knows after its restart
  std::map<u64, u64> committed_at_read_;     // read -> entries committed when it was asked
  std::map<u64, bool> answered_;
  u64 reads_ = 0;
};

}  // namespace snowflk::testing

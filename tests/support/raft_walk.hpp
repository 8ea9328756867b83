// Walks a RaftCluster through everything that may happen to it: messages that arrive in any order,
// twice or never, slow writes, crashes that lose what is not durable, links that are cut in one
// direction, and timeouts; if the test wants, also changes of the members and transfers. After
// every step it checks Figure 3 and all answered reads.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tests/support/figure3.hpp"

namespace snowflk::testing {

class RaftWalk {
 public:
  explicit RaftWalk(u32 servers, const raft::Options& options = {}, u32 newcomers = 0);

  /// Makes one thing happen, depending on `choice` and on what is possible now.
  void step(u64 choice);
  /// The same, but the thing is a change, a transfer, or a short time without faults.
  void operate(u64 choice);
  /// Ends all faults: every server is up, and nothing is lost any more. Within a limited time there
  /// must be one leader, equal logs, a new entry that all members have committed, and a read that
  /// each has answered.
  void heal();

  /// The first property that was broken, if any.
  [[nodiscard]] const std::optional<std::string>& broken() const { return broken_; }
  [[nodiscard]] const RaftCluster& cluster() const { return cluster_; }
  [[nodiscard]] const Figure3& figure3() const { return figure3_; }

 private:
  [[nodiscard]] NodeId pick(u64 draw) const;
  void on_wire(u64 action, u64 draw);
  void on_server(u64 action, NodeId id, u64 draw);
  void change(NodeId leader, u64 draw);
  void calm(u64 steps);
  void crash(NodeId id);
  void restart(NodeId id);
  void read(NodeId id);
  void observe();
  void check_reads(NodeId id);
  void check_healed();
  void expect(bool holds, const char* what) {
    if (!holds && !broken_) broken_ = what;
  }

  RaftCluster cluster_;
  Figure3 figure3_;
  std::optional<std::string> broken_;
  std::map<NodeId, LogIndex> known_commit_;  // what a crashed server knows after its restart
  std::map<u64, u64> asked_;                 // read -> entries committed when it was asked
  std::map<u64, bool> answered_;
  u64 reads_ = 0;
};

}  // namespace snowflk::testing

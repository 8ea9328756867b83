// Checks the safety properties of Figure 3 of the Raft paper on a `RaftCluster`.
//
// There is one more property than in the figure: a committed entry is stored on a majority, so that
// no crash can undo the commit.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/support/raft_cluster.hpp"

namespace snowflk::testing {

class Figure3 {
 public:
  /// Checks every server; call it after every step. Returns the name of the first property that
  /// does not hold.
  std::optional<std::string> observe(const RaftCluster& cluster);

  /// The number of entries that any server has committed so far.
  [[nodiscard]] std::size_t committed() const { return committed_.size(); }
  /// The number of terms that have had a leader so far.
  [[nodiscard]] std::size_t terms_with_leader() const { return leader_of_.size(); }

 private:
  struct Committed {
    raft::EntryInfo entry;
    Term in_term;  // the term of the server that committed it first
  };

  [[nodiscard]] bool election_safety(const RaftCluster& cluster);
  [[nodiscard]] bool leader_append_only(const RaftCluster& cluster);
  [[nodiscard]] static bool log_matching(const RaftCluster& cluster);
  [[nodiscard]] bool leader_completeness(const RaftCluster& cluster) const;
  [[nodiscard]] bool state_machine_safety(const RaftCluster& cluster);
  [[nodiscard]] static bool stored_on_majority(const RaftCluster& cluster, const raft::Log& log,
                                               LogIndex index);

  std::map<Term, NodeId> leader_of_;
  std::map<Term, std::vector<raft::EntryInfo>> log_of_leader_;
  std::vector<Committed> committed_;
  bool durable_ = true;
};

}  // namespace snowflk::testing

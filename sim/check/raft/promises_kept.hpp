// What a node has said of its stored state must still be true after every crash.
//
// Messages carry two such promises (Figure 2: "Updated on stable storage before responding to
// RPCs"): a vote, which a node gives to one candidate per term, and an acknowledgement that its log
// equals the leader's up to an index. This check trusts no event. It reads the frames that leave
// the node, and compares them with those of earlier incarnations and with the log that the node
// recovers from its disk.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// The term and the candidate, if the message carries a vote.
std::optional<std::pair<Term, NodeId>> vote_in(const node::Send& send, NodeId sender);

/// Votes: a node votes for one candidate per term, over all its incarnations. After a restart it
/// still knows the last vote that it has sent.
class VoteOnce {
 public:
  Finding observe(const StepView& view);
  /// The frames of a user's Raft cannot be read. So its vote counts as given once it sends anything
  /// to the candidate, or as a candidate to anybody, while no write is under way.
  Finding observe_user_raft(const StepView& view);

 private:
  Finding voted(const StepView& view, Term term, NodeId candidate);
  [[nodiscard]] Finding started(const StepView& view) const;

  struct Vote {
    NodeId node;
    Term term;
    friend auto operator<=>(const Vote&, const Vote&) = default;
  };
  std::map<Vote, NodeId> candidates_;  // by vote that was sent
};

/// Thesis §6.4: a node confirms only the leader of its own term. Otherwise a leader that was
/// deposed could answer reads with old data.
Finding echoes_own_term(const StepView& view);

/// Entries: after a restart a node's log still has all entries that it has acknowledged to a
/// leader.
class AcknowledgedEntries {
 public:
  Finding observe(const StepView& view);

 private:
  void promised(const StepView& view, LogIndex match_index);
  void truncated(NodeId node, LogIndex from);
  void received(NodeId node, const node::SnapshotReceived& event);
  Finding started(const StepView& view);

  FlatMap<NodeId, std::vector<Term>> terms_;  // of acknowledged entries; index 1 first
  FlatMap<NodeId, LogIndex> received_;        // the last entry of a leader's snapshot
};

}  // namespace snowflk::sim

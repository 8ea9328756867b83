// Checks that the persistent state a node has reported to its peers survives every crash.
//
// Two kinds of message imply durable state (Figure 2: "Updated on stable storage before responding
// to RPCs"): a vote, and a successful AppendEntries reply. These checkers decode the frames that a
// node sends and compare them with frames sent before earlier crashes and with the state it
// recovers. They do not detect a missing fsync unless a crash actually loses the data.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "sim/base/flat_map.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

/// The term and the candidate, if the message carries a vote.
std::optional<std::pair<Term, NodeId>> vote_in_message(const node::Send& send, NodeId sender);

/// Checks that a node votes for at most one candidate per term, even across restarts, and that it
/// recovers the last vote it sent.
class VoteOnce {
 public:
  Finding observe(const StepView& view);
  /// Variant for a user-supplied Raft, whose messages are opaque. A vote counts as cast once the
  /// node, with no write in flight, sends anything to the candidate (or to any peer, if it is the
  /// candidate itself).
  Finding observe_user_raft(const StepView& view);

 private:
  Finding check_vote(const StepView& view, Term term, NodeId candidate);
  [[nodiscard]] Finding check_after_restart(const StepView& view) const;

  struct Vote {
    NodeId node;
    Term term;
    friend auto operator<=>(const Vote&, const Vote&) = default;
  };
  std::map<Vote, NodeId> candidate_by_vote_;  // the candidate that each sent vote was for
};

/// Checks that a node never acknowledges a ReadIndex round from an older term (Raft thesis §6.4).
/// Otherwise a deposed leader could serve stale reads.
Finding check_read_round_reply_term(const StepView& view);

/// Checks that a restarted node still has every entry that it acknowledged to a leader.
class AcknowledgedEntries {
 public:
  Finding observe(const StepView& view);

 private:
  void record_acknowledged(const StepView& view, LogIndex match_index);
  void on_log_truncated(NodeId node, LogIndex from);
  void on_snapshot_received(NodeId node, const node::SnapshotReceived& event);
  Finding check_after_restart(const StepView& view);

  FlatMap<NodeId, std::vector<Term>>
      acknowledged_terms_;                    // terms of the acknowledged entries, from index 1
  FlatMap<NodeId, LogIndex> snapshot_index_;  // last index of a snapshot received from the leader
};

}  // namespace snowflk::sim

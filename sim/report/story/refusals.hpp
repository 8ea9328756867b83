// Describes rejected RequestVote, PreVote and AppendEntries messages, for which the core emits no
// event.
//
// A rejection is reported only when the node sends it, which may be after a disk sync. A reason
// is given only if the node's state justified the rejection when the request arrived, so that the
// story does not invent an explanation for a buggy node.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::story {

/// Which rejections to report.
enum class RejectionFilter : u8 {
  all,
  log_mismatches_only,  // only votes denied for an outdated log, and conflicting entries
};

class RejectionTracker {
 public:
  /// Describes the rejections that the step sends, and how a leader reacts to one. `actor` is the
  /// node after the step. REQUIRES: called for every step of a run, in order.
  std::vector<std::string> phrases(const StepRecord& record, const Actor& actor,
                                   RejectionFilter filter);

 private:
  /// Identifies a rejection by its sender, receiver, message name, term and prevLogIndex.
  using ReplyKey = std::tuple<NodeId, NodeId, std::string_view, Term, LogIndex>;
  struct ReportedGap {
    Term term;
    LogIndex log_end;
    LogIndex missing_index;
  };

  void note_request(NodeId from, Bytes frame, const raft::Raft& raft, RejectionFilter filter);
  void note_append(NodeId from, const raft::AppendEntries& m, const raft::Raft& raft,
                   RejectionFilter filter);
  [[nodiscard]] std::string describe_send(NodeId self, const node::Send& send) const;
  std::string describe_backtracking(NodeId follower, const raft::Raft& raft);

  /// What to print if the node sends this rejection; empty if it is not worth a line.
  std::map<ReplyKey, std::string> rejection_lines_;
  std::map<std::tuple<NodeId, NodeId, Term>, LogIndex> next_indexes_;  // by leader and follower
  /// By follower: the entry last reported missing. Rejections of later pipelined entries are not
  /// reported again.
  std::map<NodeId, ReportedGap> reported_gaps_;
};

}  // namespace snowflk::sim::story

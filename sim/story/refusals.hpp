// Describes rejected RequestVote, PreVote and AppendEntries messages, for which the core emits no
// event.
//
// The reason is inferred from the message and the node's state after the step. This works because a
// rejected message leaves the log and the vote unchanged.
#pragma once

#include <array>
#include <string>

#include "core/node/node.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// Which rejections to report.
enum class RejectionFilter : u8 {
  all,
  log_mismatches_only,  // only votes denied for an outdated log, and conflicting entries
};

class RejectionTracker {
 public:
  /// Describes what the node rejected in this step, or how a leader reacts to a rejection; "" if
  /// neither. `actor` is the node after the step. REQUIRES: called for every step of a run, in
  /// order.
  std::string phrase(const StepRecord& record, const Actor& actor, RejectionFilter filter);

 private:
  struct ReportedRetry {
    Term term;
    LogIndex from;
    friend bool operator==(const ReportedRetry&, const ReportedRetry&) = default;
  };
  struct ReportedGap {
    Term term;
    LogIndex log_end;
    LogIndex missing_index;
  };

  std::string on_append(NodeId from, const raft::AppendEntries& m, const raft::Raft& raft,
                        RejectionFilter filter);
  std::string on_reply(NodeId from, const raft::AppendEntriesReply& m, const raft::Raft& raft);

  // Indexed by leader and follower: the last nextIndex reported, so each retry is printed once.
  std::array<std::array<ReportedRetry, kNodesMax + 1>, kNodesMax + 1> reported_retries_{};
  // Indexed by follower: the entry last reported missing. Rejections of later pipelined entries are
  // not reported again.
  std::array<ReportedGap, kNodesMax + 1> gaps_{};
};

}  // namespace snowflk::sim::story

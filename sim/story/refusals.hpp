// What a node refuses although no event says so: votes, pre-votes, AppendEntries.
//
// It is read from the message that came and from the node as it is after the step. Raft's state
// after a refusal shows why: a refused message leaves log and vote as they were.
#pragma once

#include <array>
#include <string>

#include "core/node/node.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// Which refusals a story has room for.
enum class Told : u8 {
  all,
  decisive,  // only those that the log decides: of votes, and of entries that conflict
};

class Refusals {
 public:
  /// What `node` refuses in this step, or what a leader does about a refusal; empty: nothing.
  /// `node` is as it is after the step. REQUIRES: called for every step of a run, in order.
  std::string phrase(const StepRecord& record, const Actor& actor, Told told);

 private:
  struct Try {
    Term term;
    LogIndex from;
    friend bool operator==(const Try&, const Try&) = default;
  };
  struct Gap {
    Term term;
    LogIndex log_end;
    LogIndex lacking;
  };

  std::string on_append(NodeId from, const raft::AppendEntries& m, const raft::Raft& raft,
                        Told told);
  std::string on_reply(NodeId from, const raft::AppendEntriesReply& m, const raft::Raft& raft);

  // By leader and follower: the entry from which the leader last tried, so that it is told once.
  std::array<std::array<Try, kNodesMax + 1>, kNodesMax + 1> tries_{};
  // By follower: the entry that it lacked. It also refuses what the leader sent beyond that.
  std::array<Gap, kNodesMax + 1> gaps_{};
};

}  // namespace snowflk::sim::story

// Raft's events: elections, votes, log changes and commits.
#pragma once

#include <variant>

#include "core/base/describe.hpp"
#include "core/raft/messages.hpp"

namespace snowflk::raft {

SNOWFLK_ENUM(Role, follower, pre_candidate, candidate, leader);

struct PreVoteStarted {
  static constexpr std::string_view kName = "pre_vote_started";
  Term term;  // the term of the election that may follow
  SNOWFLK_FIELDS(PreVoteStarted, term);
};
struct ElectionStarted {
  static constexpr std::string_view kName = "election_started";
  Term term;
  SNOWFLK_FIELDS(ElectionStarted, term);
};
/// The server granted its vote. The reply is sent once the vote is durable.
struct VoteGranted {
  static constexpr std::string_view kName = "vote_granted";
  Term term;
  NodeId candidate;
  SNOWFLK_FIELDS(VoteGranted, term, candidate);
};
struct BecameLeader {
  static constexpr std::string_view kName = "became_leader";
  Term term;
  LogIndex last_log_index;  // before the new leader's no-op
  SNOWFLK_FIELDS(BecameLeader, term, last_log_index);
};
SNOWFLK_ENUM(StepDownReason, newer_term, lost_quorum, stopping, disk_full, disk_stalled, removed);
struct SteppedDown {
  static constexpr std::string_view kName = "stepped_down";
  Term term;  // the term in which the server was leader
  StepDownReason reason = StepDownReason::newer_term;
  SNOWFLK_FIELDS(SteppedDown, term, reason);
};
struct TermAdopted {
  static constexpr std::string_view kName = "term_adopted";
  Term term;
  NodeId from;  // the sender of the message with that term
  SNOWFLK_FIELDS(TermAdopted, term, from);
};
struct LeaderFollowed {
  static constexpr std::string_view kName = "leader_followed";
  Term term;
  NodeId leader;
  SNOWFLK_FIELDS(LeaderFollowed, term, leader);
};
/// Entries [first, first + count) are in the log, not yet durable.
struct EntriesAppended {
  static constexpr std::string_view kName = "entries_appended";
  LogIndex first;
  u32 count = 0;
  Term last_term;
  SNOWFLK_FIELDS(EntriesAppended, first, count, last_term);
};
struct LogTruncated {
  static constexpr std::string_view kName = "log_truncated";
  LogIndex from;  // first removed index
  SNOWFLK_FIELDS(LogTruncated, from);
};
struct CommitAdvanced {
  static constexpr std::string_view kName = "commit_advanced";
  LogIndex commit_index;
  Term term;  // term of the entry at `commit_index`
  SNOWFLK_FIELDS(CommitAdvanced, commit_index, term);
};

/// The server switched to the configuration at `index`; 0 is the initial configuration.
struct ConfigurationUsed {
  static constexpr std::string_view kName = "configuration_used";
  LogIndex index;
  u32 voters = 0;    // number of voters
  u32 outgoing = 0;  // number of voters in C_old; nonzero only if joint
  u32 learners = 0;
  SNOWFLK_FIELDS(ConfigurationUsed, index, voters, outgoing, learners);
};
/// A leadership transfer to `to` started. The leader accepts no writes until it ends.
struct TransferBegun {
  static constexpr std::string_view kName = "transfer_begun";
  NodeId to;
  SNOWFLK_FIELDS(TransferBegun, to);
};
struct TransferGivenUp {
  static constexpr std::string_view kName = "transfer_given_up";
  NodeId to;
  SNOWFLK_FIELDS(TransferGivenUp, to);
};

/// Why no correct server can have sent a message.
SNOWFLK_ENUM(Contradiction,
             second_leader_of_a_term,     // Election Safety
             lacks_a_committed_entry,     // Leader Completeness
             answers_what_was_not_asked,  // a reply to a request that was never sent
             leaps_in_terms               // an implausibly large term increase
);
/// A message contradicted this server's state, and was ignored.
struct MessageRefused {
  static constexpr std::string_view kName = "message_refused";
  NodeId from;
  Contradiction contradiction = Contradiction::second_leader_of_a_term;
  SNOWFLK_FIELDS(MessageRefused, from, contradiction);
};

using Event =
    std::variant<PreVoteStarted, ElectionStarted, VoteGranted, BecameLeader, SteppedDown,
                 TermAdopted, LeaderFollowed, EntriesAppended, LogTruncated, CommitAdvanced,
                 MessageRefused, ConfigurationUsed, TransferBegun, TransferGivenUp>;

}  // namespace snowflk::raft

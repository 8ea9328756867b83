// The messages of Raft, as Figure 2 and the thesis list them, and what the log knows of an entry.
//
// Messages have no payload: AppendEntries carries a count, and the (term, kind, size) of its
// entries travel beside it. core/node joins them with their bytes.
//
// A message is defined here and nowhere else: its name, its number in a frame (core/wire/frame.hpp)
// and its fields; and is_possible(), which is false if no server can ever send such fields. To add
// one, write its struct and append it to Message.
#pragma once

#include <span>
#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::raft {

/// `none` stands for a missing entry. No log holds it. The kinds above `version` are entries by
/// which a cluster begins to use a version (core/node/membership/versions.hpp). Each version has a
/// kind of its own, so that a server of an earlier version refuses the entry as invalid.
enum class EntryKind : u8 { none = 0, no_op = 1, command = 2, configuration = 3, version = 128 };

/// The version that has added entries of the kind `configuration`, and the messages for transfers
/// and leases.
inline constexpr u16 kWholeRaftSince = 5;

/// The kind of the entry for `version`. REQUIRES: 0 < version < 128.
constexpr EntryKind entry_kind_of(u16 version) {
  return static_cast<EntryKind>(static_cast<u8>(EntryKind::version) + version);
}
/// The version that such an entry is for; 0: another kind of entry.
constexpr u16 version_of(EntryKind kind) {
  const auto number = static_cast<u8>(kind);
  const auto first = static_cast<u8>(EntryKind::version);
  return number > first ? static_cast<u16>(number - first) : u16{0};
}

constexpr std::string_view name_of(EntryKind kind) {
  if (version_of(kind) != 0) return "version";
  switch (kind) {
    case EntryKind::none: return "none";
    case EntryKind::no_op: return "no_op";
    case EntryKind::command: return "command";
    case EntryKind::configuration: return "configuration";
    case EntryKind::version: break;  // There is no version 0.
  }
  return "?";
}

/// What Raft's log holds of an entry: a row of (term, kind, size). `size` is in bytes of payload.
struct EntryInfo {
  static constexpr std::string_view kName = "entry";
  Term term;
  u32 size = 0;
  EntryKind kind = EntryKind::none;
  SNOWFLK_FIELDS(EntryInfo, term, size, kind);
  friend bool operator==(const EntryInfo&, const EntryInfo&) = default;
};

/// "Persistent state on all servers" (Figure 2), without the log.
struct HardState {
  static constexpr std::string_view kName = "hard_state";
  Term current_term;
  NodeId voted_for;  // in current_term; nobody: none
  SNOWFLK_FIELDS(HardState, current_term, voted_for);
  friend bool operator==(const HardState&, const HardState&) = default;
};

/// Names one read that waits for its index. Ids are unique over all nodes and their incarnations,
/// so a late answer reaches its own read or none.
struct ReadId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ReadId, ReadId) = default;
};

/// Whether a log can have an entry of `term` at `index`. Index 0 is the start of the log; it has
/// term 0, and no entry has.
constexpr bool is_position(LogIndex index, Term term) {
  return (index.value == 0) == (term.value == 0);
}

struct RequestVote {
  static constexpr std::string_view kName = "request_vote";
  static constexpr u8 kFrameKind = 3;
  Term term;
  LogIndex last_log_index;
  Term last_log_term;
  SNOWFLK_FIELDS(RequestVote, term, last_log_index, last_log_term);
  /// A candidate's log holds entries of earlier terms only.
  [[nodiscard]] constexpr bool is_possible() const {
    return is_position(last_log_index, last_log_term) && last_log_term < term;
  }
};

struct RequestVoteReply {
  static constexpr std::string_view kName = "request_vote_reply";
  static constexpr u8 kFrameKind = 4;
  Term term;
  bool vote_granted = false;
  SNOWFLK_FIELDS(RequestVoteReply, term, vote_granted);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// Thesis §9.6: would you vote for me in `term`? The question changes nobody's term.
struct PreVote {
  static constexpr std::string_view kName = "pre_vote";
  static constexpr u8 kFrameKind = 5;
  Term term;  // that of the election which the sender wants to start: its own plus one
  LogIndex last_log_index;
  Term last_log_term;
  SNOWFLK_FIELDS(PreVote, term, last_log_index, last_log_term);
  /// A candidate's log holds entries of earlier terms only.
  [[nodiscard]] constexpr bool is_possible() const {
    return is_position(last_log_index, last_log_term) && last_log_term < term;
  }
};

struct PreVoteReply {
  static constexpr std::string_view kName = "pre_vote_reply";
  static constexpr u8 kFrameKind = 6;
  Term term;  // granted: that of the question; refused: the sender's current term
  bool vote_granted = false;
  SNOWFLK_FIELDS(PreVoteReply, term, vote_granted);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// `entry_count` entries follow `prev_log_index`. Without entries it is a heartbeat.
struct AppendEntries {
  static constexpr std::string_view kName = "append_entries";
  static constexpr u8 kFrameKind = 7;
  Term term;
  LogIndex prev_log_index;
  Term prev_log_term;
  LogIndex leader_commit;
  u32 entry_count = 0;
  SNOWFLK_FIELDS(AppendEntries, term, prev_log_index, prev_log_term, leader_commit, entry_count);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && is_position(prev_log_index, prev_log_term) && prev_log_term <= term;
  }
};

struct AppendEntriesReply {
  static constexpr std::string_view kName = "append_entries_reply";
  static constexpr u8 kFrameKind = 8;
  Term term;
  bool success = false;
  LogIndex match_index;     // success: the log equals the leader's up to here; else prev_log_index
  LogIndex conflict_index;  // refusal: the highest index at which the logs can agree
  Term conflict_term;       // refusal: the term of the entry there
  SNOWFLK_FIELDS(AppendEntriesReply, term, success, match_index, conflict_index, conflict_term);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// A follower asks its leader for the index that a read must wait for to see every acknowledged
/// write (§8, thesis §6.4).
struct ReadIndex {
  static constexpr std::string_view kName = "read_index";
  static constexpr u8 kFrameKind = 9;
  Term term;
  ReadId read;
  SNOWFLK_FIELDS(ReadIndex, term, read);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

struct ReadIndexReply {
  static constexpr std::string_view kName = "read_index_reply";
  static constexpr u8 kFrameKind = 10;
  Term term;
  ReadId read;
  LogIndex index;
  SNOWFLK_FIELDS(ReadIndexReply, term, read, index);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// A leader asks its followers whether they still follow it (thesis §6.4, step 3). Rounds count
/// upwards within a term.
struct ReadRound {
  static constexpr std::string_view kName = "read_round";
  static constexpr u8 kFrameKind = 11;
  Term term;
  u64 round = 0;
  SNOWFLK_FIELDS(ReadRound, term, round);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// The follower knew no term newer than `term` when it sent this.
struct ReadRoundReply {
  static constexpr std::string_view kName = "read_round_reply";
  static constexpr u8 kFrameKind = 12;
  Term term;
  u64 round = 0;
  SNOWFLK_FIELDS(ReadRoundReply, term, round);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// Thesis §3.10: the receiver has the leader's whole log, and is to start an election at once.
struct TimeoutNow {
  static constexpr std::string_view kName = "timeout_now";
  static constexpr u8 kFrameKind = 15;
  static constexpr u16 kSince = kWholeRaftSince;
  Term term;
  SNOWFLK_FIELDS(TimeoutNow, term);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// The RequestVote of an election that TimeoutNow has started: "I have permission to disrupt the
/// leader - it told me to!" (thesis §4.2.3). It lifts the receiver's promise.
struct TransferVote {
  static constexpr std::string_view kName = "transfer_vote";
  static constexpr u8 kFrameKind = 33;
  static constexpr u16 kSince = kWholeRaftSince;
  Term term;
  LogIndex last_log_index;
  Term last_log_term;
  SNOWFLK_FIELDS(TransferVote, term, last_log_index, last_log_term);
  [[nodiscard]] constexpr RequestVote request() const {
    return {.term = term, .last_log_index = last_log_index, .last_log_term = last_log_term};
  }
  [[nodiscard]] constexpr bool is_possible() const { return request().is_possible(); }
};

/// No lease is longer, so no sum of times overflows.
inline constexpr Duration kLeaseMax = seconds(3600);

/// Thesis §6.4.1: a leader asks a voter neither to vote nor to stand for `duration`.
struct LeaseRequest {
  static constexpr std::string_view kName = "lease_request";
  static constexpr u8 kFrameKind = 34;
  static constexpr u16 kSince = kWholeRaftSince;
  Term term;
  Instant sent_at;    // by the leader's clock
  Duration duration;  // above 0, at most an hour
  SNOWFLK_FIELDS(LeaseRequest, term, sent_at, duration);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && duration.value > 0 && duration <= kLeaseMax;
  }
};

/// The voter's promise. By its own clock, it lasts for `duration` after the request came.
struct LeaseGrant {
  static constexpr std::string_view kName = "lease_grant";
  static constexpr u8 kFrameKind = 35;
  static constexpr u16 kSince = kWholeRaftSince;
  Term term;
  Instant sent_at;  // that of the request
  Duration duration;
  SNOWFLK_FIELDS(LeaseGrant, term, sent_at, duration);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && duration.value > 0 && duration <= kLeaseMax;
  }
};

using Message = std::variant<RequestVote, RequestVoteReply, PreVote, PreVoteReply, AppendEntries,
                             AppendEntriesReply, ReadIndex, ReadIndexReply, ReadRound,
                             ReadRoundReply, TimeoutNow, TransferVote, LeaseRequest, LeaseGrant>;

}  // namespace snowflk::raft

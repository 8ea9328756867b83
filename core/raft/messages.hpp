// Raft's messages (Figure 2 and the thesis) and log entry metadata.
//
// Messages carry no payloads. AppendEntries has an entry count, and the (term, kind, size) of its
// entries is passed alongside it. core/node attaches the payloads.
//
// Each struct is the only definition of its message: the name, the frame kind
// (core/wire/frame.hpp), the fields, and `is_possible()`, which rejects field values that no
// correct server sends. To add a message, write its struct and append it to `Message`.
#pragma once

#include <span>
#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::raft {

/// `none` denotes a missing entry and never appears in a log. Kinds above `version` activate a
/// protocol version (core/node/membership/versions.hpp). Each version has its own kind, so that
/// older servers reject the entry as invalid.
enum class EntryKind : u8 { none = 0, no_op = 1, command = 2, configuration = 3, version = 128 };

/// The kind of the entry that activates protocol version `version`. REQUIRES: 0 < version < 128.
constexpr EntryKind entry_kind_of(u16 version) {
  return static_cast<EntryKind>(static_cast<u8>(EntryKind::version) + version);
}
/// The protocol version that an entry of `kind` activates, or 0 for other kinds.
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

/// The metadata that Raft keeps for a log entry. `size` is the payload size in bytes.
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
  NodeId voted_for;  // in current_term; NodeId{} if none
  SNOWFLK_FIELDS(HardState, current_term, voted_for);
  friend bool operator==(const HardState&, const HardState&) = default;
};

/// Identifies a ReadIndex request. Ids are unique across nodes and restarts, so a delayed reply
/// never matches the wrong request.
struct ReadId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ReadId, ReadId) = default;
};

/// Whether (`index`, `term`) is a valid log position. Only index 0, the start of the log, has term
/// 0.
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

/// Asks whether the receiver would grant a vote in `term`, without changing any term (thesis §9.6).
struct PreVote {
  static constexpr std::string_view kName = "pre_vote";
  static constexpr u8 kFrameKind = 5;
  Term term;  // the sender's current term plus one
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
  Term term;  // the request's term if granted, otherwise the sender's current term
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
  LogIndex match_index;     // last matching index on success, otherwise the rejected prev_log_index
  LogIndex conflict_index;  // on rejection, the highest index at which the logs can match
  Term conflict_term;       // on rejection, the term at conflict_index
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

/// Confirms leadership for a batch of reads (thesis §6.4, step 3). Round numbers increase within a
/// term.
struct ReadRound {
  static constexpr std::string_view kName = "read_round";
  static constexpr u8 kFrameKind = 11;
  Term term;
  u64 round = 0;
  SNOWFLK_FIELDS(ReadRound, term, round);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// Acknowledges a `ReadRound`: when it replied, the follower knew no term newer than `term`.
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
  Term term;
  SNOWFLK_FIELDS(TimeoutNow, term);
  [[nodiscard]] constexpr bool is_possible() const { return term.value > 0; }
};

/// The RequestVote of an election that TimeoutNow has started: "I have permission to disrupt the
/// leader - it told me to!" (thesis §4.2.3). It releases the receiver from any lease it granted.
struct TransferVote {
  static constexpr std::string_view kName = "transfer_vote";
  static constexpr u8 kFrameKind = 33;
  Term term;
  LogIndex last_log_index;
  Term last_log_term;
  SNOWFLK_FIELDS(TransferVote, term, last_log_index, last_log_term);
  [[nodiscard]] constexpr RequestVote request() const {
    return {.term = term, .last_log_index = last_log_index, .last_log_term = last_log_term};
  }
  [[nodiscard]] constexpr bool is_possible() const { return request().is_possible(); }
};

/// Upper bound on a lease's duration, which keeps time arithmetic from overflowing.
inline constexpr Duration kLeaseMax = seconds(3600);

/// The leader asks a voter neither to vote nor to campaign for `duration` (thesis §6.4.1).
struct LeaseRequest {
  static constexpr std::string_view kName = "lease_request";
  static constexpr u8 kFrameKind = 34;
  Term term;
  Instant sent_at;    // by the leader's clock
  Duration duration;  // above 0, at most an hour
  SNOWFLK_FIELDS(LeaseRequest, term, sent_at, duration);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && duration.value > 0 && duration <= kLeaseMax;
  }
};

/// Grants a lease, which lasts for `duration` on the voter's clock from receipt of the request.
struct LeaseGrant {
  static constexpr std::string_view kName = "lease_grant";
  static constexpr u8 kFrameKind = 35;
  Term term;
  Instant sent_at;  // copied from the request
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

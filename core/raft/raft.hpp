// Raft, as a pure state machine: Figure 2 of the paper, with a file for each box.
//
//   raft.cpp           Rules for Servers: terms, roles, which box a message belongs to
//   election.cpp       §5.2, §5.4.1: timeouts, votes, pre-votes (thesis §9.6), check-quorum
//   append_entries.cpp AppendEntries RPC, receiver implementation
//   replication.cpp    §5.3, §5.4.2 Leaders: what to send to whom, and what is committed
//   read_index.cpp     thesis §6.4: reads without the log
//   contradiction.cpp  messages that no correct server sends, and that are refused
//   invariants.cpp     invariants of a state, and of two successive states
//   state.cpp          a state as a plain value
//
// It sees no payloads, disks or clocks. Time is an argument, the log holds terms, and a message
// that must wait until its state is durable is marked Gate::durable.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/prng.hpp"
#include "core/base/state.hpp"
#include "core/raft/log.hpp"
#include "core/raft/output.hpp"
#include "core/raft/progress.hpp"
#include "core/raft/quorum.hpp"
#include "core/raft/state.hpp"

namespace snowflk::raft {

struct Options {
  NodeId self;
  std::vector<NodeId> voters;  // ascending, `self` among them, 1 to kVotersMax
  Duration election_timeout_min = milliseconds(150);
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  u32 entries_per_message_max = kShippedBounds.entries_per_message_max;
  u64 bytes_per_message_max = 1ULL << 20;
  u32 inflight_messages_max = kShippedBounds.inflight_messages_max;  // <= Inflight::kMessagesMax
  u64 inflight_bytes_max = kShippedBounds.inflight_bytes_max;
  u64 peer_reads_max = kShippedBounds.peer_reads_max;
  bool check_quorum = true;       // a leader that no majority answers steps down (thesis §6.2)
  bool leader_stickiness = true;  // no vote or pre-vote while a leader is heard (thesis §4.2.3)
  bool check_expensive_invariants = false;
};

class Raft {
 public:
  /// A message whose term is further ahead is refused: a cluster cannot have had so many elections
  /// while this server was away (ten a second for 13 years).
  static constexpr u64 kTermLeapMax = 1ULL << 32;

  /// Starts as a follower (§5.2). `commit_index`: the last entry that is known to be committed; the
  /// log has it. `random`: for election timeouts; no two servers may have the same stream.
  Raft(const Options& options, const HardState& hard_state, Log log, LogIndex commit_index,
       const Prng& random, Instant now);

  /// `message` came from `from`, a voter or this node itself. `entries` are those of an
  /// AppendEntries, else empty; they are borrowed for the call. A message that contradicts this
  /// server's state is refused, and an event reports it.
  void on(Instant now, NodeId from, const Message& message, std::span<const EntryInfo> entries,
          Output& out);
  /// An early call does no harm.
  void on_deadline(Instant now, Output& out);
  /// The latest time for the next on_deadline(). Any call may change it.
  [[nodiscard]] Instant deadline() const;
  /// When a leader sends its next heartbeats.
  [[nodiscard]] Instant heartbeat_deadline() const { return heartbeat_deadline_; }

  /// Appends an entry to the leader's log and starts to replicate it. Nothing if not the leader.
  std::optional<LogIndex> propose(Instant now, EntryKind kind, u32 size, Output& out);
  /// Asks for the index that `read` must wait for to be linearizable. The answer is in this or a
  /// later Output. False: no leader is known. On a leader an answer always comes; it is unconfirmed
  /// if the server stops leading first. On a follower the request or the reply may be lost: then
  /// the caller asks again, with the same ReadId or a new one, and takes the first answer.
  [[nodiscard]] bool read_index(Instant now, ReadId read, Output& out);
  /// Starts an election now, without a pre-vote.
  void campaign(Instant now, Output& out);
  /// Starts a new election timeout. No effect on a leader.
  void postpone_election(Instant now) { reset_election_deadline(now); }
  /// Drops the log's entries up to `upto`, except for their terms (§7). REQUIRES: they are applied.
  void compact(LogIndex upto);
  /// `from` has a snapshot up to `index`: a leader goes on with the entries after it.
  void on_snapshot(NodeId from, LogIndex index, Output& out);
  /// A leader becomes a follower and keeps its term. No effect on others.
  void step_down(Instant now, StepDownReason reason, Output& out);

  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] const HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] NodeId leader() const { return leader_; }  // nobody: not known
  [[nodiscard]] LogIndex commit_index() const { return commit_index_; }
  [[nodiscard]] const Log& log() const { return log_; }
  [[nodiscard]] const Options& options() const { return options_; }
  /// Bytes of entries in the log that are not known to be committed.
  [[nodiscard]] u64 uncommitted_bytes() const { return uncommitted_bytes_; }
  /// The leader's view of a voter. REQUIRES: role() is leader, `voter` is a voter.
  [[nodiscard]] const Progress& progress(NodeId voter) const;

  void check_invariants();

  /// Copies this server's state to `state`. REQUIRES: no read is in progress.
  void save(State& state) const;
  /// Continues from `state`, which a Raft with the same options saved. At `now` a follower has not
  /// heard from a leader recently, a leader has just heard from all voters, and all deadlines are a
  /// full timeout ahead.
  void resume(const State& state, Instant now);

 private:
  struct PendingRead {
    ReadId read;
    NodeId origin;
    LogIndex index;
    u64 round = 0;  // zero: waits for a commit in the leader's own term
    SNOWFLK_STATE(read, origin, index, round);
  };

  // The state at the last check, for the invariants of two successive states.
  struct Seen {
    HardState hard_state;
    LogIndex commit_index;
    Term commit_term;  // of the entry there
    LogIndex last_index;
    Term last_term;
    NodeId leader;  // of this term, even if contact was lost since
    Role role = Role::follower;
    u64 log_changes = UINT64_MAX;  // Log::changes() after the last check of its terms
    SNOWFLK_STATE(hard_state, commit_index, commit_term, last_index, last_term, leader, role,
                  SNOWFLK_NOT_STATE(log_changes));
  };

  // raft.cpp
  void adopt_term(Instant now, NodeId from, Term term, Output& out);
  void become_follower(Instant now, NodeId leader, Output& out);
  void set_leader(NodeId leader, Output& out);
  void send(NodeId to, Gate gate, const Message& message, Output& out);
  [[nodiscard]] std::size_t position(NodeId voter) const;
  [[nodiscard]] bool is_voter(NodeId node) const;

  // contradiction.cpp
  [[nodiscard]] std::optional<Contradiction> contradiction(
      NodeId from, const Message& message, std::span<const EntryInfo> entries) const;
  [[nodiscard]] std::optional<Contradiction> contradiction_of(
      NodeId from, const AppendEntries& m, std::span<const EntryInfo> entries) const;
  [[nodiscard]] bool answers_our_request(const Message& message) const;
  [[nodiscard]] NodeId leader_of_term(Term term) const;

  // election.cpp
  void on(Instant now, NodeId from, const RequestVote& m, Output& out);
  void on(Instant now, NodeId from, const RequestVoteReply& m, Output& out);
  void on(Instant now, NodeId from, const PreVote& m, Output& out);
  void on(Instant now, NodeId from, const PreVoteReply& m, Output& out);
  void start_pre_vote(Instant now, Output& out);
  void start_election(Instant now, Output& out);
  void become_leader(Instant now, Output& out);
  void reset_election_deadline(Instant now);
  void check_quorum(Instant now, Output& out);
  [[nodiscard]] bool hears_leader(Instant now) const;

  // append_entries.cpp
  void on(Instant now, NodeId from, const AppendEntries& m, std::span<const EntryInfo> entries,
          Output& out);
  void store(LogIndex prev, std::span<const EntryInfo> entries, Output& out);
  void refuse(NodeId from, const AppendEntries& m, Output& out);

  // replication.cpp
  void on(Instant now, NodeId from, const AppendEntriesReply& m, Output& out);
  void on_refusal(Progress& progress, const AppendEntriesReply& m);
  void append_as_leader(EntryKind kind, u32 size, Output& out);
  void replicate(NodeId to, Output& out);
  void send_entries(NodeId to, Progress& progress, Output& out);
  void send_heartbeat(NodeId to, Output& out);
  void broadcast_heartbeat(Instant now, Output& out);
  void advance_commit_as_leader(Output& out);
  void commit_to(LogIndex index, Output& out);
  [[nodiscard]] LogIndex quorum_match() const;

  // read_index.cpp
  void on(Instant now, NodeId from, const ReadIndex& m, Output& out);
  void on(Instant now, NodeId from, const ReadIndexReply& m, Output& out);
  void on(Instant now, NodeId from, const ReadRound& m, Output& out);
  void on(Instant now, NodeId from, const ReadRoundReply& m, Output& out);
  void register_read(NodeId origin, ReadId read, Output& out);
  void start_waiting_reads(Output& out);
  void start_read_round(Output& out);
  void ask_for_echoes(Output& out);
  void answer_confirmed_reads(Output& out);
  void release_reads(u64 confirmed, Output& out);
  void abandon_reads(Output& out);
  [[nodiscard]] bool committed_in_current_term() const;
  [[nodiscard]] u64 confirmed_round() const;

  // invariants.cpp
  void check_options() const;
  void check_state() const;
  void check_leader() const;
  void check_progress(const Progress& progress) const;
  void check_reads() const;
  void check_log() const;
  void check_terms() const;
  void check_delta() const;
  void check_same_term() const;
  [[nodiscard]] Seen see() const;

  Options options_;

  // "Persistent state on all servers" and "Volatile state on all servers"
  HardState hard_state_;
  Log log_;
  LogIndex commit_index_;

  Role role_ = Role::follower;
  NodeId leader_;
  VoteSet votes_;  // pre-votes while a pre-candidate
  Prng random_;
  Instant election_deadline_;
  Instant leader_heard_at_;
  u64 uncommitted_bytes_ = 0;

  // "Volatile state on leaders"; one for each voter, in the order of the configuration.
  std::vector<Progress> progress_;
  Instant heartbeat_deadline_;
  Instant quorum_deadline_;
  std::vector<PendingRead> pending_reads_;
  u64 read_round_ = 0;
  bool read_round_wanted_ = false;

  Seen seen_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), hard_state_, log_, commit_index_, role_, leader_,
                votes_, random_, election_deadline_, leader_heard_at_, uncommitted_bytes_,
                progress_, heartbeat_deadline_, quorum_deadline_, pending_reads_, read_round_,
                read_round_wanted_, seen_);
};

}  // namespace snowflk::raft

// Raft as a deterministic sans-IO state machine. The files follow Figure 2 of the paper:
//
//   raft.cpp           Rules for Servers: terms, roles, message dispatch
//   election.cpp       §5.2, §5.4.1: timeouts, votes, pre-votes (thesis §9.6), check-quorum
//   append_entries.cpp AppendEntries RPC, receiver implementation
//   replication.cpp    §5.3, §5.4.2 Leaders: log replication and commitment
//   read_index.cpp     thesis §6.4: ReadIndex
//   membership.cpp     thesis §4: membership changes
//   transfer.cpp       thesis §3.10: leadership transfer
//   lease.cpp          thesis §6.4.1: lease-based reads
//   contradiction.cpp  rejects messages that no correct server sends
//   invariants.cpp     assertions on states and transitions
//   state.cpp          save and restore, for model checking
//
// Raft has no access to disks, clocks or command payloads, so the same code runs in the server, the
// simulator and the model checker. Time is an argument, and the log holds only entry metadata.
//
// After each call, the caller must persist the hard state and the log changes in `Output`. It must
// hold messages tagged `Gate::durable` until those writes are durable, and deliver those addressed
// to this server back to on(). A server's own vote and match index take that path too, so only
// durable state counts towards an election or a commit.
//
// Not thread-safe. "§" refers to the extended Raft paper, and "thesis" to Ongaro's dissertation.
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
  /// The 1 to kVotersMax initial voters, sorted. Does not include a node that joins later.
  std::vector<NodeId> voters;
  Duration election_timeout_min = milliseconds(150);
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  u32 entries_per_message_max = kProductionBounds.entries_per_message_max;
  u64 bytes_per_message_max = 1ULL << 20;
  u32 inflight_messages_max = kProductionBounds.inflight_messages_max;  // <= Inflight::kMessagesMax
  u64 inflight_bytes_max = kProductionBounds.inflight_bytes_max;
  u64 peer_reads_max = kProductionBounds.peer_reads_max;
  bool check_quorum = true;       // step down without contact to a quorum (thesis §6.2)
  bool leader_stickiness = true;  // deny votes while a leader is active (thesis §4.2.3)
  bool joint_changes = true;      // if false, single-voter changes take one entry (thesis §4.1)
  /// How much faster or slower than real time any clock may run, in parts per million. Only leases
  /// depend on it.
  u32 drift_ppm_max = 0;
  bool check_expensive_invariants = false;
};

/// The entries of an AppendEntries. They are borrowed for one call.
struct Entries {
  std::span<const EntryInfo> infos;
  /// The decoded configuration entries among `infos`, in order.
  std::span<const Configuration> configurations = {};
};

/// Why a membership change was rejected.
struct ChangeRefusal {
  enum class Reason : u8 {
    not_ready,    // not the leader, transferring leadership, or no commit in this term yet
    under_way,    // another change is in progress
    too_many,     // the joint configuration would have too many members
    behind,       // `node` would become a voter, and has not caught up
    no_majority,  // the responsive members would not form a quorum
  };
  Reason reason = Reason::not_ready;
  NodeId node{};
};

class Raft {
 public:
  /// Messages whose term is further ahead than this are dropped. It would take ten elections per
  /// second for 13 years to get there.
  static constexpr u64 kTermLeapMax = 1ULL << 32;

  /// Starts as a follower (§5.2). `commit_index` is the last index known to be committed, and must
  /// be in `log`. `random` draws election timeouts and must be seeded differently on each server.
  Raft(const Options& options, const HardState& hard_state, Log log, LogIndex commit_index,
       const Prng& random, Instant now);

  /// Processes a message. `from` may be this server or a non-member. `entries` is empty except for
  /// AppendEntries. A message that contradicts the local state is dropped and reported as an event.
  void on(Instant now, NodeId from, const Message& message, const Entries& entries, Output& out);
  /// Fires the timers that have expired. Early calls are harmless.
  void on_deadline(Instant now, Output& out);
  /// The latest time for the next on_deadline(). Any call may change it.
  [[nodiscard]] Instant deadline() const;
  /// When a leader sends its next heartbeats.
  [[nodiscard]] Instant heartbeat_deadline() const { return heartbeat_deadline_; }

  /// Appends an entry, starts replicating it and returns its index. Returns nullopt if this server
  /// is not the leader or is transferring leadership. REQUIRES: `kind` is not `configuration`.
  std::optional<LogIndex> propose(Instant now, EntryKind kind, u32 size, Output& out);
  /// Like propose(), but defers replication and the leader's self-acknowledgement to
  /// send_proposals(), so that many entries can share one message.
  std::optional<LogIndex> propose_unsent(Instant now, EntryKind kind, u32 size, Output& out);
  void send_proposals(Output& out);
  /// Requests the index that `read` must wait for to be linearizable. The result appears in this or
  /// a later `Output`. Returns false if no leader is known. A leader always produces a result,
  /// which is unconfirmed if it steps down first. On a follower the request or reply may be lost;
  /// the caller then retries, with the same `ReadId` or a new one, and uses the first result.
  [[nodiscard]] bool read_index(Instant now, ReadId read, Output& out);
  /// Starts an election immediately, without a pre-vote, if this server is eligible.
  void campaign(Instant now, Output& out);
  /// Resets the election timer. No effect on a leader.
  void postpone_election(Instant now) { reset_election_deadline(now); }
  /// Drops the log's entries up to `upto`, except for their terms (§7). REQUIRES: they are applied.
  void compact(LogIndex upto);
  /// Tells the leader that `from` may have installed a snapshot at `index`. The leader resumes
  /// probing from the next index.
  void on_snapshot(NodeId from, LogIndex index, Output& out);
  /// Makes a leader a follower in the same term. No effect in other roles.
  void step_down(Instant now, StepDownReason reason, Output& out);

  // ---- Membership ----------------------------------------------------------------------------

  /// The latest configuration in the log, "regardless of whether the entry is committed" (§6).
  [[nodiscard]] const Configuration& configuration() const {
    return log_.configurations().empty() ? initial_configuration_
                                         : log_.configurations().back().configuration;
  }
  /// The log index of configuration(), or 0 for the initial configuration.
  [[nodiscard]] LogIndex configuration_index() const {
    return log_.configurations().empty() ? LogIndex{} : log_.configurations().back().index;
  }
  /// Whether the latest configuration is joint, or not known to be committed.
  [[nodiscard]] bool is_changing() const {
    return configuration().is_joint() || configuration_index() > commit_index_;
  }
  /// Starts a membership change to `next`, or returns why it cannot. On success,
  /// `Output::configured` is the new entry's index. REQUIRES: `next` is not joint and demotes no
  /// voter to a learner.
  std::optional<ChangeRefusal> change(Instant now, const Configuration& next, Output& out);
  /// Returns why change() would reject `next` now, without checking the size limit.
  [[nodiscard]] std::optional<ChangeRefusal> refusal_of(Instant now,
                                                        const Configuration& next) const;
  /// Sends a ReadRound to all members, including learners, and returns its number. A member has
  /// replied once its `Progress::read_round` reaches that number. REQUIRES: this server is the
  /// leader.
  u64 call_roll(Output& out);
  /// Declares the entry at (`index`, `term`) committed. This server then votes for no candidate
  /// whose log ends before it, including itself. Used when a server joins with an empty log.
  void require_entry(LogIndex index, Term term);

  // ---- Transfers and leases ------------------------------------------------------------------

  /// Starts a leadership transfer to `target`, which is aborted after an election timeout.
  /// REQUIRES: this server is the leader; `target` is another node that remains a voter.
  void transfer(Instant now, NodeId target, Output& out);
  /// Aborts the leadership transfer. REQUIRES: a transfer is in progress.
  void give_up_transfer(Instant now, Output& out);
  /// The target of the current leadership transfer, or NodeId{} if there is none.
  [[nodiscard]] NodeId transferee() const { return transferee_; }
  /// Returns the responsive voter with the highest match index, other than this server, for which
  /// is_fit(id) holds. NodeId{} if there is none. REQUIRES: this server is the leader.
  template <class IsFit>
  [[nodiscard]] NodeId successor(Instant now, IsFit is_fit) const {
    NodeId best;
    for (const Member& member : configuration().members()) {
      if (member.id == options_.self || !member.is_voter) continue;
      if (!answers(now, member.id) || !is_fit(member.id)) continue;
      if (best.nobody() || progress(member.id).match_index > progress(best).match_index) {
        best = member.id;
      }
    }
    return best;
  }
  /// Whether the leader has recently heard from `node` and has a nonzero match index for it.
  [[nodiscard]] bool answers(Instant now, NodeId node) const;

  /// Makes this server request leases and use them for reads whenever it is the leader.
  void use_leases() { uses_leases_ = true; }
  /// Disables lease-based reads for the rest of the current term.
  void end_lease() { lease_disabled_in_term_ = hard_state_.current_term; }
  [[nodiscard]] bool has_ended_lease() const {
    return uses_leases_ && role_ == Role::leader && !wants_lease();
  }
  [[nodiscard]] bool has_lease(Instant now) const;
  /// Sets the longest lease that this server grants; 0 grants none. The caller must have persisted
  /// `longest`, and must call `keep_promise()` for that duration after every restart.
  void allow_promises(Duration longest) { grantable_lease_max_ = longest; }
  /// Prevents this server from voting or campaigning before `until`.
  void keep_promise(Instant until) {
    votes_withheld_until_ = std::max(votes_withheld_until_, until);
  }
  /// Whether a lease that this server granted still prevents it from voting or campaigning.
  [[nodiscard]] bool is_promised(Instant now) const { return now < votes_withheld_until_; }
  [[nodiscard]] Instant promised_until() const { return votes_withheld_until_; }

  // ---- State ---------------------------------------------------------------------------------

  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] const HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] NodeId leader() const { return leader_; }  // NodeId{} if unknown
  [[nodiscard]] LogIndex commit_index() const { return commit_index_; }
  [[nodiscard]] const Log& log() const { return log_; }
  [[nodiscard]] const Options& options() const { return options_; }
  /// The votes of a candidate, or the pre-votes of a pre-candidate.
  [[nodiscard]] const VoteSet& votes() const { return votes_; }
  /// Bytes of entries in the log that are not known to be committed.
  [[nodiscard]] u64 uncommitted_bytes() const { return uncommitted_bytes_; }
  /// The leader's view of a member. REQUIRES: role() is leader, configuration() has `member`.
  [[nodiscard]] const Progress& progress(NodeId member) const;

  void check_invariants();

  /// Copies this server's state to `state`. REQUIRES: no read is in progress.
  void save(State& state) const;
  /// Restores `state`, which must come from a Raft with the same options. Timers are reset: at
  /// `now`, a follower has not heard from a leader recently, a leader has just heard from all
  /// voters, and every deadline is a full timeout away.
  void resume(const State& state, Instant now);

 private:
  struct PendingRead {
    ReadId read;
    NodeId origin;
    LogIndex index;
    u64 round = 0;  // 0 until the leader has committed an entry in its term
    SNOWFLK_STATE(read, origin, index, round);
  };

  // The state at the previous invariant check, used to check transitions.
  struct CheckedState {
    HardState hard_state;
    LogIndex commit_index;
    Term commit_term;  // term of the entry at `commit_index`
    LogIndex last_index;
    Term last_term;
    NodeId leader;  // this term's leader, even if contact was lost since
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
  [[nodiscard]] std::size_t position(NodeId member) const;

  // contradiction.cpp
  [[nodiscard]] std::optional<Contradiction> contradiction(
      NodeId from, const Message& message, std::span<const EntryInfo> entries) const;
  [[nodiscard]] std::optional<Contradiction> find_append_contradiction(
      NodeId from, const AppendEntries& m, std::span<const EntryInfo> entries) const;
  [[nodiscard]] bool answers_our_request(const Message& message) const;
  [[nodiscard]] NodeId leader_of_term(Term term) const;

  // election.cpp
  void on(Instant now, NodeId from, const RequestVote& m, Output& out);
  void on(Instant now, NodeId from, const RequestVoteReply& m, Output& out);
  void on(Instant now, NodeId from, const PreVote& m, Output& out);
  void on(Instant now, NodeId from, const PreVoteReply& m, Output& out);
  void start_pre_vote(Instant now, Output& out);
  void start_election(Instant now, Output& out, bool is_transfer = false);
  [[nodiscard]] bool count_vote(NodeId voter);
  [[nodiscard]] bool may_campaign(Instant now) const;
  [[nodiscard]] bool is_log_eligible(Term last_term, LogIndex last_index) const;
  void become_leader(Instant now, Output& out);
  void reset_election_deadline(Instant now);
  void check_quorum(Instant now, Output& out);
  [[nodiscard]] bool has_active_leader(Instant now) const;

  // append_entries.cpp
  void on(Instant now, NodeId from, const AppendEntries& m, const Entries& entries, Output& out);
  void append_new_entries(LogIndex prev, std::span<const EntryInfo> entries, Output& out);
  void reject_append(NodeId from, const AppendEntries& m, Output& out);

  // replication.cpp
  void on(Instant now, NodeId from, const AppendEntriesReply& m, Output& out);
  void on_append_rejected(Progress& progress, const AppendEntriesReply& m);
  void append_as_leader(EntryKind kind, u32 size, Output& out);
  void append_unacknowledged(EntryKind kind, u32 size, Output& out);
  void acknowledge_own_log(Output& out);
  void replicate(NodeId to, Output& out);
  void replicate_to_all(Output& out);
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
  void register_read(Instant now, NodeId origin, ReadId read, Output& out);
  void answer_read(const PendingRead& pending, Output& out);
  void start_waiting_reads(Output& out);
  void start_read_round(Output& out);
  void broadcast_read_round(Output& out);
  void answer_confirmed_reads(Output& out);
  void release_reads(u64 confirmed, Output& out);
  void abandon_reads(Output& out);
  [[nodiscard]] bool committed_in_current_term() const;
  [[nodiscard]] u64 confirmed_round() const;

  // membership.cpp
  void append_configuration(Instant now, Configuration next, Output& out);
  void adopt_configurations(const Entries& entries, LogIndex before, Output& out);
  void report_configuration(Output& out) const;
  void finish_membership_change(Instant now, Output& out);
  [[nodiscard]] bool is_needed_as_candidate() const;
  [[nodiscard]] bool is_removed() const { return !is_changing() && !is_voter(); }
  [[nodiscard]] bool is_voter() const { return configuration().votes(options_.self); }

  // transfer.cpp
  void on(Instant now, NodeId from, const TimeoutNow& m, Output& out);
  void on(Instant now, NodeId from, const TransferVote& m, Output& out);
  void send_timeout_now(bool resend, Output& out);
  void end_transfer();

  // lease.cpp
  void on(Instant now, NodeId from, const LeaseRequest& m, Output& out);
  void on(Instant now, NodeId from, const LeaseGrant& m, Output& out);
  void request_leases(Instant now, Output& out);
  [[nodiscard]] bool wants_lease() const;

  // invariants.cpp
  void check_options() const;
  void check_state() const;
  void check_leader() const;
  void check_progress(const Progress& progress) const;
  void check_reads() const;
  void check_log() const;
  void check_terms() const;
  void check_transition() const;
  void check_same_term() const;
  [[nodiscard]] CheckedState capture_state() const;

  Options options_;
  Configuration initial_configuration_;

  // "Persistent state on all servers" and "Volatile state on all servers"
  HardState hard_state_;
  Log log_;
  LogIndex commit_index_;

  Role role_ = Role::follower;
  NodeId leader_;
  VoteSet votes_;  // pre-votes while a pre-candidate
  Prng random_;
  Instant election_deadline_;
  Instant last_leader_contact_at_;
  u64 uncommitted_bytes_ = 0;
  TermRun required_log_position_;  // a candidate's log must reach this; see require_entry()
  Instant votes_withheld_until_ = kDistantPast;  // expiry of the lease that this server granted
  Duration grantable_lease_max_;                 // the longest lease that this server may grant

  // "Volatile state on leaders"; one for each member, in the order of the configuration.
  std::vector<Progress> progress_;
  Instant heartbeat_deadline_;
  Instant quorum_deadline_;
  std::vector<PendingRead> pending_reads_;
  u64 read_round_ = 0;
  bool needs_next_read_round_ = false;
  NodeId transferee_;
  Instant transfer_deadline_ = kNever;
  bool timeout_now_sent_ = false;  // TimeoutNow was sent to `transferee_`
  bool uses_leases_ = false;
  Term lease_disabled_in_term_;

  CheckedState last_checked_state_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_, initial_configuration_), hard_state_, log_,
                commit_index_, role_, leader_, votes_, random_, election_deadline_,
                last_leader_contact_at_, uncommitted_bytes_, required_log_position_,
                votes_withheld_until_, grantable_lease_max_, progress_, heartbeat_deadline_,
                quorum_deadline_, pending_reads_, read_round_, needs_next_read_round_, transferee_,
                transfer_deadline_, timeout_now_sent_, uses_leases_, lease_disabled_in_term_,
                last_checked_state_);
};

}  // namespace snowflk::raft

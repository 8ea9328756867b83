// An executable specification of one Raft server: its variables and its guarded actions.
//
// Written from Figure 2 and the TLA+ specification in Ongaro's dissertation (appendix B),
// independently of core/raft, and using the TLA+ names. An action updates the variables if its
// guard holds, and otherwise returns the reason it is not enabled. The TLA+ has no asynchronous
// disk and no snapshots, so four actions differ:
// - Restart may recover any state between the last one revealed in a message and the latest one,
//   because unrevealed state need not be durable. A server that cannot recover its vote records a
//   vote for itself.
// - Install: a server may replace its log with a snapshot.
// - StepDown: a leader or candidate may become a follower at any time, which is always safe.
// - HandleAppendEntries may accept only a prefix of the entries if space is short.
//
// Reconfigure follows chapter 4 of the thesis and §6 of the paper: a leader appends a configuration
// entry, and each server uses the latest configuration in its log.
//
// A pre-vote changes no variable, so it is not an action. The `messages` variable is omitted: a
// server may resend any earlier message, which models loss, duplication and delay.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "sim/checkers/spec/term_runs.hpp"

namespace snowflk::sim::spec {

enum class Role : u8 { follower, candidate, leader };
constexpr std::string_view name_of(Role role) {
  switch (role) {
    case Role::follower: return "Follower";
    case Role::candidate: return "Candidate";
    case Role::leader: return "Leader";
  }
  return "?";
}

enum class Action : u8 {
  init,
  restart,
  update_term,
  timeout,
  handle_request_vote_request,
  handle_request_vote_response,
  become_leader,
  client_request,
  handle_append_entries_request,
  handle_append_entries_response,
  advance_commit_index,
  step_down,
  reconfigure,
};
constexpr std::string_view name_of(Action action) {
  switch (action) {
    case Action::init: return "Init";
    case Action::restart: return "Restart";
    case Action::update_term: return "UpdateTerm";
    case Action::timeout: return "Timeout";
    case Action::handle_request_vote_request: return "HandleRequestVoteRequest";
    case Action::handle_request_vote_response: return "HandleRequestVoteResponse";
    case Action::become_leader: return "BecomeLeader";
    case Action::client_request: return "ClientRequest";
    case Action::handle_append_entries_request: return "HandleAppendEntriesRequest";
    case Action::handle_append_entries_response: return "HandleAppendEntriesResponse";
    case Action::advance_commit_index: return "AdvanceCommitIndex";
    case Action::step_down: return "StepDown";
    case Action::reconfigure: return "Reconfigure";
  }
  return "?";
}

/// Why an action or message is not allowed, phrased to follow "node 2". nullopt if it is allowed.
using GuardFailure = std::optional<std::string>;

inline constexpr std::size_t kServersMax = 9;

/// "Index and term of the last entry", compared as §5.4.1 does.
struct LogEnd {
  Term term;
  LogIndex index;
  friend auto operator<=>(const LogEnd&, const LogEnd&) = default;
};

/// A cluster configuration. Each field is a bitmask in which bit id - 1 represents a server.
struct Config {
  u32 voters = 0;
  u32 outgoing = 0;  // the old voters; nonzero only in a joint configuration
  u32 learners = 0;

  /// Whether `servers` are a majority of the voters, and of the outgoing ones.
  [[nodiscard]] bool is_quorum(u32 servers) const;
  friend bool operator==(const Config&, const Config&) = default;
};
/// Every configuration that any leader has appended, keyed by its entry's term and index.
using Configs = std::map<LogEnd, Config>;

/// An AppendEntries message. `entries` holds the terms of the entries that the server accepted.
struct AppendRequest {
  NodeId from;
  LogIndex prev_index;
  Term prev_term;
  LogIndex leader_commit;
  std::span<const Term> entries;
};

/// The state that a server recovers from its disk.
struct PersistedState {
  Term current_term;
  NodeId voted_for;
  std::span<const Term> log;
  LogIndex commit_index;
};

class Server {
 public:
  /// Starts in the Init state, with the first `initial_voter_count` servers as voters (0 means
  /// all). REQUIRES: 1 <= self <= servers <= kServersMax.
  Server(NodeId self, u32 servers, u32 initial_voter_count = 0);

  // ---- Variables -----------------------------------------------------------------------------

  [[nodiscard]] NodeId self() const { return self_; }
  [[nodiscard]] Term current_term() const { return current_term_; }
  [[nodiscard]] NodeId voted_for() const { return voted_for_; }
  [[nodiscard]] Role role() const { return role_; }
  [[nodiscard]] LogIndex commit_index() const { return commit_index_; }
  [[nodiscard]] LogIndex last_index() const { return LogIndex{log_.size()}; }
  /// Zero for index 0. REQUIRES: index <= last_index().
  [[nodiscard]] Term term_at(LogIndex index) const;
  [[nodiscard]] Term last_term() const { return term_at(last_index()); }
  [[nodiscard]] LogEnd log_end() const { return {.term = last_term(), .index = last_index()}; }
  /// The log as runs of equal terms.
  [[nodiscard]] std::span<const TermRuns::Run> runs() const { return term_runs_.runs(); }
  [[nodiscard]] u32 votes_granted() const { return votes_granted_; }  // bitmask, as in Config
  [[nodiscard]] LogIndex match_index(NodeId peer) const { return match_index_[peer.value - 1]; }
  [[nodiscard]] bool has_entry(LogIndex index, Term term) const {
    return index <= last_index() && term_at(index) == term;
  }

  [[nodiscard]] const Config& config() const { return config_; }
  /// Finds the latest of `configs` in the log. To be called after each change of the log.
  void use_latest_config(const Configs& configs);
  /// The highest index that this leader knows to be replicated on a quorum.
  [[nodiscard]] LogIndex quorum_index() const;

  // ---- Actions -------------------------------------------------------------------------------

  /// The Init action, starting from `persisted` instead of an empty state.
  void init(const PersistedState& persisted);
  GuardFailure restart(const PersistedState& persisted);
  /// The server starts from a leader's snapshot instead of its log: "discard the entire log"
  /// (Figure 13). Other checks compare committed entries with those of other servers.
  GuardFailure install(const PersistedState& persisted);
  GuardFailure update_term(Term term);
  GuardFailure timeout();
  /// The server grants its vote.
  GuardFailure grant_vote(NodeId candidate, const LogEnd& end);
  /// Counts the vote of `voter` for the current term.
  GuardFailure count_vote(NodeId voter);
  GuardFailure become_leader();
  GuardFailure client_request(Term term);
  /// The leader appends the configuration `next`. If `single_server_change` is set, it may add or
  /// remove one voter without joint consensus.
  GuardFailure reconfigure(Term term, const Config& next, bool single_server_change);
  /// Handles an AppendEntries of the current term. `commit` is the server's commitIndex afterwards.
  GuardFailure append(const AppendRequest& append, LogIndex commit);
  /// Handles a successful reply of the current term.
  GuardFailure advance_match(NodeId follower, LogIndex match);
  GuardFailure advance_commit_index(LogIndex index);
  void step_down();

  // ---- Sent messages ----------------------------------------------------------------------------
  // A message may be sent late, but must match the server's state when it was created.

  GuardFailure check_sent_vote_request(Term term, const LogEnd& end);
  GuardFailure check_sent_vote(Term term, NodeId candidate);
  GuardFailure check_sent_entries(Term term, const AppendRequest& append);
  GuardFailure check_sent_match_index(Term term, LogIndex match);
  /// Sending any message in `term` implies that the server has persisted that term.
  GuardFailure check_sent_term(Term term);

 private:
  /// Truncated entries. They come back after a crash if the truncation was not durable.
  struct Truncation {
    Term truncated_in_term;
    LogIndex from;
    std::vector<Term> removed_terms;
  };

  /// A term in which this server was leader. Messages from that term may be sent late, but must
  /// match the state it had as leader.
  struct Leadership {
    bool has_ended = false;
    TermRuns log;           // the log when leadership ended
    LogIndex commit_index;  // the commit index when leadership ended
  };

  [[nodiscard]] u32 servers_with_entry(LogIndex index) const;
  [[nodiscard]] GuardFailure check_config_transition(const Config& next,
                                                     bool single_server_change) const;
  [[nodiscard]] GuardFailure check_recovered_hard_state(const PersistedState& persisted) const;
  [[nodiscard]] GuardFailure check_recovered_log(const PersistedState& persisted) const;
  void start_as_follower(const PersistedState& persisted);
  void end_leadership();
  void push_entry(Term term);
  void merge_entries(LogIndex prev, std::span<const Term> entries);
  void truncate(LogIndex from);
  void mark_log_durable(LogIndex match);

  NodeId self_;
  std::size_t server_count_;
  Config initial_config_;
  Config config_;
  LogIndex config_index_;

  Term current_term_;
  NodeId voted_for_;
  Role role_ = Role::follower;
  std::vector<Term> log_;  // index 1 first
  TermRuns term_runs_;     // the runs of log_
  LogIndex commit_index_;
  LogIndex highest_known_commit_index_;  // the highest commitIndex before the last start
  u32 votes_granted_ = 0;
  std::array<LogIndex, kServersMax> match_index_{};

  // Per-term history for validating sent messages. Elections are rare, so maps are fast enough.
  std::map<Term, LogEnd> log_end_by_candidacy_;
  std::map<Term, NodeId> votes_;
  std::map<Term, LogIndex> match_index_by_term_;  // highest index known to match that term's leader
  std::map<Term, Leadership> leaderships_;

  // State that the server has revealed in messages, which must therefore survive a crash.
  Term highest_sent_term_;
  Term last_sent_vote_term_;     // the latest term in which it has reported its vote
  LogIndex acknowledged_index_;  // highest acknowledged index in the current log
  std::vector<Truncation> truncations_;
};

}  // namespace snowflk::sim::spec

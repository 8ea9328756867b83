// One server of an executable specification of Raft: its variables, and every action with its
// guard.
//
// Written from Figure 2 and from the TLA+ specification in Ongaro's dissertation (appendix B), not
// from the core; the names are those of the TLA+. An action whose guard holds changes the
// variables. Otherwise it changes nothing and says why the server may not take it. The TLA+ is more
// abstract than a server with a disk can be, and has no snapshots, so four actions differ:
// - Restart may bring back any state between the one that the server has last reported and its
//   latest one, because unreported state need not be durable. A vote that the server cannot prove
//   counts as its own.
// - Install: a server may replace its log by that of a snapshot.
// - StepDown: a leader or a candidate may stop at any time. That does not weaken safety.
// - HandleAppendEntries takes as many entries as there is room for, beginning with the first.
//
// Reconfigure is from chapter 4 of the thesis, and from §6 of the paper: a leader appends an entry
// with a configuration, and each server uses the latest one in its log.
//
// A pre-vote changes no variable, so it is not an action. `messages` is not kept: a server may
// repeat any message that it has sent. That covers a network that loses, duplicates and delays
// messages.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "sim/check/spec/term_runs.hpp"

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

/// Why an action or a message is not allowed, worded to follow "node 2". Nothing: it is allowed.
using Objection = std::optional<std::string>;

inline constexpr std::size_t kServersMax = 9;

/// "Index and term of the last entry", compared as §5.4.1 does.
struct LogEnd {
  Term term;
  LogIndex index;
  friend auto operator<=>(const LogEnd&, const LogEnd&) = default;
};

/// Sets of servers, as bits: id - 1.
struct Config {
  u32 voters = 0;
  u32 outgoing = 0;  // not 0: the configuration is joint
  u32 learners = 0;

  /// Whether `servers` are a majority of the voters, and of the outgoing ones.
  [[nodiscard]] bool is_quorum(u32 servers) const;
  friend bool operator==(const Config&, const Config&) = default;
};
/// All that leaders have appended. An entry is named by its term and its index.
using Configs = std::map<LogEnd, Config>;

/// An AppendEntries message, with the terms of those entries that the server took.
struct Append {
  NodeId from;
  LogIndex prev_index;
  Term prev_term;
  LogIndex leader_commit;
  std::span<const Term> entries;
};

/// The state that a server recovers from its disk.
struct Stable {
  Term current_term;
  NodeId voted_for;
  std::span<const Term> log;
  LogIndex commit_index;
};

class Server {
 public:
  /// Begins in the state of Init. REQUIRES: 1 <= self <= servers <= kServersMax. The first
  /// `founders` servers are the voters; 0: all.
  Server(NodeId self, u32 servers, u32 founders = 0);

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
  [[nodiscard]] std::span<const TermRuns::Run> runs() const { return runs_.runs(); }
  [[nodiscard]] u32 votes_granted() const { return votes_granted_; }  // bit id - 1
  [[nodiscard]] LogIndex match_index(NodeId of) const { return match_index_[of.value - 1]; }
  [[nodiscard]] bool has_entry(LogIndex index, Term term) const {
    return index <= last_index() && term_at(index) == term;
  }

  [[nodiscard]] const Config& config() const { return config_; }
  /// Finds the latest of `configs` in the log. To be called after each change of the log.
  void use_latest(const Configs& configs);
  /// The highest index that a leader knows on a quorum.
  [[nodiscard]] LogIndex quorum_index() const;

  // ---- Actions -------------------------------------------------------------------------------

  /// Init, but with the given state.
  void init(const Stable& stable);
  Objection restart(const Stable& stable);
  /// The server starts from a leader's snapshot instead of its log: "discard the entire log"
  /// (Figure 13). Other checks compare committed entries with those of other servers.
  Objection install(const Stable& stable);
  Objection update_term(Term term);
  Objection timeout();
  /// The server grants its vote.
  Objection grant_vote(NodeId candidate, const LogEnd& end);
  /// Counts the vote of `voter` for the current term.
  Objection count_vote(NodeId voter);
  Objection become_leader();
  Objection client_request(Term term);
  /// The leader appends an entry with `next`. `singly`: one voter may change without a joint step.
  Objection reconfigure(Term term, const Config& next, bool singly);
  /// Handles an AppendEntries of the current term. `commit` is the server's commitIndex afterwards.
  Objection append(const Append& append, LogIndex commit);
  /// Handles a successful reply of the current term.
  Objection advance_match(NodeId follower, LogIndex match);
  Objection advance_commit_index(LogIndex index);
  void step_down();

  // ---- Sent messages ----------------------------------------------------------------------------
  // A message may leave late, but it must have been true when it was made.

  Objection sends_candidacy(Term term, const LogEnd& end);
  Objection sends_vote(Term term, NodeId candidate);
  Objection sends_entries(Term term, const Append& append);
  Objection sends_match(Term term, LogIndex match);
  /// Any message of `term` says that the server durably knows this term.
  Objection sends_term(Term term);

 private:
  /// Truncated entries. They come back after a crash if the truncation was not durable.
  struct Truncation {
    Term during;
    LogIndex from;
    std::vector<Term> taken;
  };

  /// A leadership. Its messages may leave late, but may only say what was known while it lasted.
  struct Leadership {
    bool is_over = false;
    TermRuns log;           // when it ended
    LogIndex commit_index;  // likewise
  };

  [[nodiscard]] u32 holders_of(LogIndex index) const;
  [[nodiscard]] Objection wrong_successor(const Config& next, bool singly) const;
  [[nodiscard]] Objection restart_hard_state(const Stable& stable) const;
  [[nodiscard]] Objection restart_log(const Stable& stable) const;
  void start_as_follower(const Stable& stable);
  void end_leadership();
  void push_entry(Term term);
  void store(LogIndex prev, std::span<const Term> entries);
  void truncate(LogIndex from);
  void note_durable(LogIndex match);

  NodeId self_;
  std::size_t servers_;
  Config first_config_;
  Config config_;
  LogIndex config_index_;

  Term current_term_;
  NodeId voted_for_;
  Role role_ = Role::follower;
  std::vector<Term> log_;  // index 1 first
  TermRuns runs_;          // the runs of log_
  LogIndex commit_index_;
  LogIndex newest_commit_index_;  // the highest commitIndex before the last start
  u32 votes_granted_ = 0;
  std::array<LogIndex, kServersMax> match_index_{};

  // What it may say, by term. There are few elections, so maps are fast enough.
  std::map<Term, LogEnd> candidacies_;
  std::map<Term, NodeId> votes_;
  std::map<Term, LogIndex> matches_;  // up to here its log equals the leader's
  std::map<Term, Leadership> leaderships_;

  // What it has reported in messages, so that it must survive a crash.
  Term reported_term_;
  Term reported_vote_;       // the latest term in which it has reported its vote
  LogIndex reported_match_;  // for the current log
  std::vector<Truncation> truncations_;
};

}  // namespace snowflk::sim::spec

#include "sim/checkers/spec/server.hpp"

#include <algorithm>
#include <bit>

#include "core/base/assert.hpp"

namespace snowflk::sim::spec {
namespace {

[[gnu::cold]] std::string decimal_text(auto quantity) { return std::to_string(quantity.value); }

[[gnu::cold]] std::string log_end_text(const LogEnd& end) {
  if (end.index == LogIndex{}) return "was empty";
  return "ended with entry " + decimal_text(end.index) + " of term " + decimal_text(end.term);
}

u32 server_bit(NodeId node) { return 1U << (node.value - 1); }

/// Formats a quorum count: "2 of 5", or "2 of 3 new and 1 of 3 old" in a joint configuration.
[[gnu::cold]] std::string quorum_count_text(u32 servers, const Config& config) {
  const auto count_text = [&](u32 voter_mask) {
    return std::to_string(std::popcount(servers & voter_mask)) + " of " +
           std::to_string(std::popcount(voter_mask));
  };
  return config.outgoing == 0
             ? count_text(config.voters)
             : count_text(config.voters) + " new and " + count_text(config.outgoing) + " old";
}

/// Whether `log` is a prefix of `full_log`.
bool is_prefix(std::span<const Term> log, std::span<const Term> full_log) {
  return log.size() <= full_log.size() && std::ranges::equal(log, full_log.first(log.size()));
}

}  // namespace

bool Config::is_quorum(u32 servers) const {
  const auto is_majority_of = [&](u32 voter_mask) {
    return std::popcount(voter_mask & servers) * 2 > std::popcount(voter_mask);
  };
  return is_majority_of(voters) && (outgoing == 0 || is_majority_of(outgoing));
}

Server::Server(NodeId self, u32 servers, u32 initial_voter_count)
    : self_(self),
      server_count_(servers),
      initial_config_{.voters =
                          (1U << (initial_voter_count == 0 ? servers : initial_voter_count)) - 1},
      config_(initial_config_) {
  SNOWFLK_ASSERT(self.value >= 1);
  SNOWFLK_ASSERT(self.value <= servers);
  SNOWFLK_ASSERT(servers <= kServersMax);
}

Term Server::term_at(LogIndex index) const {
  SNOWFLK_ASSERT(index <= last_index());
  return index == LogIndex{} ? Term{} : log_[index.value - 1];
}

// ---- Configurations ---------------------------------------------------------------------------

// "a server always uses the latest configuration in its log, regardless of whether the entry is
// committed"
void Server::use_latest_config(const Configs& configs) {
  const auto latest = std::find_if(configs.rbegin(), configs.rend(), [&](const auto& entry) {
    return has_entry(entry.first.index, entry.first.term);
  });
  config_ = latest == configs.rend() ? initial_config_ : latest->second;
  config_index_ = latest == configs.rend() ? LogIndex{} : latest->first.index;
}

GuardFailure Server::reconfigure(Term term, const Config& next, bool single_server_change) {
  if (auto why = client_request(term)) return why;
  if (config_index_ > commit_index_) {
    return "appended a configuration before the previous one, at index " +
           decimal_text(config_index_) + ", was committed";
  }
  if (term_at(commit_index_) != current_term_) {
    return "appended a configuration before it had committed an entry of term " +
           decimal_text(term);
  }
  if (auto why = check_config_transition(next, single_server_change)) return why;
  config_ = next;
  config_index_ = last_index();
  return std::nullopt;
}

/// Each quorum of `next` must overlap each quorum of the present configuration.
GuardFailure Server::check_config_transition(const Config& next, bool single_server_change) const {
  if (config_.outgoing != 0) {
    if (next.voters == config_.voters && next.outgoing == 0) return std::nullopt;
    return "left a joint configuration for a configuration other than its new one";
  }
  if ((next.voters & ~(config_.voters | config_.learners)) != 0) {
    return "promoted a server that was not a learner";
  }
  const bool may_skip_joint =
      std::popcount(next.voters ^ config_.voters) <= (single_server_change ? 1 : 0);
  if (next.outgoing == config_.voters || (next.outgoing == 0 && may_skip_joint)) {
    return std::nullopt;
  }
  return "changed the voters without a joint configuration";
}

// ---- Start and restart ------------------------------------------------------------------------

void Server::init(const PersistedState& persisted) {
  current_term_ = persisted.current_term;
  voted_for_ = persisted.voted_for;
  log_.clear();
  term_runs_.clear();
  for (const Term term : persisted.log) push_entry(term);
  commit_index_ = persisted.commit_index;
  if (!voted_for_.nobody()) votes_.try_emplace(current_term_, voted_for_);
}

// "Server i restarts from stable storage. It loses everything but its currentTerm, votedFor, and
// log."
GuardFailure Server::restart(const PersistedState& persisted) {
  if (auto why = check_recovered_hard_state(persisted)) return why;
  if (auto why = check_recovered_log(persisted)) return why;
  // A faulty disk may hide the newest commitIndex at one restart and return it at a later one.
  highest_known_commit_index_ = std::max(highest_known_commit_index_, commit_index_);
  if (persisted.commit_index > highest_known_commit_index_) {
    return "restarted with commitIndex " + decimal_text(persisted.commit_index) +
           ", but had only known commitIndex " + decimal_text(highest_known_commit_index_);
  }
  start_as_follower(persisted);
  return std::nullopt;
}

GuardFailure Server::install(const PersistedState& persisted) {
  // A server with a corrupt log may first learn of a newer term from the snapshot.
  if (!persisted.log.empty() && persisted.log.back() > current_term_) {
    static_cast<void>(update_term(persisted.log.back()));
  }
  if (auto why = check_recovered_hard_state(persisted)) return why;
  highest_known_commit_index_ =
      std::max({highest_known_commit_index_, commit_index_, persisted.commit_index});
  start_as_follower(persisted);
  return std::nullopt;
}

void Server::start_as_follower(const PersistedState& persisted) {
  end_leadership();
  init(persisted);
  role_ = Role::follower;
  votes_granted_ = 0;
  acknowledged_index_ = std::min(acknowledged_index_, last_index());
  match_index_by_term_.clear();
  truncations_.clear();
}

GuardFailure Server::check_recovered_hard_state(const PersistedState& persisted) const {
  if (persisted.current_term > current_term_) {
    return "restarted in term " + decimal_text(persisted.current_term) +
           ", but the highest term it had seen is " + decimal_text(current_term_);
  }
  if (persisted.current_term < highest_sent_term_) {
    return "restarted in term " + decimal_text(persisted.current_term) +
           ", but had already sent messages of term " + decimal_text(highest_sent_term_);
  }
  const auto vote = votes_.find(persisted.current_term);
  const NodeId recorded_vote = vote == votes_.end() ? NodeId{} : vote->second;
  const bool vote_was_sent =
      last_sent_vote_term_ == persisted.current_term && !recorded_vote.nobody();
  if (vote_was_sent && persisted.voted_for.nobody()) {
    return "restarted without its vote for node " + decimal_text(recorded_vote) + " in term " +
           decimal_text(persisted.current_term) + ", which it had already sent";
  }
  // A server that cannot recover its vote records a vote for itself. That is safe because it only
  // campaigns in later terms.
  if (persisted.voted_for.nobody() || persisted.voted_for == self_ ||
      persisted.voted_for == recorded_vote) {
    return std::nullopt;
  }
  return "restarted with a vote for node " + decimal_text(persisted.voted_for) + " in term " +
         decimal_text(persisted.current_term) + " that it had never given";
}

GuardFailure Server::check_recovered_log(const PersistedState& persisted) const {
  if (persisted.log.size() < acknowledged_index_.value) {
    return "restarted without entry " + decimal_text(acknowledged_index_) +
           ", which it had acknowledged";
  }
  if (is_prefix(persisted.log, log_)) return std::nullopt;
  std::vector<Term> earlier_log = log_;
  for (auto reverted_truncation = truncations_.rbegin(); reverted_truncation != truncations_.rend();
       ++reverted_truncation) {
    earlier_log.resize(reverted_truncation->from.value - 1);
    earlier_log.insert(earlier_log.end(), reverted_truncation->removed_terms.begin(),
                       reverted_truncation->removed_terms.end());
    if (is_prefix(persisted.log, earlier_log)) return std::nullopt;
  }
  return "restarted with a log of " + std::to_string(persisted.log.size()) +
         " entries that is not a prefix of any log it had before the crash";
}

// "Any RPC with a newer term causes the recipient to advance its term first."
GuardFailure Server::update_term(Term term) {
  if (term <= current_term_) {
    return "moved to the older term " + decimal_text(term) + " while in term " +
           decimal_text(current_term_);
  }
  end_leadership();
  current_term_ = term;
  voted_for_ = NodeId{};
  role_ = Role::follower;
  return std::nullopt;
}

// ---- Elections --------------------------------------------------------------------------------

// "Server i times out and starts a new election." state[i] \in {Follower, Candidate}
GuardFailure Server::timeout() {
  if (role_ == Role::leader) {
    return "started an election while it led term " + decimal_text(current_term_);
  }
  current_term_ = current_term_.next();
  voted_for_ = self_;
  role_ = Role::candidate;
  votes_granted_ = server_bit(self_);
  log_end_by_candidacy_.insert_or_assign(current_term_, log_end());
  votes_.insert_or_assign(current_term_, self_);
  return std::nullopt;
}

// logOk /\ votedFor[i] \in {Nil, j}
GuardFailure Server::grant_vote(NodeId candidate, const LogEnd& end) {
  if (!voted_for_.nobody() && voted_for_ != candidate) {
    return "voted for node " + decimal_text(candidate) + " in term " + decimal_text(current_term_) +
           ", but had already voted for node " + decimal_text(voted_for_);
  }
  if (end < log_end()) {
    return "voted for node " + decimal_text(candidate) + " in term " + decimal_text(current_term_) +
           ", whose log " + log_end_text(end) + ", while its own " + log_end_text(log_end());
  }
  voted_for_ = candidate;
  votes_.insert_or_assign(current_term_, candidate);
  return std::nullopt;
}

GuardFailure Server::count_vote(NodeId voter) {
  if (role_ == Role::candidate) votes_granted_ |= server_bit(voter);
  return std::nullopt;
}

// state[i] = Candidate /\ votesGranted[i] \in Quorum
GuardFailure Server::become_leader() {
  if (role_ != Role::candidate) {
    return "became leader of term " + decimal_text(current_term_) + " without being a candidate";
  }
  if (!config_.is_quorum(votes_granted_)) {
    return "became leader of term " + decimal_text(current_term_) + " with " +
           quorum_count_text(votes_granted_, config_) + " votes";
  }
  role_ = Role::leader;
  match_index_.fill(LogIndex{});
  leaderships_[current_term_] = Leadership{};
  return std::nullopt;
}

void Server::step_down() {
  end_leadership();
  role_ = Role::follower;
}

void Server::end_leadership() {
  if (role_ != Role::leader) return;
  leaderships_[current_term_] =
      Leadership{.has_ended = true, .log = term_runs_, .commit_index = commit_index_};
}

// ---- Logs -------------------------------------------------------------------------------------

// state[i] = Leader; the entry has currentTerm[i]
GuardFailure Server::client_request(Term term) {
  const LogIndex index = last_index().next();
  if (role_ != Role::leader) {
    return "has a new entry " + decimal_text(index) + " of term " + decimal_text(term) +
           " that no leader had sent";
  }
  if (term != current_term_) {
    return "appended an entry of term " + decimal_text(term) + " as leader of term " +
           decimal_text(current_term_);
  }
  push_entry(term);
  return std::nullopt;
}

void Server::push_entry(Term term) {
  log_.push_back(term);
  term_runs_.append(term);
}

// HandleAppendEntriesRequest, with logOk: 3. "If an existing entry conflicts with a new one,
// delete the existing entry and all that follow it", 4. "Append any new entries not already in the
// log", 5. "set commitIndex = min(leaderCommit, index of last new entry)".
GuardFailure Server::append(const AppendRequest& append, LogIndex commit) {
  if (role_ == Role::leader) {
    return "accepted entries from node " + decimal_text(append.from) + " as leader of term " +
           decimal_text(current_term_);
  }
  role_ = Role::follower;
  if (!has_entry(append.prev_index, append.prev_term)) return std::nullopt;
  const LogIndex match = append.prev_index + append.entries.size();
  const LogIndex commit_limit = std::min(append.leader_commit, match);
  if (commit > commit_index_ && commit > commit_limit) {
    return "set commitIndex to " + decimal_text(commit) + " by a message from node " +
           decimal_text(append.from) + " with leaderCommit " + decimal_text(append.leader_commit) +
           ", which verified its log only up to entry " + decimal_text(match);
  }
  merge_entries(append.prev_index, append.entries);
  commit_index_ = std::max(commit_index_, commit);
  LogIndex& known_index = match_index_by_term_[current_term_];
  known_index = std::max(known_index, match);
  return std::nullopt;
}

void Server::merge_entries(LogIndex prev, std::span<const Term> entries) {
  std::size_t existing_count = 0;
  while (existing_count < entries.size() &&
         has_entry(prev + existing_count + 1, entries[existing_count])) {
    existing_count += 1;
  }
  if (existing_count == entries.size()) return;
  if (prev + existing_count < last_index()) truncate(prev + existing_count + 1);
  for (const Term term : entries.subspan(existing_count)) push_entry(term);
}

void Server::truncate(LogIndex from) {
  const auto first = log_.begin() + static_cast<std::ptrdiff_t>(from.value - 1);
  truncations_.push_back(Truncation{
      .truncated_in_term = current_term_, .from = from, .removed_terms = {first, log_.end()}});
  log_.erase(first, log_.end());
  term_runs_.truncate(from);
  acknowledged_index_ = std::min(acknowledged_index_, from.previous());
}

GuardFailure Server::advance_match(NodeId follower, LogIndex match) {
  if (role_ != Role::leader) return std::nullopt;
  LogIndex& known_index = match_index_[follower.value - 1];
  known_index = std::max(known_index, match);
  return std::nullopt;
}

u32 Server::servers_with_entry(LogIndex index) const {
  u32 server_mask = server_bit(self_);
  for (std::size_t i = 0; i < server_count_; ++i) {
    if (match_index_[i] >= index) server_mask |= 1U << i;
  }
  return server_mask;
}

LogIndex Server::quorum_index() const {
  LogIndex index = last_index();
  while (index > commit_index_ && !config_.is_quorum(servers_with_entry(index))) {
    index = index.previous();
  }
  return index;
}

// "The maximum indexes for which a quorum agrees", and log[i][index].term = currentTerm[i]
GuardFailure Server::advance_commit_index(LogIndex index) {
  if (role_ != Role::leader) {
    return "set commitIndex to " + decimal_text(index) + " without a message from a leader";
  }
  if (index > last_index()) {
    return "set commitIndex to " + decimal_text(index) + ", but its log ends at " +
           decimal_text(last_index());
  }
  if (!config_.is_quorum(servers_with_entry(index))) {
    return "set commitIndex to " + decimal_text(index) +
           ", but knew that entry to be stored on only " +
           quorum_count_text(servers_with_entry(index), config_) + " servers";
  }
  if (term_at(index) != current_term_) {
    return "set commitIndex to " + decimal_text(index) +
           " by counting replicas as leader of term " + decimal_text(current_term_) +
           ", but that entry is of term " + decimal_text(term_at(index));
  }
  commit_index_ = index;
  return std::nullopt;
}

// ---- Sent messages ----------------------------------------------------------------------------

GuardFailure Server::check_sent_term(Term term) {
  if (term > current_term_) {
    return "sent a message of term " + decimal_text(term) + " while in term " +
           decimal_text(current_term_);
  }
  highest_sent_term_ = std::max(highest_sent_term_, term);
  std::erase_if(truncations_,
                [&](const Truncation& truncation) { return truncation.truncated_in_term < term; });
  return std::nullopt;
}

GuardFailure Server::check_sent_vote_request(Term term, const LogEnd& end) {
  const auto candidacy = log_end_by_candidacy_.find(term);
  if (candidacy == log_end_by_candidacy_.end()) {
    return "asked for votes in term " + decimal_text(term) + " without being a candidate";
  }
  if (candidacy->second != end) {
    return "asked for votes in term " + decimal_text(term) + " as if its log " + log_end_text(end) +
           ", but it " + log_end_text(candidacy->second);
  }
  last_sent_vote_term_ = std::max(last_sent_vote_term_, term);
  return check_sent_term(term);
}

GuardFailure Server::check_sent_vote(Term term, NodeId candidate) {
  const auto vote = votes_.find(term);
  if (vote == votes_.end() || vote->second != candidate) {
    return "sent node " + decimal_text(candidate) + " a vote in term " + decimal_text(term) +
           " that it had not given";
  }
  last_sent_vote_term_ = std::max(last_sent_vote_term_, term);
  return check_sent_term(term);
}

// A former leader may send a message late, because its entries first had to be read from disk. Its
// log may have changed since, so the message is compared with the log it had as leader.
GuardFailure Server::check_sent_entries(Term term, const AppendRequest& append) {
  const auto leadership = leaderships_.find(term);
  if (leadership == leaderships_.end()) {
    return "sent entries as leader of term " + decimal_text(term) + ", but never led that term";
  }
  const bool has_ended = leadership->second.has_ended;
  const LogIndex known_index = has_ended ? leadership->second.commit_index : commit_index_;
  if (append.leader_commit > known_index) {
    return "sent leaderCommit " + decimal_text(append.leader_commit) +
           ", but its commitIndex was " + decimal_text(known_index) +
           (has_ended ? " as leader of term " + decimal_text(term) : "");
  }
  const auto leader_had_entry = [&](LogIndex index, Term entry_term) {
    return has_ended ? leadership->second.log.has_entry(index, entry_term)
                     : has_entry(index, entry_term);
  };
  bool matches_leader_log = leader_had_entry(append.prev_index, append.prev_term);
  for (std::size_t i = 0; matches_leader_log && i < append.entries.size(); ++i) {
    matches_leader_log = leader_had_entry(append.prev_index + i + 1, append.entries[i]);
  }
  if (matches_leader_log) return std::nullopt;
  return "sent entries " + decimal_text(append.prev_index.next()) + " to " +
         decimal_text(append.prev_index + append.entries.size()) + " that were not in its log" +
         (has_ended ? " as leader of term " + decimal_text(term) : "");
}

GuardFailure Server::check_sent_match_index(Term term, LogIndex match) {
  const auto known_index = match_index_by_term_.find(term);
  if (known_index == match_index_by_term_.end() || known_index->second < match) {
    return "acknowledged entry " + decimal_text(match) + " to the leader of term " +
           decimal_text(term) + " without having verified that its log matches up to that entry";
  }
  if (auto why = check_sent_term(term)) return why;
  if (term == current_term_) mark_log_durable(match);
  return std::nullopt;
}

/// Records that the log up to `match` is durable, including any truncations within that range.
void Server::mark_log_durable(LogIndex match) {
  acknowledged_index_ = std::max(acknowledged_index_, std::min(match, last_index()));
  std::erase_if(truncations_,
                [&](const Truncation& truncation) { return truncation.from <= match; });
}

}  // namespace snowflk::sim::spec

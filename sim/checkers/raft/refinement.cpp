#include "sim/checkers/raft/refinement.hpp"

#include <algorithm>
#include <utility>

#include "core/base/describe.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

using spec::Action;
using spec::GuardFailure;
using spec::LogEnd;
using spec::Server;
using spec::TermRuns;

[[gnu::cold]] std::string decimal_text(auto quantity) { return std::to_string(quantity.value); }

/// The specification has no pre-candidate role, so a pre-candidate maps to a follower.
spec::Role role_of(const StepView& view) {
  switch (view.role) {
    case raft::Role::follower:
    case raft::Role::pre_candidate: return spec::Role::follower;
    case raft::Role::candidate: return spec::Role::candidate;
    case raft::Role::leader: return spec::Role::leader;
  }
  return spec::Role::follower;
}

struct TrustedTraceEvents {
  bool started = false;
  // the received frame was rejected: corrupt, invalid or from an unknown node
  bool frame_rejected = false;
  LogIndex restored_snapshot_index;  // last index of the snapshot the node started from, or 0
  LogIndex received_snapshot_index;  // last index of a snapshot received from the leader, or 0
};

TrustedTraceEvents trusted_events_of(const StepView& view) {
  TrustedTraceEvents events;
  for_each_event(
      view, [&](const node::Started&) { events.started = true; },
      [&](const node::Restored& e) { events.restored_snapshot_index = e.index; },
      [&](const node::SnapshotReceived& e) { events.received_snapshot_index = e.index; },
      [&](const node::FrameRejected&) { events.frame_rejected = true; },
      [&](const raft::MessageRefused&) { events.frame_rejected = true; });
  return events;
}

/// Returns true if `log` contains `run`, a range of entries with the same term. Comparing both ends
/// is enough, because terms never decrease along a log.
inline bool log_has_term_run(const raft::Log& log, const TermRuns::Run& run) {
  return log.contains(run.first, run.term) && log.contains(run.last, run.term);
}

spec::Config config_of(const raft::Configuration& members) {
  spec::Config config;
  for (const raft::Member& member : members.members()) {
    const u32 bit = 1U << (member.id.value - 1);
    if (member.is_voter) config.voters |= bit;
    if (member.is_outgoing) config.outgoing |= bit;
    if (!member.votes()) config.learners |= bit;
  }
  return config;
}

/// Maps one step of a node to specification actions and applies them to its spec::Server.
class StepMapper {
 public:
  StepMapper(const StepView& view, Server& server, spec::Configs& configs, std::vector<Term>& terms,
             ActionListener* listener)
      : view_(view), server_(server), configs_(configs), entry_terms_(terms), listener_(listener) {}

  /// `from_snapshot` is true if the node starts from a leader's snapshot rather than its own log.
  void start(bool first, bool from_snapshot);
  void map_received_message();
  void map_spontaneous_actions();
  void compare_with_spec(bool log_changed);
  void check_sent_messages();

  [[nodiscard]] const GuardFailure& guard_failure() const { return guard_failure_; }

 private:
  /// Reports an allowed action to the listener, or records why its guard failed.
  void record_action(Action action, NodeId peer, GuardFailure&& why) {
    record_guard_failure(std::move(why));
    if (!guard_failure_ && listener_ != nullptr) {
      listener_->on_spec_action(view_, action, peer, server_);
    }
  }
  [[gnu::cold]] void reject(std::string reason) {
    if (!guard_failure_) guard_failure_ = std::move(reason);
  }
  void record_guard_failure(GuardFailure&& why) {
    if (why && !guard_failure_) guard_failure_ = std::move(why);
  }

  /// Decodes the received message, first applying UpdateTerm if its term is newer.
  template <class T>
  std::optional<T> decode_received();
  void on_request_vote(const std::optional<raft::RequestVote>& request);
  void reconfigure(const raft::Configured& entry);
  void on_request_vote_reply();
  void on_append_entries();
  void on_append_entries_reply();
  [[nodiscard]] u32 entries_accepted(const raft::AppendEntries& message) const;
  void read_entry_terms(Bytes frame, u32 count);
  [[nodiscard]] bool was_elected() const;
  [[nodiscard]] spec::AppendRequest to_spec_append(NodeId from,
                                                   const raft::AppendEntries& message) const {
    return {.from = from,
            .prev_index = message.prev_log_index,
            .prev_term = message.prev_log_term,
            .leader_commit = message.leader_commit,
            .entries = entry_terms_};
  }
  void check_sent_message(const node::Send& send);

  const StepView& view_;
  Server& server_;
  spec::Configs& configs_;
  std::vector<Term>& entry_terms_;
  ActionListener* listener_;
  GuardFailure guard_failure_;
};

// ---- Start ------------------------------------------------------------------------------------

void StepMapper::start(bool first, bool from_snapshot) {
  std::vector<Term> log;
  log.reserve(view_.log->last_index().value);
  for (LogIndex i = LogIndex{1}; i <= view_.log->last_index(); i = i.next()) {
    log.push_back(view_.log->term_at(i));
  }
  const spec::PersistedState persisted{.current_term = view_.term,
                                       .voted_for = view_.voted_for,
                                       .log = log,
                                       .commit_index = view_.commit};
  if (from_snapshot) return record_action(Action::restart, NodeId{}, server_.install(persisted));
  if (!first) return record_action(Action::restart, NodeId{}, server_.restart(persisted));
  server_.init(persisted);
  for (const raft::Configured& entry : view_.log->configurations()) {  // preloaded by a script
    configs_.try_emplace({.term = view_.log->term_at(entry.index), .index = entry.index},
                         config_of(entry.configuration));
  }
  record_action(Action::init, NodeId{}, std::nullopt);
}

// ---- Received messages ------------------------------------------------------------------------

/// Returns nullopt if the node ignored the message. For example, a node in contact with a leader
/// ignores vote requests for newer terms (thesis §4.2.3).
template <class T>
std::optional<T> StepMapper::decode_received() {
  auto message = peek_fields<T>(view_.received_frame);
  if (!message) return std::nullopt;
  if constexpr (std::is_same_v<T, raft::PreVoteReply>) {
    if (message->vote_granted) return std::nullopt;  // a granted pre-vote carries a future term
  }
  const bool has_newer_term = message->term > server_.current_term();
  if (has_newer_term && view_.term < message->term) return std::nullopt;
  if (has_newer_term) {
    record_action(Action::update_term, view_.received_from, server_.update_term(message->term));
  }
  return message;
}

void StepMapper::map_received_message() {
  const auto kind = wire::frame_kind(view_.received_frame);
  if (!kind) return;
  wire::visit_frame_kind(
      *kind, Overloaded{
                 [&](std::type_identity<raft::RequestVote>) {
                   on_request_vote(decode_received<raft::RequestVote>());
                 },
                 [&](std::type_identity<raft::TransferVote>) {
                   on_request_vote(decode_received<raft::TransferVote>().transform(
                       &raft::TransferVote::request));
                 },
                 [&](std::type_identity<raft::RequestVoteReply>) { on_request_vote_reply(); },
                 [&](std::type_identity<wire::AppendEntriesView>) { on_append_entries(); },
                 [&](std::type_identity<raft::AppendEntriesReply>) { on_append_entries_reply(); },
                 [](std::type_identity<raft::PreVote>) {},  // A pre-vote never updates the term.
                 [&]<class T>(std::type_identity<T>) {
                   if constexpr (requires(T message) { message.term; }) decode_received<T>();
                 },
             });
}

void StepMapper::on_request_vote(const std::optional<raft::RequestVote>& request) {
  if (!request) return;
  const NodeId candidate = view_.received_from;
  const LogEnd end{.term = request->last_log_term, .index = request->last_log_index};
  const bool is_current_term = request->term == server_.current_term();
  const bool votes = is_current_term && view_.term == request->term && view_.voted_for == candidate;
  if (votes && server_.voted_for() != candidate) {
    return record_action(Action::handle_request_vote_request, candidate,
                         server_.grant_vote(candidate, end));
  }
  const bool may_grant_vote = server_.voted_for().nobody() || server_.voted_for() == candidate;
  // Neither a denied vote nor a duplicate request changes any state.
  if (votes || !is_current_term || !may_grant_vote || end < server_.log_end()) {
    record_action(Action::handle_request_vote_request, candidate, std::nullopt);
  }
}

void StepMapper::on_request_vote_reply() {
  const auto reply = decode_received<raft::RequestVoteReply>();
  if (!reply || !reply->vote_granted || reply->term != server_.current_term()) return;
  record_action(Action::handle_request_vote_response, view_.received_from,
                server_.count_vote(view_.received_from));
}

void StepMapper::on_append_entries() {
  const auto message = decode_received<raft::AppendEntries>();
  if (!message || message->term != server_.current_term()) return;
  read_entry_terms(view_.received_frame, message->entry_count);
  entry_terms_.resize(entries_accepted(*message));
  record_action(Action::handle_append_entries_request, view_.received_from,
                server_.append(to_spec_append(view_.received_from, *message), view_.commit));
}

/// Counts the message's entries that are now in the node's log. A node that is out of space may
/// accept only a prefix.
u32 StepMapper::entries_accepted(const raft::AppendEntries& message) const {
  u32 accepted_count = 0;
  while (accepted_count < entry_terms_.size() &&
         view_.log->contains(message.prev_log_index + accepted_count + 1,
                             entry_terms_[accepted_count])) {
    accepted_count += 1;
  }
  return accepted_count;
}

void StepMapper::on_append_entries_reply() {
  const auto reply = decode_received<raft::AppendEntriesReply>();
  if (!reply || !reply->success || reply->term != server_.current_term()) return;
  record_action(Action::handle_append_entries_response, view_.received_from,
                server_.advance_match(view_.received_from, reply->match_index));
}

void StepMapper::read_entry_terms(Bytes frame, u32 count) {
  const EntryTerms terms{frame};
  entry_terms_.clear();
  for (u32 i = 0; i < count; ++i) entry_terms_.push_back(terms[i]);
}

// ---- Actions without a message ----------------------------------------------------------------

/// Whether the node leads, or led during the step: if its disk is full, a leader steps down as soon
/// as it has appended its no-op.
bool StepMapper::was_elected() const {
  bool elected = role_of(view_) == spec::Role::leader;
  for_each_event(view_, [&](const raft::BecameLeader& event) {
    elected = elected || event.term == view_.term;
  });
  return elected;
}

/// Maps an appended configuration entry. Any commit index advance that the previous configuration
/// allows is applied first.
void StepMapper::reconfigure(const raft::Configured& entry) {
  const LogIndex commit = std::min(view_.commit, server_.quorum_index());
  if (commit > server_.commit_index() && server_.term_at(commit) == server_.current_term()) {
    record_action(Action::advance_commit_index, NodeId{}, server_.advance_commit_index(commit));
  }
  const Term term = view_.log->term_at(entry.index);
  const spec::Config next = config_of(entry.configuration);
  record_action(Action::reconfigure, NodeId{},
                server_.reconfigure(term, next, view_.changes_single_voters));
  configs_[{.term = term, .index = entry.index}] = next;
}

void StepMapper::map_spontaneous_actions() {
  if (!configs_.empty()) server_.use_latest_config(configs_);
  if (view_.term > server_.current_term()) {
    const bool starts_election =
        view_.term == server_.current_term().next() && view_.voted_for == view_.node;
    if (!starts_election) {
      return reject("moved from term " + decimal_text(server_.current_term()) + " to term " +
                    decimal_text(view_.term) +
                    " without an election timeout or a message of that term");
    }
    record_action(Action::timeout, NodeId{}, server_.timeout());
  }
  const spec::Role role = role_of(view_);
  if (was_elected() && server_.role() != spec::Role::leader) {
    record_action(Action::become_leader, NodeId{}, server_.become_leader());
  }
  // Appending must not change earlier entries. Comparing only the final log ends would miss that.
  if (!view_.log->contains(server_.last_index(), server_.last_term()) &&
      server_.last_index() < view_.log->last_index()) {
    reject("overwrote entry " + decimal_text(server_.last_index()) + " of term " +
           decimal_text(server_.last_term()) + " without a message from a newer leader");
  }
  while (!guard_failure_ && server_.last_index() < view_.log->last_index()) {
    const LogIndex index = server_.last_index().next();
    if (const auto* entry = view_.log->configured_at(index);
        entry != nullptr && entry->index == index) {
      reconfigure(*entry);
    } else {
      record_action(Action::client_request, NodeId{},
                    server_.client_request(view_.log->term_at(index)));
    }
  }
  if (view_.commit > server_.commit_index()) {
    record_action(Action::advance_commit_index, NodeId{},
                  server_.advance_commit_index(view_.commit));
  }
  if (role == spec::Role::follower && server_.role() != role && !guard_failure_) {
    server_.step_down();
    record_action(Action::step_down, NodeId{}, std::nullopt);
  }
}

void StepMapper::compare_with_spec(bool log_changed) {
  if (guard_failure_) return;
  if (view_.term != server_.current_term()) {
    return reject("went back to term " + decimal_text(view_.term) + " from term " +
                  decimal_text(server_.current_term()));
  }
  if (view_.voted_for != server_.voted_for()) {
    return reject("has a vote for " +
                  (view_.voted_for.nobody() ? "nobody" : "node " + decimal_text(view_.voted_for)) +
                  " in term " + decimal_text(view_.term) + ", but should have " +
                  (server_.voted_for().nobody()
                       ? "none"
                       : "one for node " + decimal_text(server_.voted_for())));
  }
  if (role_of(view_) != server_.role()) {
    return reject("is a candidate of term " + decimal_text(view_.term) + " without an election");
  }
  const LogEnd end{.term = view_.log->last_term(), .index = view_.log->last_index()};
  if (end != server_.log_end()) {
    return reject("has a log that ends with entry " + decimal_text(end.index) + " of term " +
                  decimal_text(end.term) + ", but it should end with entry " +
                  decimal_text(server_.last_index()) + " of term " +
                  decimal_text(server_.last_term()));
  }
  // Normally only the newest runs of equal terms change. A long simulation has one run per leader,
  // so `term_runs_match()` compares the older ones incrementally during idle steps.
  constexpr std::size_t kNewestTermRunsCompared = 8;
  const auto runs = server_.runs();
  for (const TermRuns::Run& run :
       runs.last(log_changed ? std::min(kNewestTermRunsCompared, runs.size()) : 0)) {
    if (!log_has_term_run(*view_.log, run)) {
      const LogIndex index = view_.log->contains(run.first, run.term) ? run.last : run.first;
      return reject("has entry " + decimal_text(index) + " with a wrong term, which should be " +
                    decimal_text(run.term));
    }
  }
  if (!configs_.empty() && view_.raft != nullptr &&
      config_of(view_.raft->configuration()) != server_.config()) {
    return reject("uses a configuration (" + text_of(view_.raft->configuration()) +
                  ") that is not the latest configuration in its log");
  }
  if (view_.commit != server_.commit_index()) {
    reject("lowered its commitIndex from " + decimal_text(server_.commit_index()) + " to " +
           decimal_text(view_.commit));
  }
}

// ---- Sent messages ----------------------------------------------------------------------------

void StepMapper::check_sent_messages() {
  for (const node::Send& send : view_.sends) check_sent_message(send);
}

void StepMapper::check_sent_message(const node::Send& send) {
  const auto kind = peek_kind(send.frame);
  if (kind == wire::kFrameKindOf<raft::AppendEntries>) {
    const auto message = peek_fields<raft::AppendEntries>(send.frame);
    if (!message) return;
    read_entry_terms(send.frame, message->entry_count);
    record_guard_failure(
        server_.check_sent_entries(message->term, to_spec_append(view_.node, *message)));
  } else if (kind == wire::kFrameKindOf<raft::AppendEntriesReply>) {
    const auto reply = peek_fields<raft::AppendEntriesReply>(send.frame);
    if (!reply) return;
    record_guard_failure(reply->success
                             ? server_.check_sent_match_index(reply->term, reply->match_index)
                             : server_.check_sent_term(reply->term));
  } else if (const auto request = peek_vote_request(send.frame)) {
    record_guard_failure(server_.check_sent_vote_request(
        request->term, LogEnd{.term = request->last_log_term, .index = request->last_log_index}));
  } else if (kind == wire::kFrameKindOf<raft::RequestVoteReply>) {
    const auto reply = peek_fields<raft::RequestVoteReply>(send.frame);
    if (!reply) return;
    record_guard_failure(reply->vote_granted ? server_.check_sent_vote(reply->term, send.to)
                                             : server_.check_sent_term(reply->term));
  }
}

/// Compares the next few runs of equal terms with the log, round-robin, until all have been
/// compared since the log last changed. Returns false on a mismatch.
bool term_runs_match(const raft::Log& log, std::span<const TermRuns::Run> runs, std::size_t& next,
                     std::size_t& compared_count) {
  constexpr std::size_t kTermRunsPerStep = 4;
  for (std::size_t i = 0; i < kTermRunsPerStep && compared_count < runs.size();
       ++i, ++compared_count) {
    if (next >= runs.size()) next = 0;
    if (!log_has_term_run(log, runs[next])) return false;
    next += 1;
  }
  return true;
}

/// Returns true if the step involved no message and changed no Raft state. This is the common case,
/// since most steps handle disk or client I/O.
bool is_stuttering_step(const StepView& view, const Server& server) {
  return view.received_frame.empty() && view.sends.empty() && view.term == server.current_term() &&
         view.voted_for == server.voted_for() && view.commit == server.commit_index() &&
         role_of(view) == server.role() && view.log->last_index() == server.last_index() &&
         view.log->last_term() == server.last_term();
}

}  // namespace

Refinement::Refinement(u32 servers, u32 initial_voter_count)
    : initial_voter_count_(initial_voter_count) {
  for (u32 id = 1; id <= servers; ++id) {
    nodes_.push_back(NodeState{.server = Server{NodeId{id}, servers, initial_voter_count}});
  }
}

Finding Refinement::observe(const StepView& view, ActionListener* listener) {
  SNOWFLK_ASSERT(view.node.value >= 1);
  SNOWFLK_ASSERT(view.node.value <= nodes_.size());
  NodeState& node = nodes_[view.node.value - 1];
  const TrustedTraceEvents events =
      view.events.empty() ? TrustedTraceEvents{} : trusted_events_of(view);
  if (node.received_snapshot_index == LogIndex{}) {
    node.received_snapshot_index = events.received_snapshot_index;
  }
  // The node is booting or stopped in this step. In the latter case its changes are not durable and
  // no message reveals them.
  if (view.log == nullptr) return std::nullopt;
  view.mark_property_checked("refinement");
  // The log's change counter is reliable only within a single raft::Raft instance.
  bool log_changed = std::exchange(node.log_changes, view.log->changes()) != view.log->changes() ||
                     events.started || view.raft == nullptr;
  if (log_changed) node.term_runs_compared = 0;
  if (!events.started && is_stuttering_step(view, node.server)) {
    if (term_runs_match(*view.log, node.server.runs(), node.next_term_run,
                        node.term_runs_compared)) {
      return std::nullopt;
    }
    log_changed = true;
  }

  if (events.started && view.started_on_new_directory) {
    node.server = Server{view.node, static_cast<u32>(nodes_.size()), initial_voter_count_};
    node.has_started = false;
  }
  StepMapper mapper{view, node.server, configs_, entry_terms_, listener};
  if (events.started) {
    const bool from_snapshot = node.received_snapshot_index != LogIndex{} &&
                               events.restored_snapshot_index >= node.received_snapshot_index;
    mapper.start(!node.has_started, from_snapshot && node.has_started);
    node.has_started = true;
    node.received_snapshot_index = LogIndex{};
  } else if (!view.received_frame.empty() && !events.frame_rejected) {
    mapper.map_received_message();
  }
  mapper.map_spontaneous_actions();
  mapper.compare_with_spec(log_changed);
  mapper.check_sent_messages();
  if (!mapper.guard_failure()) return std::nullopt;
  return violation_of("refinement", "node " + text_of(view.node) + " " + *mapper.guard_failure() +
                                        ": no action of the specification allows that (at " +
                                        text_of(view.at) + ")");
}

}  // namespace snowflk::sim

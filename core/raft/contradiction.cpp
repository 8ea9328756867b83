// Detects messages that no correct server sends: they would violate a property of Figure 3, or they
// answer a request that was never made.
//
// The implementation asserts those properties, and a peer that is faulty or has lost its state must
// not be able to crash this server. Such messages are dropped and reported as events. The simulator
// has no Byzantine nodes, so it treats that event as a violation. This is not Byzantine fault
// tolerance: false messages that are consistent with the local state are accepted.
#include "core/raft/raft.hpp"

namespace snowflk::raft {

std::optional<Contradiction> Raft::contradiction(NodeId from, const Message& message,
                                                 std::span<const EntryInfo> entries) const {
  const Term current = hard_state_.current_term;
  const Term term = std::visit([](const auto& m) { return m.term; }, message);
  // Each election raises the term by one. A jump to the maximum term would prevent all further
  // elections.
  if (term.value > current.value + kTermLeapMax) return Contradiction::leaps_in_terms;
  if (const auto* append = std::get_if<AppendEntries>(&message)) {
    return find_append_contradiction(from, *append, entries);
  }
  return answers_our_request(message) ? std::nullopt
                                      : std::optional(Contradiction::answers_what_was_not_asked);
}

/// A positive reply answers one of our requests, so its term cannot exceed ours. A rejection may
/// carry a newer term.
bool Raft::answers_our_request(const Message& message) const {
  const Term current = hard_state_.current_term;
  const bool is_leader = role_ == Role::leader;
  return std::visit(
      Overloaded{
          [&](const RequestVoteReply& m) { return !m.vote_granted || m.term <= current; },
          [&](const AppendEntriesReply& m) {
            if (!m.success) return true;
            if (is_leader && m.term == current) return m.match_index <= log_.last_index();
            return m.term <= current;
          },
          [&](const ReadRoundReply& m) {
            if (is_leader && m.term == current) return m.round <= read_round_;
            return m.term <= current;
          },
          [](const auto&) { return true; },
      },
      message);
}

std::optional<Contradiction> Raft::find_append_contradiction(
    NodeId from, const AppendEntries& m, std::span<const EntryInfo> entries) const {
  if (m.term < hard_state_.current_term) return std::nullopt;  // Rejected later as stale.
  // Election Safety: "at most one leader can be elected in a given term."
  const NodeId known_leader = leader_of_term(m.term);
  if (!known_leader.nobody() && known_leader != from) return Contradiction::second_leader_of_a_term;

  // Leader Completeness: "if a log entry is committed in a given term, then that entry will be
  // present in the logs of the leaders for all higher-numbered terms."
  const LogIndex prev = m.prev_log_index;
  const bool prev_is_compacted = prev.next() < log_.first_index();
  if (!prev_is_compacted && prev <= commit_index_ && !log_.contains(prev, m.prev_log_term)) {
    return Contradiction::lacks_a_committed_entry;
  }
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const LogIndex index = prev + i + 1;
    if (index > commit_index_) break;
    if (index >= log_.first_index() && !log_.contains(index, entries[i].term)) {
      return Contradiction::lacks_a_committed_entry;
    }
  }
  return std::nullopt;
}

/// The leader of `term`, if this server knows it, even if it has lost contact since.
NodeId Raft::leader_of_term(Term term) const {
  if (term != hard_state_.current_term) return NodeId{};
  if (!leader_.nobody()) return leader_;
  return term == last_checked_state_.hard_state.current_term ? last_checked_state_.leader
                                                             : NodeId{};
}

}  // namespace snowflk::raft

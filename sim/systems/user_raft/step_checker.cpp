#include "sim/systems/user_raft/step_checker.hpp"

#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/engine/world/world.hpp"
#include "sim/systems/user_raft/user_raft_node.hpp"

namespace snowflk::sim {
namespace {

const StableStorage& storage_of(const World& world, NodeId node) {
  return world.host(node).node->as<UserRaftNode>().storage();
}

template <class Predicate>
u32 nodes_where(const World& world, const Predicate& predicate) {
  u32 node_mask = 0;
  for (u32 id = 1; id <= world.size(); ++id) {
    node_mask |= predicate(NodeId{id}) ? node_mask_of(NodeId{id}) : 0;
  }
  return node_mask;
}

/// Formats a node set for a violation message: "only 2 of 5 nodes (n1, n4)".
std::string node_subset_text(const World& world, u32 node_mask) {
  std::vector<std::string> names;
  for (const NodeId node : world.nodes()) {
    if ((node_mask & node_mask_of(node)) != 0) names.push_back('n' + text_of(node));
  }
  if (names.empty()) return "no node";
  return fmt::format("only {} of {} nodes ({})", names.size(), world.size(),
                     fmt::join(names, ", "));
}

u32 nodes_storing_entry(const World& world, LogIndex index, Term term) {
  return nodes_where(world, [&](NodeId node) {
    const auto log = storage_of(world, node).log();
    return index.value <= log.size() && log[index.value - 1].term == term;
  });
}

u32 nodes_with_entry_in_log(const World& world, LogIndex index, Term term) {
  return nodes_storing_entry(world, index, term) | nodes_where(world, [&](NodeId node) {
           const auto raft = world.host(node).replica().view();
           return raft && raft->log->contains(index, term);
         });
}

}  // namespace

std::vector<Violation> UserRaftStepChecker::observe(const World& world, const StepView& view) {
  std::vector<Violation> violations;
  const auto add = [&](Finding finding) {
    if (finding) violations.push_back(*std::move(finding));
  };
  if (!view.voted_for.nobody()) add(check_vote(world, view));
  std::vector<Term>& log = logs_[view.node.value - 1];
  for_each_event(
      view, [&](const node::Started&) { log.clear(); },
      [&](const raft::BecameLeader&) { add(check_election(world, view)); },
      [&](const raft::CommitAdvanced&) { add(check_commit(world, view)); },
      [&](const raft::LogTruncated& truncation) {
        if (truncation.from.value > log.size()) return;
        add(check_truncation(world, view, truncation.from));
        log.resize(truncation.from.value - 1);
      });
  while (log.size() < view.log->last_index().value) {
    log.push_back(view.log->term_at(LogIndex{log.size() + 1}));
  }
  highest_commit_ = std::max(highest_commit_, view.commit);
  Term& highest_term = highest_terms_[view.node.value - 1];
  highest_term = std::max(highest_term, view.term);
  add(check_progress(world, view));
  return violations;
}

Finding UserRaftStepChecker::check_vote(const World& world, const StepView& view) {
  Candidacy& candidacy = candidacies_[{view.term, view.voted_for}];
  if ((candidacy.voters & node_mask_of(view.node)) != 0) return std::nullopt;
  candidacy.voters |= node_mask_of(view.node);
  LogIndex last = view.log->last_index();
  if (view.voted_for == view.node) candidacy.log_end = LogPosition{view.log->last_term(), last};
  // Skip votes that were not granted in an election: some Rafts record the term's leader as their
  // vote, and a scenario may preload a vote.
  if (view.voted_for == view.node || !candidacy.log_end || candidacy.has_won || view.booted) {
    return std::nullopt;
  }
  // Compare only the voter's durable entries, since it has not acknowledged the others.
  const StableStorage& storage = storage_of(world, view.node);
  if (storage.last_written() != LogIndex{}) last = std::min(last, storage.durable_index());
  const LogPosition voter_log_end{view.log->term_at(last), last};
  view.mark_property_checked("election_restriction");
  if (*candidacy.log_end >= voter_log_end) return std::nullopt;
  const auto& [term, index] = *candidacy.log_end;
  return make_step_violation(
      view, "election_restriction",
      fmt::format("has {}, but votes in term {} for node {}, whose log {}",
                  entry_text(voter_log_end.index, voter_log_end.term), view.term.value,
                  view.voted_for.value,
                  index == LogIndex{} ? "is empty" : "ends with " + entry_text(index, term)));
}

Finding UserRaftStepChecker::check_election(const World& world, const StepView& view) {
  Candidacy& candidacy = candidacies_[{view.term, view.node}];
  if (std::exchange(candidacy.has_won, true) || !candidacy.log_end || view.booted) {
    return std::nullopt;
  }
  view.mark_property_checked("elected_by_majority");
  const std::string message_prefix = fmt::format("leads term {}, but", view.term.value);
  if (!world.is_majority(candidacy.voters)) {
    return make_step_violation(view, "elected_by_majority",
                               fmt::format("{} {} voted for it in that term", message_prefix,
                                           node_subset_text(world, candidacy.voters)));
  }
  if (storage_of(world, view.node).hard_state().current_term == Term{}) return std::nullopt;
  // The leader may count its own vote before it is durable: later entries are persisted after it.
  const u32 durable_voters = candidacy.voters & nodes_where(world, [&](NodeId voter) {
                               const auto& [term, vote] = storage_of(world, voter).hard_state();
                               return term > view.term || (term == view.term && !vote.nobody()) ||
                                      (voter == view.node && view.writes_pending);
                             });
  if (world.is_majority(durable_voters)) return std::nullopt;
  return make_step_violation(
      view, "vote_once",
      fmt::format("{} {} stored a vote for it, so after a crash node {} could vote "
                  "again in that term",
                  message_prefix, node_subset_text(world, durable_voters),
                  std::countr_zero(candidacy.voters & ~durable_voters) + 1),
      "not-stored");
}

Finding UserRaftStepChecker::check_commit(const World& world, const StepView& view) const {
  if (view.role != raft::Role::leader || view.commit <= highest_commit_) return std::nullopt;
  const Term term = view.log->term_at(view.commit);
  const auto commit_message = [&](const std::string& problem_text) {
    return fmt::format("leads term {} and commits {}, but {}", view.term.value,
                       entry_text(view.commit, term), problem_text);
  };
  const bool any_node_stores_log = nodes_where(world, [&](NodeId node) {
                                     return storage_of(world, node).last_written() != LogIndex{};
                                   }) != 0;
  const u32 nodes_with_entry = nodes_with_entry_in_log(world, view.commit, term);
  const u32 nodes_with_durable_entry =
      any_node_stores_log ? nodes_storing_entry(world, view.commit, term) : nodes_with_entry;
  view.mark_property_checked("committed_is_stored");
  if (!world.is_majority(nodes_with_durable_entry)) {
    return make_step_violation(
        view, "committed_is_stored",
        commit_message((any_node_stores_log ? "it is stored on " : "it is in the log of ") +
                       node_subset_text(world, nodes_with_durable_entry)));
  }
  view.mark_property_checked("commit_restriction");
  if (term == view.term || std::cmp_equal(std::popcount(nodes_with_entry), world.size())) {
    return std::nullopt;
  }
  // The commit is also safe if a majority has a later entry from the leader's own term.
  LogIndex own_term_index = view.commit;
  while (own_term_index < view.log->last_index() &&
         view.log->term_at(own_term_index) != view.term) {
    own_term_index = own_term_index.next();
  }
  if (world.is_majority(nodes_with_entry_in_log(world, own_term_index, view.term))) {
    return std::nullopt;
  }
  return make_step_violation(
      view, "commit_restriction",
      commit_message(fmt::format("node {} lacks it, and no majority has an entry of term {}",
                                 std::countr_one(nodes_with_entry) + 1, view.term.value)));
}

Finding UserRaftStepChecker::check_truncation(const World& world, const StepView& view,
                                              LogIndex from) const {
  if (view.received_from.nobody()) return std::nullopt;
  const auto leader = world.host(view.received_from).replica().view();
  if (!leader || leader->role != raft::Role::leader || leader->term != view.term) {
    return std::nullopt;
  }
  view.mark_property_checked("only_conflicts_removed");
  const Term term = logs_[view.node.value - 1][from.value - 1];
  if (!leader->log->contains(from, term) || view.log->contains(from, term)) return std::nullopt;
  return make_step_violation(
      view, "only_conflicts_removed",
      fmt::format("removes {}, although its leader, node {}, has the same entry",
                  entry_text(from, term), view.received_from.value));
}

// A late reply may lower either index in the TLA+ specification, even the next index below the
// match index. So neither their order nor their monotonicity is checked.
Finding UserRaftStepChecker::check_progress(const World& world, const StepView& view) const {
  const u64 last = view.log->last_index().value;
  for (const auto& [peer, progress] :
       world.host(view.node).node->as<UserRaftNode>().mirror().progress()) {
    const LogIndex match{progress.match_index};
    std::string problem;
    if (progress.next_index == 0) {
      problem = "indexes begin at 1";
    } else if (progress.next_index > last + 1 || match.value > last) {
      problem = fmt::format("its own log ends at {}", last);
    } else if (match != LogIndex{} && highest_terms_[peer.value - 1] <= view.term &&
               (nodes_with_entry_in_log(world, match, view.log->term_at(match)) &
                node_mask_of(peer)) == 0) {
      problem = "that node lacks " + entry_text(match, view.log->term_at(match));
    } else {
      continue;
    }
    return make_step_violation(
        view, "replication_progress",
        fmt::format("has next index {} and match index {} for node {}, but {}", progress.next_index,
                    match.value, peer.value, problem));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim

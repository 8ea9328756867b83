#include "sim/search/exhaustive/properties.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/raft/events.hpp"

namespace snowflk::sim::exhaustive {
namespace {

// "if two logs contain an entry with the same index and term, then the logs are identical in all
// entries up through the given index. §5.3"
bool logs_match(const ModelLog& a, const ModelLog& b) {
  u8 index = std::min(a.size, b.size);
  while (index > 0 && term_at(a, index) != term_at(b, index)) index = static_cast<u8>(index - 1);
  return std::equal(a.begin(), a.begin() + index, b.begin());
}

bool has_entry(const ModelLog& log, u8 index, u8 entry) {
  return index <= log.size && log.at[index - 1U] == entry;
}

/// Accepts a majority of any configuration in effect from `index` on. The leader counted replicas
/// under its latest configuration, which may come after the entry in its log. In the same step, the
/// leader may then have appended a further configuration.
bool stored_on_majority(const ModelState& model_state, u8 nodes, const ModelLog& log, u8 index) {
  u32 replica_mask = 0;
  for (u32 node = 0; node < nodes; ++node) {
    if (has_entry(model_state.nodes[node].stored.log, index, log.at[index - 1U])) {
      replica_mask |= 1U << node;
    }
  }
  for (u8 at = index; at <= log.size; ++at) {
    if (configuration_at(model_state, nodes, log, at).is_majority(replica_mask)) return true;
  }
  return false;
}

// "if a server has applied a log entry at a given index to its state machine, no other server will
// ever apply a different log entry for the same index. §5.4.3"
std::optional<PropertyViolation> check_and_record_commits(ModelState& model_state, u8 nodes,
                                                          u8 at) {
  const ModelNode& node = model_state.nodes[at];
  for (u8 index = 1; index <= node.commit; ++index) {
    const u8 entry = node.now.log.at[index - 1U];
    if (index > model_state.committed.size) {
      model_state.committed.push(entry);
      model_state.commit_terms[index - 1U] = node.now.term;
      if (stored_on_majority(model_state, nodes, node.now.log, index)) continue;
      return PropertyViolation{
          .property = "committed_is_stored",
          .sentence = fmt::format("node {} committed entry {} of term {}, which is not "
                                  "stored on a majority",
                                  at + 1, index, term_of_entry(entry))};
    }
    const u8 committed_entry = model_state.committed.at[index - 1U];
    if (committed_entry == entry) continue;
    return PropertyViolation{
        .property = "state_machine_safety",
        .sentence =
            fmt::format("node {} committed an entry of term {} at index {}, where "
                        "an entry of term {} was committed before",
                        at + 1, term_of_entry(entry), index, term_of_entry(committed_entry))};
  }
  return std::nullopt;
}

// "if a log entry is committed in a given term, then that entry will be present in the logs of the
// leaders for all higher-numbered terms. §5.4"
std::optional<PropertyViolation> check_leader_completeness(const ModelState& model_state, u32 at) {
  const ModelNode& leader = model_state.nodes[at];
  for (u8 index = 1; index <= model_state.committed.size; ++index) {
    const u8 commit_term = model_state.commit_terms[index - 1U];
    const u8 entry = model_state.committed.at[index - 1U];
    if (commit_term >= leader.now.term || has_entry(leader.now.log, index, entry)) continue;
    return PropertyViolation{
        .property = "leader_completeness",
        .sentence =
            fmt::format("node {} is the leader of term {} but lacks entry {} of term {}, which "
                        "was committed in term {}",
                        at + 1, leader.now.term, index, term_of_entry(entry), commit_term)};
  }
  return std::nullopt;
}

}  // namespace

// "at most one leader can be elected in a given term. §5.2"
std::optional<PropertyViolation> became_leader(ModelState& model_state, u8 node, u8 term) {
  u8& leader = model_state.leader_by_term[term];
  if (leader != kNobody && leader != node) {
    return PropertyViolation{
        .property = "election_safety",
        .sentence = fmt::format(
            "node {} became leader of term {}, but node {} was already elected in that term",
            node + 1, term, leader + 1)};
  }
  leader = node;
  return std::nullopt;
}

std::optional<PropertyViolation> check_properties(ModelState& model_state, u8 nodes, u8 at) {
  const ModelNode& node = model_state.nodes[at];
  for (u32 other = 0; other < nodes; ++other) {
    if (other == at || logs_match(node.now.log, model_state.nodes[other].now.log)) continue;
    return PropertyViolation{
        .property = "log_matching",
        .sentence = fmt::format("nodes {} and {} have an entry of the same index and "
                                "term, but different entries before it",
                                at + 1, other + 1)};
  }
  if (auto violation = check_and_record_commits(model_state, nodes, at)) return violation;
  for (u32 other = 0; other < nodes; ++other) {
    if (static_cast<raft::Role>(model_state.nodes[other].role) != raft::Role::leader) continue;
    if (auto violation = check_leader_completeness(model_state, other)) return violation;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim::exhaustive

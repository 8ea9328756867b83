#include "sim/checkers/convergence/quiescence.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/checkers/convergence/rules.hpp"

namespace snowflk::sim {

bool can_participate(const World& world, NodeId node) {
  return !convergence_rules_of(world).refuses(world, node) && !world.has_permanent_fault(node);
}

bool is_participant(const World& world, NodeId node) {
  return world.members().has(node) && can_participate(world, node);
}

u32 participant_count(const World& world) {
  u32 participants = 0;
  for (const NodeId node : world.nodes()) participants += is_participant(world, node) ? 1U : 0U;
  return participants;
}

bool majority_is_possible(const World& world) {
  u32 participant_mask = 0;
  for (const NodeId node : world.nodes()) {
    participant_mask |= can_participate(world, node) ? 1U << (node.value - 1) : 0;
  }
  return world.is_majority(participant_mask);
}

bool all_participants_started(const World& world) {
  return std::ranges::all_of(world.nodes(), [&](NodeId node) {
    return !is_participant(world, node) || (world.is_up(node) && world.raft(node));
  });
}

bool any_permanent_fault(const World& world) {
  return std::ranges::any_of(world.nodes(),
                             [&](NodeId id) { return world.has_permanent_fault(id); });
}

Term current_leader_term(const World& world) {
  const NodeId leader = world.leader();
  return leader.nobody() ? Term{} : world.raft(leader)->term;
}

namespace {

/// Describes how `node` lags behind the leader. Empty if it has caught up.
std::string why_lagging(const World& world, NodeId node, const RaftView& leader) {
  const auto raft = world.raft(node);
  if (!world.is_up(node) || !raft) return fmt::format("n{} is not up", node.value);
  if (world.host(node).auto_restart) return fmt::format("n{} is about to stop", node.value);
  if (raft->term != leader.term) {
    return fmt::format("n{} is in term {}, the leader in {}", node.value, raft->term.value,
                       leader.term.value);
  }
  if (raft->log->last_index() != leader.log->last_index()) {
    return fmt::format("the log of n{} ends at {}, the leader's at {}", node.value,
                       raft->log->last_index().value, leader.log->last_index().value);
  }
  if (raft->log->last_term() != leader.log->last_term()) {
    return fmt::format("the last entry of n{} is of term {}, the leader's of term {}", node.value,
                       raft->log->last_term().value, leader.log->last_term().value);
  }
  if (raft->commit != raft->log->last_index()) {
    return fmt::format("n{} has committed up to {}, its log ends at {}", node.value,
                       raft->commit.value, raft->log->last_index().value);
  }
  if (world.host(node).replica().applied_index() != raft->commit) {
    return fmt::format("n{} has applied up to index {}, but its commit index is {}", node.value,
                       world.host(node).replica().applied_index().value, raft->commit.value);
  }
  return {};
}

/// A node with a permanently full or stalled disk may remain leader while nothing needs its disk.
/// `check_writes_accepted()` checks that the cluster still accepts writes.
bool can_lead(const World& world, NodeId leader) {
  const PermanentFault permanent_fault = world.host(leader).permanent_fault;
  return permanent_fault == PermanentFault::none || permanent_fault == PermanentFault::disk_full ||
         permanent_fault == PermanentFault::disk_stalled;
}

/// A former leader may have queued seconds of data on a slow link, which delays its new requests.
bool has_backlog(const World& world, NodeId from, NodeId to) {
  return from != to && world.links().network().busy_until(from, to) >
                           world.now() + world.options().node.heartbeat_interval;
}

}  // namespace

std::string why_nodes_not_quiescent(const World& world) {
  const NodeId leader = world.leader();
  if (leader.nobody()) return "there is no leader";
  if (!can_lead(world, leader)) {
    return fmt::format("the leader, n{}, {}", leader.value,
                       fault_phrase(world.host(leader).permanent_fault));
  }
  if (!world.members().votes(leader)) {
    return fmt::format("n{} is the leader but not a voter", leader.value);
  }
  if (const raft::Raft* raft = world.host(leader).replica().raft()) {
    if (raft->is_changing()) return "a membership change is in progress";
    if (!raft->transferee().nobody()) return "a leadership transfer is in progress";
  }
  const ConvergenceRules& rules = convergence_rules_of(world);
  const RaftView leader_view = *world.raft(leader);
  for (u32 id = 1; id <= world.size(); ++id) {
    if (auto why = rules.pending_work(world, NodeId{id}, leader); !why.empty()) return why;
    if (!is_participant(world, NodeId{id})) continue;
    if (auto why = why_lagging(world, NodeId{id}, leader_view); !why.empty()) return why;
    if (auto why = rules.state_difference(world, NodeId{id}, leader); !why.empty()) return why;
    if (has_backlog(world, NodeId{id}, leader)) {
      return fmt::format("the link from n{} to the leader still has a backlog", id);
    }
  }
  return {};
}

std::string why_not_quiescent(const World& world) {
  std::string why = why_nodes_not_quiescent(world);
  if (why.empty() && !world.clients().done()) why = "clients still wait for answers";
  return why;
}

}  // namespace snowflk::sim

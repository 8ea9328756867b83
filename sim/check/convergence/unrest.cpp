#include "sim/check/convergence/unrest.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/world/faults/tampering.hpp"

namespace snowflk::sim {
namespace {

/// Whether the node was removed, runs, and can be told so, but does not know it.
bool misses_its_removal(const World& world, NodeId node) {
  if (world.members().has(node) || !is_able(world, node) || !world.is_up(node)) return false;
  const node::Node& former = world.node(node);
  return former.phase() == node::Phase::running && !former.directories().is_removed() &&
         former.options().introduces && former.options().version >= raft::kWholeRaftSince;
}

/// What `node` lacks that the leader has, in a sentence; empty: nothing.
std::string behind(const World& world, NodeId node, const RaftView& leader) {
  const auto raft = world.raft(node);
  if (!world.is_up(node) || !raft) return fmt::format("n{} is not up", node.value);
  if (world.host(node).comes_back) return fmt::format("n{} is about to stop", node.value);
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
  if (world.host(node).node.applied_index() != raft->commit) {
    return fmt::format("n{} has applied up to {} of {}", node.value,
                       world.host(node).node.applied_index().value, raft->commit.value);
  }
  return {};
}

/// A node whose disk keeps a fault may lead as long as nothing needs its disk. serves_writes()
/// checks that the cluster works all the same.
bool can_lead(const World& world, NodeId leader) {
  const LastingFault lasting = world.host(leader).lasting;
  return lasting == LastingFault::none || lasting == LastingFault::disk_full ||
         lasting == LastingFault::disk_stalled;
}

/// Whether nothing keeps `leader` from repairing the node.
bool is_due_for_repair(const World& world, NodeId node, NodeId leader) {
  const Host& host = world.host(node);
  if (!host.node.is_whole() || !world.members().has(node)) return false;
  if (!host.node.whole().is_repairing() || host.misled || world.is_left_out(node)) return false;
  if (world.is_left_out(leader) || !world.node(leader).can_compact()) return false;
  return !host.node.whole().directories().refuses(leader) &&
         !world.node(leader).directories().refuses(node);
}

/// A node with a damaged value cannot compare its state. The only member has no need to.
bool abstains(const World& world, NodeId node) {
  if (world.members().ids().size() == 1) return false;
  return world.host(node).disk.was_harmed() && world.node(node).comparison().has_abstained();
}

/// A node that refuses its directory has no state, and neither has a wiped node that stays down.
bool has_majority(const World& world, Planted state) {
  return world.members().holds_for_majority([&](NodeId node) {
    const Host& host = world.host(node);
    if (host.given_up || abstains(world, node)) return false;
    return (world.is_up(node) || !host.wiped) && planted_in(host) == state;
  });
}

/// A missing key shows in the hash of every slice. The dispute stays on the first of them, so it
/// can hide that the nodes with the key have different values.
bool seems_to_have_majority(const World& world, NodeId node) {
  const auto has_key = [&](NodeId id) { return planted_in(world.host(id)) != Planted::absent; };
  return has_key(node) && world.members().holds_for_majority(has_key);
}

/// What is wrong with the state of `node`, in a sentence; empty: nothing.
std::string state_apart(const World& world, NodeId node, NodeId leader) {
  if (world.options().protocol) return {};
  if (is_split(world)) {
    const node::Comparison& compared = world.node(node).comparison();
    if (compared.is_in_doubt()) return {};
    if (compared.is_disputed() && seems_to_have_majority(world, node)) return {};
    return fmt::format("no state has a majority, but n{} does not say so", node.value);
  }
  if (planted_in(world.host(node)) == planted_in(world.host(leader))) return {};
  // The scrub, which would find that damage, waits for all members.
  const bool scrubs = core_size(world) == world.member_ids().size();
  if (!scrubs && abstains(world, has_rare_state(world, leader) ? leader : node)) return {};
  return fmt::format("n{} and the leader have different states", node.value);
}

/// A former leader may have filled a narrow link for seconds. Its questions wait behind that.
bool has_backlog(const World& world, NodeId from, NodeId to) {
  return from != to && world.links().network().busy_until(from, to) >
                           world.now() + world.options().node.heartbeat_interval;
}

}  // namespace

std::string unrest_of_nodes(const World& world) {
  const NodeId leader = world.leader();
  if (leader.nobody()) return "there is no leader";
  if (!can_lead(world, leader)) {
    return fmt::format("the leader, n{}, {}", leader.value, phrase_of(world.host(leader).lasting));
  }
  if (!world.members().votes(leader)) {
    return fmt::format("n{} leads, and is no voter", leader.value);
  }
  if (const raft::Raft* raft = world.host(leader).node.raft()) {
    if (raft->is_changing()) return "a change of the members is under way";
    if (!raft->transferee().nobody()) return "the leader hands over";
  }
  const RaftView leading = *world.raft(leader);
  for (u32 id = 1; id <= world.size(); ++id) {
    if (misses_its_removal(world, NodeId{id})) {
      return fmt::format("n{} does not know of its removal", id);
    }
    if (is_due_for_repair(world, NodeId{id}, leader)) return fmt::format("n{} is not repaired", id);
    if (!is_in_core(world, NodeId{id})) continue;
    if (auto why = behind(world, NodeId{id}, leading); !why.empty()) return why;
    if (auto why = state_apart(world, NodeId{id}, leader); !why.empty()) return why;
    if (has_backlog(world, NodeId{id}, leader)) return fmt::format("the link of n{} is full", id);
  }
  return {};
}

std::string unrest(const World& world) {
  std::string why = unrest_of_nodes(world);
  if (why.empty() && !world.clients().done()) why = "clients still wait for answers";
  return why;
}

bool has_rare_state(const World& world, NodeId node) {
  return !has_majority(world, planted_in(world.host(node)));
}

bool is_split(const World& world) {
  constexpr std::array kStates{Planted::right, Planted::wrong, Planted::absent};
  return any_has_diverged(world) &&
         std::ranges::none_of(kStates, [&](Planted state) { return has_majority(world, state); });
}

}  // namespace snowflk::sim

#include "sim/systems/full/converge/operator_duties.hpp"

#include <algorithm>
#include <vector>

#include "core/node/audit/comparison.hpp"
#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/systems/full/converge/converge.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Returns true if the node has yet to finish booting from a wiped or rolled-back directory.
bool starts_with_new_directory(const World& world, NodeId node) {
  const Host& host = world.host(node);
  if ((!(host.wiped && host.starts_with_bootstrap) && !host.rolled_back) ||
      host.rejected_directory) {
    return false;
  }
  return !world.is_up(node) || host.node->phase() == node::Phase::booting;
}

}  // namespace

bool upgrade_outdated_members(RunState& run) {
  if (!run.world.healing().may_have_outdated_members()) return true;
  u16 target_version = 0;
  for (const NodeId id : run.world.nodes()) {
    target_version = std::max(target_version, run.world.host(id).newest_version);
  }
  for (const NodeId id : run.world.nodes()) {
    const bool is_older = run.world.host(id).next_version < target_version;
    if (is_older && !run.world.has_permanent_fault(id)) run.controls().upgrade(id, target_version);
  }
  return run.run_scripted_events();
}

bool stop_outdated_state_machines(RunState& run) {
  bool stopped_any = false;
  for (const NodeId id : run.world.nodes()) {
    if (!run.world.is_up(id) ||
        !run.world.host(id).replica().runs_older_state_machine(run.world.options())) {
      continue;
    }
    if (run.world.has_permanent_fault(id)) continue;
    run.controls().upgrade(id, run.world.host(id).next_version);
    stopped_any = true;
  }
  return !stopped_any || run.run_scripted_events();
}

bool admit_new_directories(RunState& run, VirtualTime limit) {
  constexpr Duration kRetryInterval = milliseconds(500);
  for (const NodeId node : run.world.nodes()) {
    if (run.world.has_permanent_fault(node) || !run.world.members().has(node)) continue;
    while (starts_with_new_directory(run.world, node) && run.world.now() < limit) {
      if (!run.run_for(kRetryInterval)) return false;
    }
    while (waits_for_replacement(run.world, node) && majority_is_possible(run.world)) {
      if (run.world.now() >= limit) return true;  // await_quiescence() reports the failure.
      request_member_replace(run.world, run.controls(), node, directory_of(run.world, node));
      if (!run.run_for(kRetryInterval)) return false;
      // Committing the replacement may require sending a snapshot, which a leader does not do while
      // it suspects divergence.
      if (waits_for_replacement(run.world, node) && !resolve_divergence(run)) return false;
    }
  }
  return true;
}

namespace {

bool needs_snapshot(const World& world, NodeId node, NodeId leader) {
  const LogIndex first = full_node(world, leader).raft()->log().first_index();
  return full_node(world, node).is_repairing() ||
         full_node(world, node).applied_index().next() < first;
}

bool any_needs_snapshot(const World& world, NodeId leader) {
  return std::ranges::any_of(world.member_ids(), [&](NodeId node) {
    return world.is_up(node) && !world.has_permanent_fault(node) &&
           needs_snapshot(world, node, leader);
  });
}

/// Selects the diverged nodes to stop, always leaving a majority running.
std::vector<NodeId> nodes_to_stop(const World& world, NodeId leader) {
  // Nodes that wait for a snapshot may agree with each other, but cannot outvote their leader.
  const bool leader_may_be_outvoted = world.members().holds_for_majority(
      [&](NodeId node) { return node != leader && !needs_snapshot(world, node, leader); });
  std::vector<NodeId> diverged_nodes;
  for (const NodeId node : world.member_ids()) {
    const bool has_corrupted_key = canary_key_state(world.host(node)) != CanaryKeyState::right;
    if (has_minority_state(world, node) &&
        ((node == leader && leader_may_be_outvoted) || has_corrupted_key)) {
      diverged_nodes.push_back(node);
    }
  }
  const auto keeps_running = [&](NodeId node) {
    return std::ranges::count(diverged_nodes, node) == 0;
  };
  while (!world.members().holds_for_majority(keeps_running)) diverged_nodes.pop_back();
  return diverged_nodes;
}

}  // namespace

bool resolve_divergence(RunState& run) {
  const World& world = run.world;
  const NodeId leader = world.leader();
  if (leader.nobody() || !full_node(world, leader).comparison().is_state_suspect()) return true;
  if (no_state_has_majority(world) && !any_needs_snapshot(world, leader)) return true;
  if (why_nodes_not_quiescent(world).empty()) {
    return true;  // A restart would only disturb the clients.
  }
  const auto diverged_nodes =
      no_state_has_majority(world) ? std::vector<NodeId>{} : nodes_to_stop(world, leader);
  for (const NodeId node : diverged_nodes) run.controls().crash(node, CrashKind::process);
  // Without a majority, only a restart with --trust-state ends the others' suspicion of divergence.
  for (const NodeId node : world.member_ids()) {
    if (!world.is_up(node) || !full_node(world, node).comparison().is_state_suspect()) continue;
    if (std::ranges::find(diverged_nodes, node) != diverged_nodes.end()) continue;
    run.controls().crash(node, CrashKind::process);
    if (!run.run_for(milliseconds(1))) return false;  // A node that is still up ignores a restart.
    run.controls().host(node).starts_with_trust_state = true;
    run.controls().restart(node);
  }
  if (!run.run_for(world.options().node.election_timeout_max * 16)) return false;
  for (const NodeId node : diverged_nodes) run.controls().restart(node);
  return run.run_scripted_events();
}

}  // namespace snowflk::sim::scenario

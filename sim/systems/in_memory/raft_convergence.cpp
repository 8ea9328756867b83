#include "sim/systems/in_memory/raft_convergence.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/in_memory/in_memory_node.hpp"
#include "sim/systems/raft/liveness.hpp"

namespace snowflk::sim::scenario {
namespace {

// Checks that a leader is not deposed while there are no faults. Runs on the world itself, not a
// copy, because user code may not be copyable. Does not verify stability during faults.

/// A message or sync left over from the fault phase may reveal a later term or delay a heartbeat.
bool has_pending_fault_phase_events(const World& world, EventId fault_free_since) {
  return std::ranges::any_of(
      world.schedule().events_in_order(), [&](const ScheduledEvent& pending) {
        return (pending.kind == EventKind::datagram || pending.kind == EventKind::disk_done) &&
               pending.cause.value <= fault_free_since.value;
      });
}

/// Returns the node that deposed `leader` (itself, if it stepped down), or NodeId{} if none did.
NodeId find_deposing_node(const World& world, NodeId leader, Term term) {
  for (u32 id = 1; id <= world.size(); ++id) {
    if (!world.has_permanent_fault(NodeId{id}) && world.raft(NodeId{id})->term != term) {
      return NodeId{id};
    }
  }
  return world.raft(leader)->role == raft::Role::leader ? NodeId{} : leader;
}

/// Returns true if no remaining fault or delayed message could depose the leader.
/// REQUIRES: the cluster is quiescent, and latencies have been minimal since event
/// `fault_free_since`.
bool leader_must_remain_stable(const World& world, EventId fault_free_since) {
  // A node that can send but not receive may still disrupt the leader.
  const bool all_can_receive = std::ranges::none_of(world.nodes(), [&](NodeId id) {
    return world.host(id).permanent_fault == PermanentFault::deaf;
  });
  return all_can_receive && !has_pending_fault_phase_events(world, fault_free_since);
}

/// Reports a violation unless `leader` still leads `term`.
Finding check_stable_leader(const World& world, NodeId leader, Term term) {
  const NodeId deposing_node = find_deposing_node(world, leader, term);
  if (deposing_node.nobody()) return std::nullopt;
  const Host& host = world.host(deposing_node);
  const Duration time_since_contact =
      host.clock.monotonic(world.now()) -
      dynamic_cast<const InMemoryNode&>(*host.node).last_frame_time_from(leader);
  const std::string cause_text =
      deposing_node == leader
          ? "it gave up its leadership"
          : fmt::format("node {} began term {}, {} ms after it last heard from node {}",
                        deposing_node.value, world.raft(deposing_node)->term.value,
                        time_since_contact.value / milliseconds(1).value, leader.value);
  return violation_of(
      "stable_leader",
      fmt::format("node {} led term {} and nothing failed, but {} (at {})", leader.value,
                  term.value, cause_text, text_of(Instant{world.now().value})));
}

bool check_leader_stays(RunState& run, EventId fault_free_since) {
  constexpr i64 kObservedElectionTimeouts = 4;
  const World& world = run.world;
  if (!leader_must_remain_stable(world, fault_free_since)) {
    run.checks->checked().skip("stable_leader", SkipReason::other_faults);
    return true;
  }
  run.checks->checked().note("stable_leader");
  const NodeId leader = world.leader();
  const Term term = world.raft(leader)->term;
  const VirtualTime end = world.now() + world.options().scope.scaled_timeout(
                                            world.options().node.election_timeout_max) *
                                            kObservedElectionTimeouts;
  while (!run.violation && run.advance(end)) {
    run.violation = check_stable_leader(world, leader, term);
  }
  return !run.violation;
}

/// Returns "" if all healthy nodes are followers in the leader's term, or else the reason.
std::string why_no_stable_leader(const World& world) {
  const NodeId leader = world.leader();
  if (leader.nobody()) return "there is no leader";
  for (const NodeId node : world.nodes()) {
    if (node == leader || !is_participant(world, node)) continue;
    const auto raft = world.raft(node);
    if (raft && raft->term == current_leader_term(world) && raft->role == raft::Role::follower) {
      continue;
    }
    return "n" + text_of(node) + " is not a follower in the term of the leader, n" +
           text_of(leader);
  }
  return {};
}

/// Waits until all nodes follow one leader for two heartbeats. The extra wait is needed because an
/// election timer set before the faults were healed may still fire.
bool await_stable_leader(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  for (Term observed_leader_term; observed_leader_term != current_leader_term(world) ||
                                  !why_no_stable_leader(world).empty();) {
    const std::string why = why_no_stable_leader(world);
    if (world.now() >= limit) {
      return report_convergence_failure(
          run, why.empty() ? "no node remains leader for long enough" : why);
    }
    observed_leader_term = why.empty() ? current_leader_term(world) : Term{};
    const WorldOptions& options = world.options();
    if (!run.run_for(options.scope.scaled_timeout(options.node.heartbeat_interval * 2))) {
      return false;
    }
  }
  run.checks->checked().note("convergence");
  run.narrate("all nodes follow n" + text_of(world.leader()));
  return true;
}

}  // namespace

bool in_memory_raft_converges(RunState& run, VirtualTime limit,
                              bool (*check_serving)(RunState&, VirtualTime)) {
  const WorldOptions& options = run.world.options();
  minimize_latency(run.change());
  run.change().cap_client_think_time(options.node.heartbeat_interval);
  const EventId fault_free_since{run.world.counters().events};
  if (!majority_is_possible(run.world)) {
    return await_quiescence(run, limit) && check_quorum_loss_is_justified(run);
  }
  if (options.scope.stage == Stage::elections) {
    return await_stable_leader(run, limit) && check_leader_stays(run, fault_free_since);
  }
  if (!check_serving(run, limit)) return false;
  report_quiescence(run);
  return check_leader_stays(run, fault_free_since);
}

}  // namespace snowflk::sim::scenario

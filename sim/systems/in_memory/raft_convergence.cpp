#include "sim/systems/in_memory/raft_convergence.hpp"

#include "sim/check/convergence/participants.hpp"
#include "sim/systems/in_memory/stable_leader.hpp"
#include "sim/systems/raft/await_quiescence.hpp"

namespace snowflk::sim::scenario {
namespace {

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

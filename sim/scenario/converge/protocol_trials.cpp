#include "sim/scenario/converge/protocol_trials.hpp"

#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/stable_leader.hpp"
#include "sim/scenario/converge/final_reads.hpp"
#include "sim/scenario/converge/final_writes.hpp"
#include "sim/scenario/converge/find_rest.hpp"

namespace snowflk::sim::scenario {
namespace {

bool leader_stays(RunState& run, EventId calm_since) {
  constexpr i64 kCalmTimeouts = 4;
  const World& world = run.world;
  if (!leader_must_stay(world, calm_since)) {
    run.checks.judged().excuse("stable_leader", Excuse::other_faults);
    return true;
  }
  run.checks.judged().note("stable_leader");
  const NodeId leader = world.leader();
  const Term term = world.raft(leader)->term;
  const VirtualTime end = world.now() + world.options().node.election_timeout_max * kCalmTimeouts;
  while (!run.violation && run.advance(end)) run.violation = stable_leader(world, leader, term);
  return !run.violation;
}

}  // namespace

bool protocol_converges(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  hasten(run.change());
  run.change().hurry_clients(options.node.heartbeat_interval);
  const EventId calm_since{run.world.counters().events};
  if (!majority_is_possible(run.world)) return find_rest(run, limit) && is_excused(run);
  const bool needs_write = options.raft != nullptr || anybody_is_left_out(run.world);
  // Logs can be equal while election timers still run from before the healing. A write resets them,
  // and so does a round of heartbeats.
  if (!needs_write && !run.run_for(options.node.heartbeat_interval * 2)) return false;
  if (!(needs_write ? rests_after_write : find_rest)(run, limit)) return false;
  const bool reads = options.raft == nullptr && options.workload.clients > 0;
  if (reads && !final_reads(run, limit)) return false;
  say_rest(run);
  return leader_stays(run, calm_since);
}

}  // namespace snowflk::sim::scenario

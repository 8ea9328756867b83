#include "sim/scenario/converge/final_reads.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/check/convergence/answered_reads.hpp"
#include "sim/check/convergence/participants.hpp"
#include "sim/scenario/converge/find_rest.hpp"

namespace snowflk::sim::scenario {
namespace {

bool all_follow(const World& world, NodeId leader) {
  return std::ranges::all_of(world.nodes(), [&](NodeId node) {
    if (!is_in_core(world, node)) return true;
    const auto raft = world.raft(node);
    if (!raft || leader.nobody() || raft->leader != leader) return false;
    // A node may notice late that its leader has lost its power. The leader, which has started
    // again, ignores it until it has introduced itself on a new stream.
    return world.options().protocol || !world.node(leader).options().introduces || node == leader ||
           world.links().streams().stands(node, leader);
  });
}

/// A sum that changes when a node starts again, as after a repair.
u64 incarnations(const World& world) {
  u64 sum = 0;
  for (const NodeId node : world.nodes()) sum += world.node(node).incarnation().value;
  return sum;
}

}  // namespace

bool final_reads(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  const VirtualTime settled =
      limit - options.converge_within + options.node.election_timeout_max * 2;
  for (;;) {
    const u32 core = core_size(run.world);
    const NodeId leader = run.world.leader();
    const bool core_leads = leader.value != 0 && is_in_core(run.world, leader);
    const Term term = leading_term(run.world);
    const u64 started = options.node.repairs ? incarnations(run.world) : 0;
    const bool soon = run.world.now() < settled;
    const bool followed = all_follow(run.world, leader);
    run.change().begin_final_reads(std::max(Duration{0}, limit - run.world.now()));
    if (!find_rest(run, limit)) return false;
    if (options.safety_only || !core_leads || core_size(run.world) != core) return true;
    const auto read = unanswered_read(run.world);
    if (!read) return true;
    const bool repaired = options.node.repairs && incarnations(run.world) != started;
    const bool changed = repaired || !followed || leading_term(run.world) != term;
    if (soon || (changed && run.world.now() < limit)) continue;
    run.fail(ViolationKind::liveness, "serving",
             fmt::format("the cluster was at rest, but n{} did not answer operation {}",
                         read->node.value, read->operation.value + 1));
    return false;
  }
}

}  // namespace snowflk::sim::scenario

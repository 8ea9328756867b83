#include "sim/check/convergence/participants.hpp"

#include <algorithm>
#include "sim/check/convergence/rules.hpp"

namespace snowflk::sim {

bool is_able(const World& world, NodeId node) {
  return !rules_of(world).refuses(world, node) && !world.is_left_out(node);
}

bool is_in_core(const World& world, NodeId node) {
  return world.members().has(node) && is_able(world, node);
}

u32 core_size(const World& world) {
  u32 core = 0;
  for (const NodeId node : world.nodes()) core += is_in_core(world, node) ? 1U : 0U;
  return core;
}

bool majority_is_possible(const World& world) {
  u32 able = 0;
  for (const NodeId node : world.nodes()) able |= is_able(world, node) ? 1U << (node.value - 1) : 0;
  return world.is_majority(able);
}

bool all_have_started(const World& world) {
  return std::ranges::all_of(world.nodes(), [&](NodeId node) {
    return !is_in_core(world, node) || (world.is_up(node) && world.raft(node));
  });
}

bool anybody_is_left_out(const World& world) {
  return std::ranges::any_of(world.nodes(), [&](NodeId id) { return world.is_left_out(id); });
}

Term leading_term(const World& world) {
  const NodeId leader = world.leader();
  return leader.nobody() ? Term{} : world.raft(leader)->term;
}

}  // namespace snowflk::sim

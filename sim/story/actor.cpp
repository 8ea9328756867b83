#include "sim/story/actor.hpp"

#include "sim/world/world.hpp"

namespace snowflk::sim::story {

Standing standing_in(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return Standing::follower;
    case raft::Role::pre_candidate: return Standing::pre_candidate;
    case raft::Role::candidate: return Standing::candidate;
    case raft::Role::leader: return Standing::leader;
  }
  return Standing::down;
}

std::string_view name_of(Standing standing) {
  switch (standing) {
    case Standing::down: return "down";
    case Standing::paused: return "paused";
    case Standing::booting: return "booting";
    case Standing::waiting: return "waiting";
    case Standing::learner: return "learner";
    case Standing::removed: return "removed";
    case Standing::refusing: return "refusing";
    case Standing::up: return "up";
    case Standing::follower: return "follower";
    case Standing::pre_candidate: return "pre-candidate";
    case Standing::candidate: return "candidate";
    case Standing::leader: return "leader";
  }
  return "?";
}

Actor actor_of(const World& world, NodeId node) {
  Actor actor;
  actor.node = node;
  if (node.nobody()) return actor;
  const SimNode& state = *world.host(node).node;
  actor.source = &state;
  actor.core = state.raft();
  actor.state_differs = state.status().state_differs;
  actor.disk = &world.host(node).disk;
  actor.raft = state.view();
  if (actor.raft) actor.term = actor.raft->term;
  if (state.phase() == node::Phase::refusing) {
    actor.standing = Standing::refusing;
  } else if (!world.is_up(node)) {
    actor.standing = Standing::down;
  } else if (world.is_paused(node)) {
    actor.standing = Standing::paused;
  } else {
    actor.standing = actor.raft ? standing_in(actor.raft->role) : Standing::up;
    state.describe_role(actor);
  }
  return actor;
}

}  // namespace snowflk::sim::story

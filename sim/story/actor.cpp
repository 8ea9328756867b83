#include "sim/story/actor.hpp"

#include "sim/world/world.hpp"

namespace snowflk::sim::story {

DisplayRole display_role_of(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return DisplayRole::follower;
    case raft::Role::pre_candidate: return DisplayRole::pre_candidate;
    case raft::Role::candidate: return DisplayRole::candidate;
    case raft::Role::leader: return DisplayRole::leader;
  }
  return DisplayRole::down;
}

std::string_view name_of(DisplayRole standing) {
  switch (standing) {
    case DisplayRole::down: return "down";
    case DisplayRole::paused: return "paused";
    case DisplayRole::booting: return "booting";
    case DisplayRole::waiting: return "waiting";
    case DisplayRole::learner: return "learner";
    case DisplayRole::removed: return "removed";
    case DisplayRole::refusing: return "refusing";
    case DisplayRole::up: return "up";
    case DisplayRole::follower: return "follower";
    case DisplayRole::pre_candidate: return "pre-candidate";
    case DisplayRole::candidate: return "candidate";
    case DisplayRole::leader: return "leader";
  }
  return "?";
}

Actor actor_of(const World& world, NodeId node) {
  Actor actor;
  actor.node = node;
  if (node.nobody()) return actor;
  const Host& host = world.host(node);
  actor.source = &host.description();
  actor.core = host.replica().raft();
  actor.state_differs = actor.source->status().state_differs;
  actor.disk = &host.disk;
  actor.raft = host.replica().view();
  if (actor.raft) actor.term = actor.raft->term;
  if (host.node->phase() == node::Phase::refusing) {
    actor.standing = DisplayRole::refusing;
  } else if (!world.is_up(node)) {
    actor.standing = DisplayRole::down;
  } else if (world.is_paused(node)) {
    actor.standing = DisplayRole::paused;
  } else {
    actor.standing = actor.raft ? display_role_of(actor.raft->role) : DisplayRole::up;
    actor.source->describe_role(actor);
  }
  return actor;
}

}  // namespace snowflk::sim::story

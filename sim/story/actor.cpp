#include "sim/story/actor.hpp"

#include "core/node/membership/member_directories.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::story {

Standing standing_of(const node::Node& node) {
  if (node.phase() == node::Phase::waiting) return Standing::waiting;
  if (node.raft() == nullptr) return Standing::booting;
  const raft::Member* self = node.members().find(node.options().self);
  // A newcomer is not listed until it has the entry that added it.
  const bool learns =
      self == nullptr ? node.options().self > node.members().highest() : !self->votes();
  switch (node.raft()->role()) {
    case raft::Role::follower:
      if (node.directories().is_removed()) return Standing::removed;
      return learns ? Standing::learner : Standing::follower;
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
  const node::Node& state = world.node(node);
  actor.state = &state;
  actor.disk = &world.host(node).disk;
  const raft::Raft* raft = state.raft();
  if (raft != nullptr) actor.term = raft->hard_state().current_term;
  if (state.phase() == node::Phase::refusing) {
    actor.standing = Standing::refusing;
  } else if (!world.is_up(node)) {
    actor.standing = Standing::down;
  } else if (world.is_paused(node)) {
    actor.standing = Standing::paused;
  } else {
    actor.standing = standing_of(state);
  }
  return actor;
}

}  // namespace snowflk::sim::story

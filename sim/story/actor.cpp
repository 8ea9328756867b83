#include "sim/story/actor.hpp"

#include "core/node/membership/member_directories.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::story {
namespace {

Standing standing_in(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return Standing::follower;
    case raft::Role::pre_candidate: return Standing::pre_candidate;
    case raft::Role::candidate: return Standing::candidate;
    case raft::Role::leader: return Standing::leader;
  }
  return Standing::down;
}

}  // namespace

Standing standing_of(const node::Node& node) {
  if (node.phase() == node::Phase::waiting) return Standing::waiting;
  if (node.raft() == nullptr) return Standing::booting;
  const raft::Member* self = node.members().find(node.options().self);
  // A newcomer is not listed until it has the entry that added it.
  const bool learns =
      self == nullptr ? node.options().self > node.members().highest() : !self->votes();
  if (node.raft()->role() != raft::Role::follower) return standing_in(node.raft()->role());
  if (node.directories().is_removed()) return Standing::removed;
  return learns ? Standing::learner : Standing::follower;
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
  const HostedNode& state = world.host(node).node;
  if (state.is_whole()) actor.state = &state.whole();
  actor.protocol = state.protocol();
  if (actor.protocol != nullptr) actor.user = actor.protocol->user();
  actor.store = state.store();
  actor.disk = &world.host(node).disk;
  actor.raft = state.view();
  if (actor.raft) actor.term = actor.raft->term;
  if (state.phase() == node::Phase::refusing) {
    actor.standing = Standing::refusing;
  } else if (!world.is_up(node)) {
    actor.standing = Standing::down;
  } else if (world.is_paused(node)) {
    actor.standing = Standing::paused;
  } else if (actor.store != nullptr) {
    constexpr std::size_t kLabelBytesShown = 13;
    actor.standing = Standing::up;
    actor.label = printable(actor.store->label, kLabelBytesShown);
  } else {
    actor.standing = state.is_whole() ? standing_of(state.whole()) : standing_in(actor.raft->role);
  }
  return actor;
}

}  // namespace snowflk::sim::story

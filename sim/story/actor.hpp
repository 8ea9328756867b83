// The node of an event, with its role and term after the event: the columns of a line.
#pragma once

#include <string_view>

#include "core/node/api/boundary.hpp"
#include "sim/base/raft_view.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {
class SimNode;
class World;
}  // namespace snowflk::sim

namespace snowflk::sim::story {

/// The role or state of a node after an event.
enum class Standing : u8 {
  down,
  paused,
  booting,
  waiting,
  refusing,
  up,  // a node without a Raft
  follower,
  learner,
  removed,
  pre_candidate,
  candidate,
  leader
};
std::string_view name_of(Standing standing);

Standing standing_in(raft::Role role);

struct Actor {
  NodeId node;  // nobody: the world, a client or the script
  Standing standing = Standing::down;
  Term term;
  std::optional<RaftView> raft{};
  const raft::Raft* core = nullptr;  // null unless it runs core/raft
  bool state_differs = false;
  // These are null for nobody, and for a real node.
  const SimNode* source = nullptr;
  const Disk* disk = nullptr;
  std::string label{};  // shown instead of the role
};

/// As it is now. Borrows from `world`.
Actor actor_of(const World& world, NodeId node);

}  // namespace snowflk::sim::story

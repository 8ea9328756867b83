// The node on which an event happened, with its role and term afterwards. These fill the node, role
// and term columns of a story line.
#pragma once

#include <string_view>

#include "core/node/api/boundary.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {
class NodeDescription;
class World;
}  // namespace snowflk::sim

namespace snowflk::sim::story {

/// The role or state of a node after an event.
enum class DisplayRole : u8 {
  down,
  paused,
  booting,
  waiting,
  refusing,
  up,  // a running node that does not use Raft
  follower,
  learner,
  removed,
  pre_candidate,
  candidate,
  leader
};
std::string_view name_of(DisplayRole standing);

DisplayRole display_role_of(raft::Role role);

struct Actor {
  NodeId node;  // unset for events of the network, a client or the script
  DisplayRole standing = DisplayRole::down;
  Term term;
  std::optional<RaftView> raft{};
  const raft::Raft* core = nullptr;  // null unless the node runs the built-in Raft
  bool state_differs = false;
  // Both are null if `node` is unset or is a real node.
  const NodeDescription* source = nullptr;
  const Disk* disk = nullptr;
  std::string label{};  // shown instead of the role
};

/// Returns the node's current state. The result points into `world`.
Actor actor_of(const World& world, NodeId node);

}  // namespace snowflk::sim::story

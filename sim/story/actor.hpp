// The node of an event, with its role and term after the event: the columns of a line.
#pragma once

#include <string_view>

#include "core/node/node.hpp"
#include "sim/base/raft_view.hpp"
#include "sim/disk/disk.hpp"

namespace snowflk::sim {
class ProtocolNode;
class UserNode;
class World;
struct StoreFront;
}  // namespace snowflk::sim

namespace snowflk::sim::story {

/// The role or state of a node after an event.
enum class Standing : u8 {
  down,
  paused,
  booting,
  waiting,
  refusing,
  up,  // a node of a user's store
  follower,
  learner,
  removed,
  pre_candidate,
  candidate,
  leader
};
std::string_view name_of(Standing standing);

/// Of a node whose process runs, and which does not refuse.
Standing standing_of(const node::Node& node);

struct Actor {
  NodeId node;  // nobody: the world, a client or the script
  Standing standing = Standing::down;
  Term term;
  std::optional<RaftView> raft{};
  // A node has one of these two.
  const node::Node* state = nullptr;
  const ProtocolNode* protocol = nullptr;
  const Disk* disk = nullptr;      // null: nobody
  const UserNode* user = nullptr;  // if the node runs a user's Raft or store
  const StoreFront* store = nullptr;
  std::string label{};  // that a store shows while it is up
};

/// As it is now. Borrows from `world`.
Actor actor_of(const World& world, NodeId node);

}  // namespace snowflk::sim::story

// The node on which an event happened, with its role and term afterwards. These fill the node, role
// and term columns of a story line.
#pragma once

#include <string>
#include <string_view>

#include "core/io/boundary.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/engine/disk/disk.hpp"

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

// Describes log entries.

/// Describes an entry: "no-op", or its command read from memory or disk ("command" if unreadable).
/// REQUIRES: `actor` is running Raft and has the entry.
std::string describe_log_entry(const Actor& actor, LogIndex index);
/// Describes a range of entries, such as "entries 3 to 4: no-op, SET x \"1\"". Long ranges are
/// elided. REQUIRES: `actor` is running Raft and has the entries.
std::string describe_log_entries(const Actor& actor, LogIndex first, LogIndex last);

}  // namespace snowflk::sim::story

// Simulates the `snowflk member` commands for replacing a lost disk and adding a node.
#pragma once

#include "sim/engine/world/script_controls.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

/// Returns true if `node` lost its data directory and is waiting for the new one to be admitted.
bool waits_for_replacement(const World& world, NodeId node);

/// The id of the node's current or most recent data directory.
u64 directory_of(const World& world, NodeId node);

/// Sends RAFT.REPLACE for `node` and `directory` to another member. Returns false if none is
/// available.
bool request_member_replace(const World& world, ScriptControls controls, NodeId node,
                            u64 directory);

/// Returns true if `node` is waiting to join and has persisted its directory id.
bool is_ready_to_join(const World& world, NodeId node);

/// Appends one clause of a RAFT.CHANGE command. `verb` is add, promote, remove or address.
void append_member_change_clause(const World& world, std::string_view verb, NodeId node,
                                 std::vector<std::string>& words);

/// Returns true if `words` is a RAFT.CHANGE that adds a node with the wrong directory id.
bool adds_wrong_directory(const World& world, std::span<const std::string_view> words);

/// Returns true if `words` is a RAFT.CHANGE that adds a node whose directory id is only in memory.
/// A crash would give that node another id, which the cluster would then reject.
bool adds_unstored_directory(const World& world, std::span<const std::string_view> words);

}  // namespace snowflk::sim

// What an operator does with `snowflk member`, about a lost disk or a joining node.
#pragma once

#include "sim/world/script/script_controls.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether `node` waits with a new directory, because its old one was lost.
bool waits_for_replacement(const World& world, NodeId node);

/// The id of the directory that `node` has, or last had.
u64 directory_of(const World& world, NodeId node);

/// Asks another node to admit `directory` as that of `node`. False: no other node serves.
bool ask_to_replace(const World& world, ScriptControls controls, NodeId node, u64 directory);

/// Whether `node` shows a directory that an entry can name.
bool can_be_added(const World& world, NodeId node);

/// Appends the words of one change of RAFT.CHANGE. `verb`: add, promote, remove or address.
void append_change(const World& world, std::string_view verb, NodeId node,
                   std::vector<std::string>& words);

/// Whether `words` are a RAFT.CHANGE that adds a node with a directory that it does not have.
bool adds_wrong_directory(const World& world, std::span<const std::string_view> words);

}  // namespace snowflk::sim

// What an operator does about a lost disk: `snowflk member replace`.
#pragma once

#include "sim/world/script_controls.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Whether `node` waits with a new directory, because its old one was lost.
bool waits_for_replacement(const World& world, NodeId node);

/// The id of the directory that `node` has, or last had.
u64 directory_of(const World& world, NodeId node);

/// Asks another node to admit `directory` as that of `node`. False: no other node serves.
bool ask_to_replace(const World& world, ScriptControls controls, NodeId node, u64 directory);

}  // namespace snowflk::sim

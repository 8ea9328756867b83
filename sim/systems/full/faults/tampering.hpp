// Faults that checksums cannot detect: rolling a data directory back to an older copy, and silently
// changing a node's state.
//
// State changes affect only a dedicated key that no client reads, so the history stays
// linearizable.
#pragma once

#include <array>
#include <string_view>

#include "sim/engine/nodes/host.hpp"

namespace snowflk::sim {

class World;

/// Saves a point-in-time copy of the data directory, like a VM snapshot. The node may be running.
void copy_directory(Host& node_host);
/// Restores the saved copy. REQUIRES: a copy exists and the node is down.
void roll_back(Host& node_host);
/// Returns true if another node is leader and both run a release that supports state comparison.
bool can_compare_state_with_leader(const World& world, const Host& node_host);
/// Returns true if the cluster would detect a rollback to the saved copy. An undetected rollback is
/// outside the fault model (docs/run/SERVER.md), and so is one after which a delayed request could
/// make the node vote again in a forgotten term.
bool would_detect_rollback(const World& world, const Host& node_host);

/// The canary key, which divergence faults corrupt.
inline constexpr std::string_view kCanaryKey = "planted";
/// Writes the key twice, so that the log holds an overwritten value next to the correct one.
inline constexpr std::array<std::string_view, 5> kCanaryWriteCommand{"MSET", kCanaryKey, "wrong",
                                                                     kCanaryKey, "right"};
enum class CanaryKeyState : u8 { right, wrong, absent };
/// The node's current or most recent value for `kCanaryKey`.
CanaryKeyState canary_key_state(const Host& node_host);
/// Points the key at its overwritten value, or deletes the key if a merge has removed that value.
/// Returns false if the node is down, is merging, or does not have the correct value.
bool diverge(Host& node_host);
/// Returns true if diverge() has changed any node. Snapshots may have spread the change.
bool any_node_has_diverged(const World& world);

}  // namespace snowflk::sim

// Faults that no checksum shows: a directory is set back to an older copy, or a state changes.
//
// The changed state is that of a key which no client reads, so the history stays as it must be.
#pragma once

#include <array>
#include <string_view>

#include "sim/world/nodes/host.hpp"

namespace snowflk::sim {

class World;

/// Copies the directory as a snapshot of a virtual machine does, also while the node runs.
void copy_directory(Host& at);
/// Puts the copy back. REQUIRES: there is one, and the node is down.
void roll_back(Host& at);
/// Whether another node leads, and both run a release that compares what they hold.
bool is_audited(const World& world, const Host& at);
/// Whether the cluster would notice a rollback to the node's older copy. An unnoticed one can break
/// any promise (docs/run/SERVER.md), and so can a node that is asked for its vote in a term that it
/// has forgotten.
bool would_notice_copy(const World& world, const Host& at);

inline constexpr std::string_view kPlantedKey = "planted";
/// Writes that key. The log keeps both values side by side; the second one counts.
inline constexpr std::array<std::string_view, 5> kPlantingCommand{"MSET", kPlantedKey, "wrong",
                                                                  kPlantedKey, "right"};
enum class Planted : u8 { right, wrong, absent };
/// What the node has, or last had, for that key.
Planted planted_in(const Host& at);
/// The key gets its first value back or, if that has been merged away, is lost. False: the node
/// does not run, does not have the right value, or is merging files.
bool diverge(Host& at);
/// Whether diverge() has changed any node. Snapshots may have taken that to others.
bool any_has_diverged(const World& world);
/// Whether diverge() has changed a node whose options do not let it find or repair that.
bool divergence_must_stay(const World& world);

}  // namespace snowflk::sim

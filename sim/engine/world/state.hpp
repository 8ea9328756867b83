// Hashes, compares and dumps the complete state of a world: nodes, disks, event queue and PRNGs.
//
// This differs from `World::digest()`, which hashes all inputs and effects so far. Two worlds can
// reach the same state through different histories.
#pragma once

#include <optional>
#include <string>

#include "core/base/hash.hpp"
#include "sim/engine/state/visitor.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::state {

Digest digest_of(const World& world);
Digest digest_of(const Disk& disk);

/// Appends one line per field, such as "n2.node.raft.commit_index = 17". Byte strings are shown as
/// a length and a hash.
void append_state_dump(std::string& out, const World& world);

/// Whether both worlds have the same state and history, and so will behave identically.
bool equal(const World& a, const World& b);

/// The first field that differs between two dumps from `append_state_dump()`.
struct Difference {
  std::string part;
  std::string a;  // the value in the first dump; empty if the field is missing
  std::string b;
};
/// Compares two state dumps. Returns nullopt if they are equal.
std::optional<Difference> first_difference(std::string_view a, std::string_view b);

}  // namespace snowflk::sim::state

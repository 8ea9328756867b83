// Digests, compares and lists the whole state of a world: nodes, disks, queue and generators.
//
// World::digest() is another digest. It covers all inputs and effects so far, and two worlds can
// reach the same state in different ways.
#pragma once

#include <optional>
#include <string>

#include "core/base/hash.hpp"
#include "sim/state/visitor.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::state {

Digest digest_of(const World& world);
Digest digest_of(const Disk& disk);

/// Appends one line for each part, such as "n2.node.raft.commit_index = 17". Bytes are shown as
/// their number and a hash.
void append_list(std::string& out, const World& world);

/// Whether both worlds reached the same state in the same way. If so, they go on in the same way.
bool equal(const World& a, const World& b);

/// The first part in which two lists of append_list() differ.
struct Difference {
  std::string part;
  std::string a;  // empty: it has no such part
  std::string b;
};
/// Returns nothing if the lists are equal.
std::optional<Difference> first_difference(std::string_view a, std::string_view b);

}  // namespace snowflk::sim::state

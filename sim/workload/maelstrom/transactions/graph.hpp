// Adya's graph of the dependencies between transactions, and the search for a short cycle in it.
#pragma once

#include <vector>

#include "core/base/types.hpp"

namespace snowflk::sim::maelstrom {

enum class Dependency : u8 {
  write_write,  // `to` installs the version after that of `from`.
  last_write,   // The same, known only because that version remains in the end.
  write_read,   // `to` reads the version of `from`.
  read_write,   // `to` installs the version after the one that `from` reads.
  real_time     // `from` returns before `to` begins. Either may be a point in time instead.
};

struct DependencyEdge {
  u32 from = 0;
  u32 to = 0;
  Dependency kind = Dependency::write_write;
  u32 key = 0;
  i64 value = 0;  // what `to` has written, or for write_read has read
};

struct CycleRule {
  u32 kinds = 0;  // a mask of Dependency values
  bool allows_adjacent_anti_dependencies = true;
};
constexpr u32 dependency_mask(auto... kinds) { return ((1U << static_cast<u32>(kinds)) | ...); }

/// Returns a short cycle that follows `rule`, or nothing. Takes linear time.
std::vector<DependencyEdge> find_cycle(std::span<const DependencyEdge> edges, CycleRule rule);

}  // namespace snowflk::sim::maelstrom

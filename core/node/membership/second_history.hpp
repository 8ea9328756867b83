// Recognizes a second cluster with the same id, which initial members create if they bootstrap
// again after losing their disks.
//
// The two clusters are alike in everything but their age, and either may have changed its
// membership. A node that has bootstrapped therefore stops if the other cluster has a directory
// that is older than its own (docs/adr/0019).
#pragma once

#include "core/node/membership/directory_table.hpp"

namespace snowflk::node {

/// Whether the tables disagree on the directory of every member that both list. Two members of one
/// cluster always agree on the directory of at least one of the two.
inline bool are_from_different_histories(const DirectoryTable& first,
                                         const DirectoryTable& second) {
  bool disagree = false;
  for (const bitcask::KnownDirectory& row : first.known_directories) {
    const bitcask::KnownDirectory* other = second.find(row.member);
    if (other == nullptr) continue;
    if (row.id == other->id || row.id == 0 || other->id == 0) return false;
    disagree = true;
  }
  return disagree;
}

}  // namespace snowflk::node

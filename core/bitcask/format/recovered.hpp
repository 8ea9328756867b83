// What recovery found in a directory, for the node.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::bitcask {

struct RecoveredEntry {
  Term term;
  u32 size = 0;  // of payload
  u8 kind = 0;
  SNOWFLK_STATE(term, size, kind);
  friend bool operator==(const RecoveredEntry&, const RecoveredEntry&) = default;
};

struct DerivedDurable {
  LogIndex index;
  u32 sub = 0;
  RecordLocation location;
  SNOWFLK_STATE(index, sub, location);
};

struct Recovered {
  Term term;
  NodeId vote;
  Incarnation incarnation;
  bool has_ids = false;                 // it was made by a version that knows directory_ids.hpp
  LogIndex commit;                      // entries up to here were committed, and durable here
  LogIndex floor;                       // entries up to here were compacted
  std::vector<RecoveredEntry> entries;  // those after it
  std::vector<DerivedDurable> derived;  // ascending by (index, sub), without duplicates
  /// Merged files and hints that the manifest does not list, ascending. The node discards them, or
  /// goes on with an install.
  std::vector<FoundFile> unlisted;
  SNOWFLK_STATE(term, vote, incarnation, has_ids, commit, floor, entries, derived, unlisted);
};

/// How bytes that were read differ from what was written.
SNOWFLK_ENUM(ReadFault, too_short, checksum);

}  // namespace snowflk::bitcask

// The result of recovery, from which the node initialises Raft and its state machine.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

struct RecoveredEntry {
  Term term;
  u32 size = 0;  // payload size
  u8 kind = 0;
  SNOWFLK_STATE(term, size, kind);
  friend bool operator==(const RecoveredEntry&, const RecoveredEntry&) = default;
};

struct DurableDerivedRecord {
  LogIndex index;
  u32 value_number = 0;
  RecordLocation location;
  SNOWFLK_STATE(index, value_number, location);
};

struct Recovered {
  Term term;
  NodeId vote;
  Incarnation incarnation;
  bool has_ids = false;                 // the directory has an id (directory_ids.hpp)
  LogIndex commit;                      // last index known to be committed and locally durable
  LogIndex floor;                       // last compacted index
  std::vector<RecoveredEntry> entries;  // the entries after `floor`
  std::vector<DurableDerivedRecord> derived;  // sorted and unique by (`index`, `value_number`)
  /// Merged and hint files that are not in the manifest, ascending. The node either discards them
  /// or uses them to resume an interrupted snapshot install.
  std::vector<FoundFile> unlisted;
  SNOWFLK_STATE(term, vote, incarnation, has_ids, commit, floor, entries, derived, unlisted);
};

/// Why a read failed verification.
SNOWFLK_ENUM(ReadFault, too_short, checksum);

}  // namespace snowflk::bitcask

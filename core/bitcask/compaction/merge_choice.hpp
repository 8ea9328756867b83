// Which files a merge empties: by their dead share, their size and their age.
#pragma once

#include <span>

#include "core/base/bounds.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

/// A file with records.
struct FileUse {
  u64 number = 0;  // as in a RecordLocation
  u64 bytes = 0;
  u64 live = 0;  // bytes of live records; an unsized record counts with its smallest size
  u64 records = 0;
  u64 hinted = 0;        // bytes that the live records take in a hint and its copy
  bool unsized = false;  // the exact size of some records is unknown (RecordLocation)
  bool chosen = false;
  SNOWFLK_STATE(number, bytes, live, records, hinted, unsized, chosen);
};

struct MergeRules {
  bool thorough = false;  // merge every file that is at least one eighth dead
  u64 room = UINT64_MAX;  // the most bytes to copy
  u64 small_bytes = 0;    // a file below this size is small
  u64 next_number = 0;    // of the next new file; a file's age is the distance to it
  u64 slack = 0;          // bytes that a busy node may keep beyond twice the live data; 0 when idle
  SNOWFLK_STATE(thorough, room, small_bytes, next_number, slack);
};

/// The size of a new file for so many bytes of records.
u64 merged_bytes(u64 records);

/// Whether the files and their hints take more than twice the live data.
bool is_crowded(std::span<const FileUse> files);

/// Sets `chosen` for as many files as one merge can empty (docs/run/STORAGE.md has the rules). Each
/// merge leaves fewer bytes or fewer files, so merges come to an end. Returns the number of records
/// to copy.
u64 choose_files(std::span<FileUse> files, const MergeRules& rules,
                 const NodeBounds& bounds = kShippedBounds);

/// Deselects the files with live records if there is much to copy and the slack allows it: while
/// clients write, many of those records die anyway. Returns whether it did.
bool postpone_copies(std::span<FileUse> files, const MergeRules& rules);

}  // namespace snowflk::bitcask

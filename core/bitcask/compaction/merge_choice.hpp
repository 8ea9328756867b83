// Merge policy: selects the input files by their fraction of dead bytes, their size and their age.
//
// An automatic merge selects these data files, emptiest first:
// - files that are 7/8 dead;
// - half-dead files, while data files total more than twice the live records;
// - half-dead files that are old (followed by 16 times as many new files as exist now);
// - on an idle node, quarter-dead files, while data and hint files exceed twice the live records;
// - small files (under 1/16 of a segment), once there are `small_files_max` (16 in production).
#pragma once

#include <span>

#include "core/base/bounds.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::bitcask {

/// Space usage of one data file.
struct FileUsage {
  u64 number = 0;  // file number, as in `RecordLocation::segment`
  u64 bytes = 0;
  u64 live = 0;  // bytes of live records; a lower bound if `has_unsized_records`
  u64 records = 0;
  u64 hint_row_bytes = 0;            // bytes that the live records take in a hint and its copy
  bool has_unsized_records = false;  // the exact size of some records is unknown (RecordLocation)
  bool is_merge_input = false;
  SNOWFLK_STATE(number, bytes, live, records, hint_row_bytes, has_unsized_records, is_merge_input);
};

struct MergePolicy {
  bool merge_aggressively = false;  // merge every file that is at least one eighth dead
  u64 copy_bytes_max = UINT64_MAX;
  u64 small_file_threshold_bytes = 0;  // size below which a file counts as small
  u64 next_number = 0;                 // next file number; a file's age is its distance from this
  /// Disk space that a busy node may use beyond twice its live data; 0 when the node is idle.
  u64 tolerated_excess_bytes = 0;
  SNOWFLK_STATE(merge_aggressively, copy_bytes_max, small_file_threshold_bytes, next_number,
                tolerated_excess_bytes);
};

/// Returns the size of a merged file that holds `records` bytes of records.
u64 merged_file_size(u64 records);

/// Whether the files and their hints take more than twice the live data.
bool exceeds_twice_live_data(std::span<const FileUsage> files);

/// Sets `is_merge_input` on the input files of the next merge.
/// Every merge reduces the number of bytes or of files, so merging terminates. Returns the number
/// of records to copy.
u64 choose_files(std::span<FileUsage> files, const MergePolicy& policy,
                 const NodeBounds& bounds = kProductionBounds);

/// Deselects files with live records if there is a lot to copy and `policy.tolerated_excess_bytes`
/// permits waiting: under write load, many of those records will be overwritten anyway. Returns
/// true if it did so.
bool postpone_copies(std::span<FileUsage> files, const MergePolicy& policy);

}  // namespace snowflk::bitcask

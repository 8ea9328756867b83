#include "core/bitcask/compaction/merge_choice.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/bitcask/format/merged_file.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kPostponedBytesMin = 32ULL << 10;
/// A file is old once its age exceeds this multiple of the file count. Its live records are then
/// unlikely to be overwritten soon.
constexpr u64 kOldFileAgeFactor = 16;

// A file is a merge candidate if at most this many eighths of it are live.
constexpr u64 kLiveEighthsDefault = 1;
constexpr u64 kLiveEighthsOldOrBloated = 4;  // bloated: over twice the live data on disk
constexpr u64 kLiveEighthsIdleAndBloated = 6;
constexpr u64 kLiveEighthsAggressive = 7;

/// Whether merging would reclaim at least an eighth of the bytes.
bool reclaims_enough(const FileUsage& usage) {
  return 8 * merged_file_size(usage.live) <= 7 * usage.bytes;
}

/// Returns the merge candidates, emptiest first. Files get cheaper to merge as their records die,
/// so most are left alone until the space is needed. `merge_small_files` includes all small files.
std::vector<FileUsage*> merge_candidates(std::span<FileUsage> files, const MergePolicy& policy,
                                         bool merge_small_files) {
  std::vector<FileUsage*> by_live_ratio;
  u64 bytes = 0;
  u64 live = 0;
  u64 hint_row_bytes = 0;
  for (FileUsage& file : files) {
    if (file.live == 0) continue;
    by_live_ratio.push_back(&file);
    bytes += file.bytes;
    live += file.live;
    hint_row_bytes += file.hint_row_bytes;
  }
  std::ranges::sort(by_live_ratio, {}, [](const FileUsage* file) {
    return std::pair{1024 * file->live / std::max<u64>(file->bytes, 1), file->number};
  });
  std::vector<FileUsage*> candidates;
  for (FileUsage* file : by_live_ratio) {
    const u64 age = policy.next_number - (file->number & ~kMergedBit);
    u64 live_eighths = bytes > 2 * live || age > kOldFileAgeFactor * files.size()
                           ? kLiveEighthsOldOrBloated
                           : kLiveEighthsDefault;
    if (policy.tolerated_excess_bytes == 0 && bytes + hint_row_bytes > 2 * live) {
      live_eighths = kLiveEighthsIdleAndBloated;
    }
    if (policy.merge_aggressively) live_eighths = kLiveEighthsAggressive;
    const bool merged_as_small =
        merge_small_files && file->bytes < policy.small_file_threshold_bytes;
    if (8 * file->live > live_eighths * file->bytes && !merged_as_small) continue;
    candidates.push_back(file);
    bytes = bytes - file->bytes + file->live;
  }
  return candidates;
}

}  // namespace

u64 merged_file_size(u64 records) { return align_up(kMergedHeaderBytes + records, kBlockBytes); }

bool exceeds_twice_live_data(std::span<const FileUsage> files) {
  u64 bytes = 0;
  u64 live = 0;
  for (const FileUsage& file : files) {
    if (file.live != 0) bytes += file.bytes + file.hint_row_bytes;
    live += file.live;
  }
  return bytes > 2 * live;
}

u64 choose_files(std::span<FileUsage> files, const MergePolicy& policy, const NodeBounds& bounds) {
  const auto is_small = [&](const FileUsage& file) {
    return file.bytes < policy.small_file_threshold_bytes;
  };
  const bool merge_small_files =
      std::cmp_greater_equal(std::ranges::count_if(files, is_small), bounds.small_files_max);
  for (FileUsage& file : files) file.is_merge_input = file.live == 0;
  FileUsage selected_usage;
  std::vector<FileUsage*> selected;
  for (FileUsage* file : merge_candidates(files, policy, merge_small_files)) {
    const u64 live = selected_usage.live + file->live;
    const bool within_limits = live <= bounds.merge_bytes_max &&
                               selected_usage.records + file->records <= bounds.merge_records_max;
    // A selection that reclaims too little must not crowd out a large file that is worth merging.
    const bool replaces_selection = !within_limits && !reclaims_enough(selected_usage) &&
                                    reclaims_enough(*file) && file->live <= policy.copy_bytes_max;
    if (replaces_selection) {
      selected_usage = *file;
      selected.assign(1, file);
    }
    if (replaces_selection || (!selected.empty() && !within_limits) ||
        live > policy.copy_bytes_max) {
      continue;
    }
    selected_usage = {.bytes = selected_usage.bytes + file->bytes,
                      .live = live,
                      .records = selected_usage.records + file->records};
    selected.push_back(file);
  }
  if (!reclaims_enough(selected_usage) && (!merge_small_files || selected.size() < 2)) return 0;
  for (FileUsage* file : selected) file->is_merge_input = true;
  return selected_usage.records;
}

bool postpone_copies(std::span<FileUsage> files, const MergePolicy& policy) {
  if (policy.merge_aggressively || policy.tolerated_excess_bytes == 0) return false;
  u64 bytes = 0;
  u64 live = 0;
  u64 bytes_to_copy = 0;
  for (const FileUsage& file : files) {
    if (file.live == 0) continue;
    if (file.is_merge_input && file.bytes < policy.small_file_threshold_bytes) return false;
    bytes += file.bytes;
    live += file.live;
    bytes_to_copy += file.is_merge_input ? file.live : 0;
  }
  if (bytes_to_copy < kPostponedBytesMin || bytes > 2 * live + policy.tolerated_excess_bytes) {
    return false;
  }
  for (FileUsage& file : files) file.is_merge_input = file.live == 0;
  return true;
}

}  // namespace snowflk::bitcask

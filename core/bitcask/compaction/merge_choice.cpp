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
constexpr u64 kLiveEighthsThorough = 7;

/// Whether merging would reclaim at least an eighth of the bytes.
bool reclaims_enough(const FileUsage& use) {
  return 8 * merged_file_size(use.live) <= 7 * use.bytes;
}

/// Returns the merge candidates, emptiest first. Files get cheaper to merge as their records die,
/// so most are left alone until the space is needed. `merge_small_files` includes all small files.
std::vector<FileUsage*> merge_candidates(std::span<FileUsage> files, const MergePolicy& rules,
                                         bool merge_small_files) {
  std::vector<FileUsage*> emptiest;
  u64 bytes = 0;
  u64 live = 0;
  u64 hinted = 0;
  for (FileUsage& file : files) {
    if (file.live == 0) continue;
    emptiest.push_back(&file);
    bytes += file.bytes;
    live += file.live;
    hinted += file.hinted;
  }
  std::ranges::sort(emptiest, {}, [](const FileUsage* file) {
    return std::pair{1024 * file->live / std::max<u64>(file->bytes, 1), file->number};
  });
  std::vector<FileUsage*> candidates;
  for (FileUsage* file : emptiest) {
    const u64 age = rules.next_number - (file->number & ~kMergedBit);
    u64 live_eighths = bytes > 2 * live || age > kOldFileAgeFactor * files.size()
                           ? kLiveEighthsOldOrBloated
                           : kLiveEighthsDefault;
    if (rules.slack == 0 && bytes + hinted > 2 * live) live_eighths = kLiveEighthsIdleAndBloated;
    if (rules.thorough) live_eighths = kLiveEighthsThorough;
    const bool merged_as_small = merge_small_files && file->bytes < rules.small_bytes;
    if (8 * file->live > live_eighths * file->bytes && !merged_as_small) continue;
    candidates.push_back(file);
    bytes = bytes - file->bytes + file->live;
  }
  return candidates;
}

}  // namespace

u64 merged_file_size(u64 records) { return align_up(kMergedHeaderBytes + records, kBlockBytes); }

bool is_bloated(std::span<const FileUsage> files) {
  u64 bytes = 0;
  u64 live = 0;
  for (const FileUsage& file : files) {
    if (file.live != 0) bytes += file.bytes + file.hinted;
    live += file.live;
  }
  return bytes > 2 * live;
}

u64 choose_files(std::span<FileUsage> files, const MergePolicy& rules, const NodeBounds& bounds) {
  const auto is_small = [&](const FileUsage& file) { return file.bytes < rules.small_bytes; };
  const bool merge_small_files =
      std::cmp_greater_equal(std::ranges::count_if(files, is_small), bounds.small_files_max);
  for (FileUsage& file : files) file.chosen = file.live == 0;
  FileUsage sum;
  std::vector<FileUsage*> taken;
  for (FileUsage* file : merge_candidates(files, rules, merge_small_files)) {
    const u64 live = sum.live + file->live;
    const bool fits =
        live <= bounds.merge_bytes_max && sum.records + file->records <= bounds.merge_records_max;
    // A selection that reclaims too little must not crowd out a large file that is worth merging.
    const bool replaces =
        !fits && !reclaims_enough(sum) && reclaims_enough(*file) && file->live <= rules.room;
    if (replaces) {
      sum = *file;
      taken.assign(1, file);
    }
    if (replaces || (!taken.empty() && !fits) || live > rules.room) continue;
    sum = {.bytes = sum.bytes + file->bytes, .live = live, .records = sum.records + file->records};
    taken.push_back(file);
  }
  if (!reclaims_enough(sum) && (!merge_small_files || taken.size() < 2)) return 0;
  for (FileUsage* file : taken) file->chosen = true;
  return sum.records;
}

bool postpone_copies(std::span<FileUsage> files, const MergePolicy& rules) {
  if (rules.thorough || rules.slack == 0) return false;
  u64 bytes = 0;
  u64 live = 0;
  u64 copied = 0;
  for (const FileUsage& file : files) {
    if (file.live == 0) continue;
    if (file.chosen && file.bytes < rules.small_bytes) return false;
    bytes += file.bytes;
    live += file.live;
    copied += file.chosen ? file.live : 0;
  }
  if (copied < kPostponedBytesMin || bytes > 2 * live + rules.slack) return false;
  for (FileUsage& file : files) file.chosen = file.live == 0;
  return true;
}

}  // namespace snowflk::bitcask

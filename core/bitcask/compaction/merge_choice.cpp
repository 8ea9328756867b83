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
constexpr u64 kOldTurnovers = 16;

// A file is a merge candidate if at most this many eighths of it are live.
constexpr u64 kLiveEighthsDefault = 1;
constexpr u64 kLiveEighthsOldOrBloated = 4;  // bloated: over twice the live data on disk
constexpr u64 kLiveEighthsIdleAndBloated = 6;
constexpr u64 kLiveEighthsThorough = 7;

/// Whether merging would reclaim at least an eighth of the bytes.
bool gives_back(const FileUse& use) { return 8 * merged_bytes(use.live) <= 7 * use.bytes; }

/// Returns the merge candidates, emptiest first. Files get cheaper to merge as their records die,
/// so most are left alone until the space is needed. `joins` includes all small files.
std::vector<FileUse*> worth_merging(std::span<FileUse> files, const MergeRules& rules, bool joins) {
  std::vector<FileUse*> emptiest;
  u64 bytes = 0;
  u64 live = 0;
  u64 hinted = 0;
  for (FileUse& file : files) {
    if (file.live == 0) continue;
    emptiest.push_back(&file);
    bytes += file.bytes;
    live += file.live;
    hinted += file.hinted;
  }
  std::ranges::sort(emptiest, {}, [](const FileUse* file) {
    return std::pair{1024 * file->live / std::max<u64>(file->bytes, 1), file->number};
  });
  std::vector<FileUse*> worth;
  for (FileUse* file : emptiest) {
    const u64 age = rules.next_number - (file->number & ~kMergedBit);
    u64 live_eighths = bytes > 2 * live || age > kOldTurnovers * files.size()
                           ? kLiveEighthsOldOrBloated
                           : kLiveEighthsDefault;
    if (rules.slack == 0 && bytes + hinted > 2 * live) live_eighths = kLiveEighthsIdleAndBloated;
    if (rules.thorough) live_eighths = kLiveEighthsThorough;
    const bool is_joined = joins && file->bytes < rules.small_bytes;
    if (8 * file->live > live_eighths * file->bytes && !is_joined) continue;
    worth.push_back(file);
    bytes = bytes - file->bytes + file->live;
  }
  return worth;
}

}  // namespace

u64 merged_bytes(u64 records) { return align_up(kMergedHeaderBytes + records, kBlockBytes); }

bool is_crowded(std::span<const FileUse> files) {
  u64 bytes = 0;
  u64 live = 0;
  for (const FileUse& file : files) {
    if (file.live != 0) bytes += file.bytes + file.hinted;
    live += file.live;
  }
  return bytes > 2 * live;
}

u64 choose_files(std::span<FileUse> files, const MergeRules& rules, const NodeBounds& bounds) {
  const auto is_small = [&](const FileUse& file) { return file.bytes < rules.small_bytes; };
  const bool joins =
      std::cmp_greater_equal(std::ranges::count_if(files, is_small), bounds.small_files_max);
  for (FileUse& file : files) file.chosen = file.live == 0;
  FileUse sum;
  std::vector<FileUse*> taken;
  for (FileUse* file : worth_merging(files, rules, joins)) {
    const u64 live = sum.live + file->live;
    const bool fits =
        live <= bounds.merge_bytes_max && sum.records + file->records <= bounds.merge_records_max;
    // A selection that reclaims too little must not crowd out a large file that is worth merging.
    const bool replaces =
        !fits && !gives_back(sum) && gives_back(*file) && file->live <= rules.room;
    if (replaces) {
      sum = *file;
      taken.assign(1, file);
    }
    if (replaces || (!taken.empty() && !fits) || live > rules.room) continue;
    sum = {.bytes = sum.bytes + file->bytes, .live = live, .records = sum.records + file->records};
    taken.push_back(file);
  }
  if (!gives_back(sum) && (!joins || taken.size() < 2)) return 0;
  for (FileUse* file : taken) file->chosen = true;
  return sum.records;
}

bool postpone_copies(std::span<FileUse> files, const MergeRules& rules) {
  if (rules.thorough || rules.slack == 0) return false;
  u64 bytes = 0;
  u64 live = 0;
  u64 copied = 0;
  for (const FileUse& file : files) {
    if (file.live == 0) continue;
    if (file.chosen && file.bytes < rules.small_bytes) return false;
    bytes += file.bytes;
    live += file.live;
    copied += file.chosen ? file.live : 0;
  }
  if (copied < kPostponedBytesMin || bytes > 2 * live + rules.slack) return false;
  for (FileUse& file : files) file.chosen = file.live == 0;
  return true;
}

}  // namespace snowflk::bitcask

#include "sim/host/supervisor/storage/file_data.hpp"

#include <sys/mman.h>

#include <algorithm>

namespace snowflk::supervisor {
namespace {

constexpr u64 kBlockBytes = 4096;
constexpr u64 kSectorBytes = 512;  // A disk writes a sector completely or not at all.

void add_range(std::map<u64, u64>& ranges, ByteRange range) {
  if (range.begin >= range.end) return;
  auto next = ranges.upper_bound(range.begin);
  if (next != ranges.begin() && std::prev(next)->second >= range.begin) --next;
  for (; next != ranges.end() && next->first <= range.end; next = ranges.erase(next)) {
    range = {std::min(range.begin, next->first), std::max(range.end, next->second)};
  }
  ranges[range.begin] = range.end;
}

void clip_ranges(std::map<u64, u64>& ranges, u64 end) {
  ranges.erase(ranges.lower_bound(end), ranges.end());
  if (!ranges.empty()) ranges.rbegin()->second = std::min(ranges.rbegin()->second, end);
}

/// Calls `visit` for each part of `range` between two multiples of `unit`.
void for_each_part(ByteRange range, u64 unit, auto visit) {
  while (range.begin < range.end) {
    const u64 end = std::min(range.end, align_up(range.begin + 1, unit));
    visit(ByteRange{std::exchange(range.begin, end), end});
  }
}

}  // namespace

FileData::FileData(const std::string& name)
    : cache_(checked(::memfd_create(name.substr(0, 200).c_str(), MFD_CLOEXEC),
                     "create a memory file for a simulated file (see ulimit -n)")) {}

u64 FileData::stored_bytes() const {
  u64 bytes = 0;
  for (const ByteRange extent : extents()) {
    bytes += align_up(extent.end - extent.begin, kBlockBytes);
  }
  return bytes;
}

bool FileData::needs_space(u64 end) const { return end > align_up(allocated_size(), kBlockBytes); }

std::vector<ByteRange> FileData::extents() const {
  std::vector<ByteRange> extents;
  for (off_t begin = 0, end = 0; (begin = ::lseek(cache_.descriptor(), end, SEEK_DATA)) >= 0;) {
    end = ::lseek(cache_.descriptor(), begin, SEEK_HOLE);
    extents.push_back({static_cast<u64>(begin), static_cast<u64>(end)});
  }
  return extents;
}

void FileData::write(u64 offset, std::string_view bytes) {
  if (bytes.empty()) return;
  const u64 end = offset + bytes.size();
  cache_.write(offset, bytes);
  add_range(unsynced_, {offset, end});
  if (end > size_) unsynced_sizes_.push_back(size_ = end);
}

void FileData::write_zeros(ByteRange range) {
  for (const ByteRange extent : extents()) {
    for_each_part(
        {std::max(range.begin, extent.begin), std::min(range.end, extent.end)}, 1 << 20,
        [this](ByteRange part) { write(part.begin, std::string(part.end - part.begin, '\0')); });
  }
}

void FileData::resize(u64 size) {
  checked(::ftruncate(cache_.descriptor(), static_cast<off_t>(size)), "resize a memory file");
  if (size < size_) reserved_bytes_ = 0;
  size_ = size;
  was_resized_ = true;
  clip_ranges(unsynced_, size);
  clip_ranges(abandoned_, size);
  std::erase_if(unsynced_sizes_, [size](u64 earlier) { return earlier > size; });
}

void FileData::commit_size(u64 size, bool is_shrinking) {
  durable_size_ = is_shrinking ? std::min(durable_size_, size) : std::max(durable_size_, size);
  durable_pages_.erase(durable_pages_.lower_bound(durable_size_), durable_pages_.end());
  const auto last = durable_pages_.find(durable_size_ / kBlockBytes * kBlockBytes);
  if (last == durable_pages_.end()) return;
  last->second.resize(durable_size_ % kBlockBytes);
  last->second.resize(kBlockBytes);
}

void FileData::find_mapped_writes() {
  if (!is_mapped_) return;
  for (const ByteRange extent : extents()) {
    for_each_part(extent, kBlockBytes, [this](ByteRange page) {
      const std::string cached = cache_.read(page.begin, page.end - page.begin);
      const auto durable = durable_pages_.find(page.begin);
      const bool is_clean = durable == durable_pages_.end() ? all_zero(as_bytes(cached))
                                                            : durable->second.starts_with(cached);
      if (!is_clean) add_range(unsynced_, page);
    });
  }
}

void FileData::make_durable(ByteRange range) {
  const std::string bytes = cache_.read(range.begin, range.end - range.begin);
  for_each_part({range.begin, range.begin + bytes.size()}, kBlockBytes, [&](ByteRange part) {
    const std::string_view data =
        std::string_view{bytes}.substr(part.begin - range.begin, part.end - part.begin);
    const u64 offset = part.begin / kBlockBytes * kBlockBytes;
    if (all_zero(as_bytes(data)) && !durable_pages_.contains(offset)) return;
    std::string& page = durable_pages_.try_emplace(offset, kBlockBytes, '\0').first->second;
    page.replace(part.begin - offset, data.size(), data);
  });
}

void FileData::sync() {
  find_mapped_writes();
  for (const auto& [begin, end] : std::exchange(unsynced_, {})) {
    for_each_part({begin, end}, 1 << 20, [this](ByteRange part) { make_durable(part); });
  }
  durable_size_ = size_;
  unsynced_sizes_.clear();
  was_resized_ = false;
}

void FileData::abandon_unsynced_data() {
  for (const auto& [begin, end] : std::exchange(unsynced_, {})) add_range(abandoned_, {begin, end});
  unsynced_sizes_.clear();
}

/// A file may end where one of its appends did, or at a block inside an append.
u64 FileData::draw_surviving_size(Survival& survival) const {
  if (unsynced_sizes_.empty() || survival.percent == 0) return durable_size_;
  u64 size = unsynced_sizes_.back();
  if (!survival.keeps()) {
    size = unsynced_sizes_[survival.prng.below(unsynced_sizes_.size())];
    if (survival.prng.chance({1, 2})) size = (size - 1) / kBlockBytes * kBlockBytes;
  }
  return std::max(size, durable_size_);
}

// ext4 writes appended data before it records the new size, so a file never ends in stale sectors.
std::vector<ByteRange> FileData::cut_power(Survival& survival) {
  find_mapped_writes();
  is_mapped_ = false;
  if (unsynced_.empty() && abandoned_.empty() && !was_resized_ && size_ == durable_size_) return {};
  const u64 size = draw_surviving_size(survival);
  Ranges lost = std::exchange(abandoned_, {});
  u64 decided_sector = UINT64_MAX;
  bool is_sector_kept = false;
  for (const auto& [begin, end] : std::exchange(unsynced_, {})) {
    add_range(lost, {std::max(begin, size), end});
    for_each_part({begin, std::min(end, size)}, kSectorBytes, [&](ByteRange part) {
      if (std::exchange(decided_sector, part.begin / kSectorBytes) != part.begin / kSectorBytes) {
        const bool is_appended =
            size > durable_size_ && align_up(part.end, kSectorBytes) > durable_size_;
        is_sector_kept = (is_appended && !survival.is_strict) || survival.keeps();
      }
      is_sector_kept ? make_durable(part) : add_range(lost, part);
    });
  }
  resize(0);
  for (const auto& [offset, page] : durable_pages_) cache_.write(offset, page);
  resize(durable_size_ = size);
  was_resized_ = false;
  std::vector<ByteRange> ranges;
  for (const auto& [begin, end] : lost) ranges.push_back({begin, end});
  return ranges;
}

}  // namespace snowflk::supervisor

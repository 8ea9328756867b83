// Range faults: a contiguous part of a file is zeroed, stale or truncated, as after a lost extent,
// an fsck or an incomplete copy. Unlike a single-page fault, this can erase a batch together with
// the later batches that prove it was durable.
#include <algorithm>
#include <bit>
#include <functional>

#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {

std::optional<RangeDamaged> Disk::draw_range_to_damage(Prng& prng) const {
  // Favour the files that recovery always reads.
  enum class Target : u8 { last_segment, segment, hint, any };
  const auto target = static_cast<Target>(prng.below(4));
  const auto content_of = [&](bitcask::FileId file) -> const Content& {
    return *inodes_.at(cached_directory_.at(file)).content;
  };
  const auto is_targeted = [&](const bitcask::FoundFile& found) {
    if (target == Target::hint) return found.file.kind == bitcask::FileKind::hint;
    return target != Target::any && found.file.kind == bitcask::FileKind::segment &&
           content_of(found.file).last_appended_page().has_value();
  };
  std::vector<bitcask::FoundFile> files;
  list(files);
  std::erase_if(files, [](const bitcask::FoundFile& found) { return found.size == 0; });
  if (files.empty()) return std::nullopt;
  if (std::ranges::any_of(files, is_targeted)) std::erase_if(files, std::not_fn(is_targeted));
  const auto& [file, size] =
      target == Target::last_segment ? files.back() : files[prng.below(files.size())];

  // Files are preallocated, so the range begins in the part that was written.
  const Content& content = content_of(file);
  const u64 pages = content.durable_pages();
  const u64 written_bytes =
      pages == 0 ? size : std::min(size, content.durable_page(pages - 1) + kPageBytes);
  constexpr u64 kAlignments[] = {1, kSectorBytes, kPageBytes, kPageBytes};
  constexpr RangeFault kFaults[] = {RangeFault::zeroed, RangeFault::zeroed, RangeFault::stale,
                                    RangeFault::truncated};
  const u64 alignment = kAlignments[prng.below(std::size(kAlignments))];
  RangeDamaged range{.fault = kFaults[prng.below(std::size(kFaults))], .file = file};
  range.offset = prng.below(written_bytes) / alignment * alignment;
  if (range.fault == RangeFault::truncated || prng.chance({1, 2})) return range;
  const u64 max_length = size >> prng.below(static_cast<u64>(64 - std::countl_zero(size)));
  range.bytes = align_up(1 + prng.below(max_length), alignment);
  return range;
}

bool Disk::is_only_proof_of_lost_tail(bitcask::FileId file) const {
  return file.kind == bitcask::FileKind::log_end &&
         std::ranges::any_of(damages(), [](const DiskDamage& damage) {
           return damage.kind == DamageKind::range &&
                  damage.file.kind == bitcask::FileKind::segment;
         });
}

// The stale contents of `file`. For a file overwritten in place, that is its previous version.
// Otherwise it is what its blocks held before: the preceding file of the same kind, or zeros.
std::vector<std::byte> Disk::stale_bytes(bitcask::FileId file) const {
  const auto name = cached_directory_.find(file);
  const Content& content = *inodes_.at(name->second).content;
  std::vector<std::byte> bytes(align_up(content.size(), kPageBytes));
  if (name != cached_directory_.begin() && std::prev(name)->first.kind == file.kind &&
      bitcask::uses_shared_file_numbers(file.kind)) {
    peek(std::prev(name)->first, 0, bytes);
  }
  for (std::size_t page = 0;
       page < content.previous_version_pages().size() && page * kPageBytes < bytes.size(); ++page) {
    content.previous_version_pages()[page].read(
        0, MutableBytes{bytes}.subspan(page * kPageBytes, kPageBytes));
  }
  return bytes;
}

bool Disk::damage_range(const RangeDamaged& range) {
  Content* const content = find(range.file);
  if (content == nullptr || range.offset >= content->size()) return false;
  const u64 rest = content->size() - range.offset;
  const u64 bytes = range.bytes == 0 ? rest : std::min(range.bytes, rest);
  switch (range.fault) {
    case RangeFault::zeroed: content->corrupt(range.offset, std::vector<std::byte>(bytes)); break;
    case RangeFault::stale:
      content->corrupt(range.offset, Bytes{stale_bytes(range.file)}.subspan(range.offset, bytes));
      break;
    case RangeFault::truncated: content->truncate(range.offset); break;
  }
  counters_.damaged_ranges += 1;
  record_damage(DamageKind::range, range.file, cached_directory_.at(range.file), range.offset,
                bytes);
  return true;
}

}  // namespace snowflk::sim

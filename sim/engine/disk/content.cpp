#include "sim/engine/disk/content.hpp"

#include <algorithm>
#include <array>
#include <bitset>
#include <cstring>
#include <utility>

namespace snowflk::sim {
namespace {

u8 random_sector_mask(Prng& prng) { return static_cast<u8>(prng.next() >> 56); }

}  // namespace

Content::Content(u64 size) : pages_((size + kPageBytes - 1) / kPageBytes), size_(size) {}

void Content::copy_sectors(PageBytes& to, const PageBytes& from, u8 sectors) {
  if (sectors == 0) return;
  std::byte* target = to.open();
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    if ((sectors >> sector & 1) == 0) continue;
    const u64 at = sector * kSectorBytes;
    from.read(at, MutableBytes{target + at, kSectorBytes});
  }
}

u64 Content::read(u64 offset, MutableBytes out) const {
  if (offset >= size_) return 0;
  const u64 length = std::min<u64>(out.size(), size_ - offset);
  for (u64 done = 0; done < length;) {
    const u64 at = (offset + done) % kPageBytes;
    const u64 count = std::min(kPageBytes - at, length - done);
    pages_[(offset + done) / kPageBytes].cache.read(at, out.subspan(done, count));
    done += count;
  }
  return length;
}

void Content::append_to(std::vector<std::byte>& out, u64 offset, u64 length) const {
  const u64 end = std::min(size_, offset + std::min(length, size_));
  if (offset >= end) return;
  const std::size_t before = out.size();
  out.resize(before + (end - offset));
  for (std::byte* to = out.data() + before; offset < end;) {
    const u64 at = offset % kPageBytes;
    const std::size_t count = std::min(kPageBytes - at, end - offset);
    if (offset + count < end) pages_[offset / kPageBytes + 1].cache.prefetch();
    pages_[offset / kPageBytes].cache.unpack(at, MutableBytes{to, count});
    offset += count;
    to += count;
  }
}

u64 Content::write(u64 offset, Bytes bytes, Prng& prng, u32 writeback_ppm) {
  u64 written_back = 0;
  SNOWFLK_ASSERT(offset <= size_);
  SNOWFLK_ASSERT(bytes.size() <= size_ - offset);
  written_end_ = std::max(written_end_, offset + bytes.size());
  for (u64 done = 0; done < bytes.size();) {
    const u64 at = (offset + done) % kPageBytes;
    const u64 count = std::min<u64>(kPageBytes - at, bytes.size() - done);
    const u64 number = (offset + done) / kPageBytes;
    Page& page = pages_[number];
    if (page.dirty == 0) dirty_pages_.push_back(static_cast<u32>(number));
    if (write_page(page, at, bytes.subspan(done, count), prng, writeback_ppm)) written_back += 1;
    if (page.dirty == 0) std::erase(dirty_pages_, static_cast<u32>(number));
    done += count;
  }
  return written_back;
}

void Content::extend_to(u64 size) {
  size_ = std::max(size_, size);
  pages_.resize((size_ + kPageBytes - 1) / kPageBytes);
}

// Returns true if the page was written back immediately, as the kernel may do before a sync.
bool Content::write_page(Page& page, u64 at, Bytes bytes, Prng& prng, u32 writeback_ppm) {
  u8 touched_sector_mask = 0;
  const u64 last = (at + bytes.size() - 1) / kSectorBytes;
  for (u64 sector = at / kSectorBytes; sector <= last; ++sector) {
    touched_sector_mask = static_cast<u8>(touched_sector_mask | 1U << sector);
  }
  if (bytes.size() == kPageBytes) {
    page.cache = PageBytes{bytes};
  } else {
    std::memcpy(page.cache.open() + at, bytes.data(), bytes.size());
  }
  page.dirty = static_cast<u8>(page.dirty | touched_sector_mask);
  page.stale = static_cast<u8>(page.stale & ~touched_sector_mask);
  if (!chance_ppm(prng, writeback_ppm)) return false;
  persist_sectors(page, touched_sector_mask);
  page.dirty = static_cast<u8>(page.dirty & ~touched_sector_mask);
  return true;
}

// Copies the given sectors of `page` from the cache to the platter.
void Content::persist_sectors(Page& page, u8 sectors) {
  const u8 left = static_cast<u8>((page.dirty & ~sectors) | page.stale);
  if (left == 0) {
    page.cache.pack();  // durable pages are rarely rewritten
    page.on_disk_bytes = page.cache;
  } else {
    copy_sectors(page.on_disk_bytes, page.cache, sectors);
  }
}

void Content::sync() {
  for (const u32 number : dirty_pages_) {
    Page& page = pages_[number];
    persist_sectors(page, page.dirty);
    page.dirty = 0;
  }
  dirty_pages_.clear();
  durable_size_ = size_;
  if (written_end_ == synced_end_) return;
  provably_durable_end_ = std::exchange(previous_synced_end_, synced_end_);
  synced_end_ = written_end_;
}

void Content::sync_partly(Prng& prng) {
  std::vector<u32> left;
  for (const u32 number : dirty_pages_) {
    Page& page = pages_[number];
    const u8 done = static_cast<u8>(page.dirty & random_sector_mask(prng));
    persist_sectors(page, done);
    page.dirty = static_cast<u8>(page.dirty & ~done);
    if (page.dirty != 0) left.push_back(number);
  }
  dirty_pages_ = std::move(left);
  if (prng.chance({1, 2})) durable_size_ = size_;
}

void Content::fail_sync(Prng& prng) {
  for (const u32 number : dirty_pages_) {
    Page& page = pages_[number];
    const u8 done = static_cast<u8>(page.dirty & random_sector_mask(prng));
    persist_sectors(page, done);
    page.stale = static_cast<u8>(page.stale | (page.dirty & ~done));
    page.dirty = 0;
  }
  dirty_pages_.clear();
  if (prng.chance({1, 2})) durable_size_ = size_;
}

std::vector<u64> Content::lose_power(Prng& prng, u32 garbage_ppm) {
  std::vector<u64> garbled_sectors;
  for (const u32 number : dirty_pages_) {
    Page& page = pages_[number];
    const u8 done = static_cast<u8>(page.dirty & random_sector_mask(prng));
    persist_sectors(page, done);
    const u8 garbage =
        fill_with_garbage(page, static_cast<u8>(page.dirty & ~done), prng, garbage_ppm);
    for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
      if ((u32{garbage} >> sector & 1U) == 0) continue;
      garbled_sectors.push_back(u64{number} * kPageBytes + sector * kSectorBytes);
    }
  }
  if (prng.chance({1, 2})) durable_size_ = size_;
  drop_page_cache();
  return garbled_sectors;
}

// Garbles a random subset of the `sectors` being written at power loss. Returns that subset.
u8 Content::fill_with_garbage(Page& page, u8 sectors, Prng& prng, u32 garbage_ppm) {
  u8 garbled_sectors = 0;
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    if ((sectors >> sector & 1) == 0 || !chance_ppm(prng, garbage_ppm)) continue;
    std::byte* at = page.on_disk_bytes.open() + sector * kSectorBytes;
    for (u64 word = 0; word < kSectorBytes; word += sizeof(u64)) {
      const u64 random_word = prng.next();
      std::memcpy(at + word, &random_word, sizeof random_word);
    }
    garbled_sectors = static_cast<u8>(garbled_sectors | 1U << sector);
  }
  return garbled_sectors;
}

// The dirty sectors whose bytes differ from those on the platter.
u8 Content::changed_sectors(const Page& page) {
  if (page.dirty == 0) return 0;
  std::array<std::byte, kSectorBytes> durable_bytes{};
  std::array<std::byte, kSectorBytes> cached_bytes{};
  u8 changed = 0;
  for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
    if ((page.dirty >> sector & 1) == 0) continue;
    const u64 at = sector * kSectorBytes;
    page.on_disk_bytes.read(at, durable_bytes);
    page.cache.read(at, cached_bytes);
    if (durable_bytes == cached_bytes) continue;
    changed = static_cast<u8>(changed | 1U << sector);
  }
  return changed;
}

std::vector<u32> Content::dirty_pages_in_order() const {
  std::vector<u32> pages = dirty_pages_;
  std::ranges::sort(pages);
  return pages;
}

u64 Content::unsynced_change_count() const {
  u64 count = size_ != durable_size_ ? 1 : 0;
  for (const u32 number : dirty_pages_) {
    count += std::bitset<kSectorsPerPage>{changed_sectors(pages_[number])}.count();
  }
  return count;
}

std::string_view Content::lose_power(std::string_view survival_bits) {
  const auto next_survives = [&] {
    const bool is_kept = survival_bits.starts_with('1');
    if (!survival_bits.empty()) survival_bits.remove_prefix(1);
    return is_kept;
  };
  for (const u32 number : dirty_pages_in_order()) {
    Page& page = pages_[number];
    const u8 changed = changed_sectors(page);
    u8 done = 0;
    for (unsigned sector = 0; sector < kSectorsPerPage; ++sector) {
      if ((changed >> sector & 1) == 0 || !next_survives()) continue;
      done = static_cast<u8>(done | 1U << sector);
    }
    persist_sectors(page, done);
  }
  if (size_ != durable_size_ && next_survives()) durable_size_ = size_;
  drop_page_cache();
  return survival_bits;
}

void Content::discard_unsynced() { drop_page_cache(); }

// After a reboot, only the platter's contents remain.
void Content::drop_page_cache() {
  dirty_pages_.clear();
  size_ = durable_size_;
  pages_.resize((size_ + kPageBytes - 1) / kPageBytes);
  for (Page& page : pages_) {
    page.cache = page.on_disk_bytes;
    page.dirty = 0;
    page.stale = 0;
  }
}

void Content::rot(u64 offset, unsigned bit) {
  SNOWFLK_ASSERT(offset < size_);
  SNOWFLK_ASSERT(bit < 8);
  Page& page = pages_[offset / kPageBytes];
  const u8 sector = static_cast<u8>(1U << (offset % kPageBytes / kSectorBytes));
  const std::byte mask{static_cast<unsigned char>(1U << bit)};
  const bool shares_buffer = page.cache.shares_buffer_with(page.on_disk_bytes);
  page.on_disk_bytes.open()[offset % kPageBytes] ^= mask;
  page.on_disk_bytes.pack();
  if (shares_buffer) {
    page.cache = page.on_disk_bytes;
  } else if (((page.dirty | page.stale) & sector) == 0) {
    page.cache.open()[offset % kPageBytes] ^= mask;
  }
}

void Content::corrupt(u64 offset, Bytes bytes) {
  SNOWFLK_ASSERT(offset + bytes.size() <= size_);
  for (u64 done = 0; done < bytes.size();) {
    const u64 at = (offset + done) % kPageBytes;
    const Bytes part = bytes.subspan(done, std::min<u64>(kPageBytes - at, bytes.size() - done));
    Page& page = pages_[(offset + done) / kPageBytes];
    for (PageBytes* copy : {&page.cache, &page.on_disk_bytes}) {
      if (copy->never_written() && all_zero(part)) continue;
      std::memcpy(copy->open() + at, part.data(), part.size());
      copy->pack();
    }
    done += part.size();
  }
}

void Content::truncate(u64 size) {
  // Zero the tail in case the file grows again.
  corrupt(size, std::vector<std::byte>(size_ - size));
  size_ = size;
  for (u64* end : {&durable_size_, &written_end_, &synced_end_, &previous_synced_end_,
                   &provably_durable_end_}) {
    *end = std::min(*end, size);
  }
  pages_.resize((size_ + kPageBytes - 1) / kPageBytes);
  std::erase_if(dirty_pages_, [&](u32 number) { return number >= pages_.size(); });
}

void Content::save_previous_version() {
  previous_version_pages_.clear();
  for (const Page& page : pages_) previous_version_pages_.push_back(page.on_disk_bytes);
}

u64 Content::durable_pages() const {
  u64 count = 0;
  for (const Page& page : pages_) {
    if (!page.on_disk_bytes.never_written()) count += 1;
  }
  return count;
}

u64 Content::durable_page(u64 n) const {
  for (u64 number = 0; number < pages_.size(); ++number) {
    if (pages_[number].on_disk_bytes.never_written()) continue;
    if (n == 0) return number * kPageBytes;
    n -= 1;
  }
  SNOWFLK_ASSERT(false);  // REQUIRES: n < durable_pages().
}

u64 Content::dirty_sectors() const {
  u64 count = 0;
  for (const u32 number : dirty_pages_) {
    count += std::bitset<kSectorsPerPage>{pages_[number].dirty}.count();
  }
  return count;
}

bool Content::is_unsynced(u64 offset) const {
  if (offset >= size_) return false;
  const unsigned changed = changed_sectors(pages_[offset / kPageBytes]);
  return (changed >> (offset % kPageBytes / kSectorBytes) & 1U) != 0;
}

}  // namespace snowflk::sim

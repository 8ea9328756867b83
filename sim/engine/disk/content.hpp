// The contents of one file on a simulated disk, tracked per sector in two copies: the page cache,
// which reads see, and the platter, which survives power loss.
//
// A sector is dirty from when it is written until a sync makes it durable. A failed sync can leave
// it stale, as on Linux: marked clean and still readable, but not durable, and skipped by later
// syncs. Pages are copy-on-write between copies of a world, and durable pages are stored compressed
// (sim/engine/disk/page_bytes.hpp).
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/random.hpp"
#include "sim/engine/disk/page_bytes.hpp"

namespace snowflk::sim {

class Content {
 public:
  /// Creates a zero-filled file. Its length is not durable until the first sync.
  explicit Content(u64 size = 0);

  [[nodiscard]] u64 size() const { return size_; }
  /// Reads from `offset` into `out`. Returns the number of bytes read.
  u64 read(u64 offset, MutableBytes out) const;
  /// Appends up to `length` bytes from `offset` to `out`.
  void append_to(std::vector<std::byte>& out, u64 offset, u64 length) const;
  /// Writes to the page cache. With probability `writeback_ppm`, each page also becomes durable
  /// immediately, which models kernel writeback. Returns the number of such pages.
  /// REQUIRES: offset + bytes.size() <= size().
  u64 write(u64 offset, Bytes bytes, Prng& prng, u32 writeback_ppm);
  /// Appends zeros if the file is shorter than `size`.
  void extend_to(u64 size);
  /// Makes all dirty sectors durable.
  void sync();
  /// Simulates a sync interrupted by a crash: each dirty sector becomes durable or stays dirty.
  void sync_partly(Prng& prng);
  /// Simulates a failed sync: each dirty sector becomes either durable or stale.
  void fail_sync(Prng& prng);
  /// Simulates power loss. Each dirty sector and the file length randomly keep their old or new
  /// value, and stale sectors revert. A dirty sector that was not persisted is filled with garbage
  /// with probability `garbage_ppm`. Returns the offsets of the garbage sectors.
  std::vector<u64> lose_power(Prng& prng, u32 garbage_ppm = 0);
  /// Simulates a power loss that discards everything not yet durable.
  void discard_unsynced();
  /// The number of independent keep-or-lose decisions in a power loss: one per modified dirty
  /// sector, in offset order, plus one for the file length if it changed.
  [[nodiscard]] u64 unsynced_change_count() const;
  /// Simulates a power loss with a given outcome: the n-th change counted by
  /// unsynced_change_count() survives if survival_bits[n] is '1'. Returns the unused suffix of
  /// `survival_bits`.
  std::string_view lose_power(std::string_view survival_bits);
  /// Flips one bit of the platter at `offset`, and of the cache unless the sector is dirty or
  /// stale. REQUIRES: offset < size(), bit < 8.
  void rot(u64 offset, unsigned bit);
  /// Replaces bytes in the cache and on the platter. REQUIRES: they lie within the file.
  void corrupt(u64 offset, Bytes bytes);
  /// Durably shortens the file. REQUIRES: size < size().
  void truncate(u64 size);
  /// Saves the durable contents before an in-place overwrite, so that a later fault can revert part
  /// of the file to them.
  void save_previous_version();
  /// The pages at the last save_previous_version(); empty if there was none.
  [[nodiscard]] const std::vector<PageBytes>& previous_version_pages() const {
    return previous_version_pages_;
  }
  /// The byte offset of the n-th durable page. REQUIRES: n < durable_pages().
  [[nodiscard]] u64 durable_page(u64 n) const;
  [[nodiscard]] u64 durable_pages() const;
  /// The number of leading pages that are followed by at least two synced appends. In an
  /// append-only file the later data proves that these pages were durable, so recovery can
  /// distinguish corruption in them from a torn write.
  [[nodiscard]] u64 provably_durable_pages() const { return provably_durable_end_ / kPageBytes; }
  /// The last page made durable by a synced append, or nullopt if only the file header has been
  /// synced.
  [[nodiscard]] std::optional<u64> last_appended_page() const {
    if (previous_synced_end_ == 0) return std::nullopt;
    return (synced_end_ - 1) / kPageBytes;
  }
  /// The cached copy of a page. REQUIRES: number * kPageBytes < size().
  [[nodiscard]] const PageBytes& page(u64 number) const { return pages_[number].cache; }
  /// Whether a power cut may change the sector at `offset`.
  [[nodiscard]] bool is_unsynced(u64 offset) const;
  /// The number of sectors that a power loss could discard.
  [[nodiscard]] u64 dirty_sectors() const;

 private:
  struct Page {
    PageBytes cache;
    PageBytes on_disk_bytes;
    u8 dirty = 0;  // bitmask of sectors, as is `stale`
    u8 stale = 0;
    SNOWFLK_STATE(cache, on_disk_bytes, dirty, stale);
  };

  static void copy_sectors(PageBytes& to, const PageBytes& from, u8 sectors);
  static bool write_page(Page& page, u64 at, Bytes bytes, Prng& prng, u32 writeback_ppm);
  static void persist_sectors(Page& page, u8 sectors);
  static u8 changed_sectors(const Page& page);
  [[nodiscard]] std::vector<u32> dirty_pages_in_order() const;
  static u8 fill_with_garbage(Page& page, u8 sectors, Prng& prng, u32 garbage_ppm);
  void drop_page_cache();

  std::vector<Page> pages_;
  std::vector<PageBytes> previous_version_pages_;
  std::vector<u32> dirty_pages_;
  u64 size_ = 0;
  u64 durable_size_ = 0;
  u64 written_end_ = 0;           // end offset of all data ever written
  u64 synced_end_ = 0;            // `written_end_` at the last synced append
  u64 previous_synced_end_ = 0;   // `written_end_` one synced append earlier
  u64 provably_durable_end_ = 0;  // `written_end_` two synced appends earlier
  SNOWFLK_STATE(pages_, previous_version_pages_, dirty_pages_, size_, durable_size_, written_end_,
                synced_end_, previous_synced_end_, provably_durable_end_);
};

}  // namespace snowflk::sim

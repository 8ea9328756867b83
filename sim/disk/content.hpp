// The bytes of one file of a simulated disk, sector by sector: what reads see (the cache), and what
// survives a power cut (the platter).
//
// A sector is dirty from its write to the sync that makes it durable. After a failed sync it is
// stale: clean and readable, but not durable, and no later sync makes it so. Copies of a world
// share the bytes of a page until one of them writes; durable pages are packed
// (sim/disk/page_bytes.hpp).
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/random.hpp"
#include "sim/disk/page_bytes.hpp"

namespace snowflk::sim {

class Content {
 public:
  /// All zero. The length is not durable before the first sync.
  explicit Content(u64 size = 0);

  [[nodiscard]] u64 size() const { return size_; }
  /// Copies what is at `offset` into `out`; returns how much there was.
  u64 read(u64 offset, MutableBytes out) const;
  /// Appends what is at `offset`, at most `length` bytes of it, to `out`.
  void append_to(std::vector<std::byte>& out, u64 offset, u64 length) const;
  /// REQUIRES: offset + bytes.size() <= size(). A share `writeback_ppm` of the written pages is on
  /// the platter at once, as if the kernel had written them back; returns how many.
  u64 write(u64 offset, Bytes bytes, Prng& prng, u32 writeback_ppm);
  /// Appends zeros if the file is shorter than `size`.
  void extend_to(u64 size);
  /// All dirty sectors become durable.
  void sync();
  /// A crash cuts a sync short: each dirty sector is durable or still dirty.
  void sync_partly(Prng& prng);
  /// A sync fails: each dirty sector is durable or stale.
  void fail_sync(Prng& prng);
  /// Power fails. Each dirty sector then has its old or its new bytes, each stale one its old
  /// bytes, and the length is the old or the new one. A share `garbage_ppm` of the dirty sectors
  /// that did not get their new bytes holds garbage; returns the offsets of those.
  std::vector<u64> lose_power(Prng& prng, u32 garbage_ppm = 0);
  /// Power fails, and all sectors and the length go back to what is durable.
  void lose_all();
  /// How many choices between old and new a power cut has: one for each dirty sector whose bytes
  /// changed, by offset, and then one for the length if it changed.
  [[nodiscard]] u64 choices() const;
  /// Power fails. The n-th of these choices is new if `kept` has a '1' there, else old. Returns the
  /// rest of `kept`.
  std::string_view lose_power(std::string_view kept);
  /// Flips one bit of the platter at `offset`, and of the cache unless the sector is dirty or
  /// stale. REQUIRES: offset < size(), bit < 8.
  void rot(u64 offset, unsigned bit);
  /// Replaces bytes in the cache and on the platter. REQUIRES: they lie within the file.
  void corrupt(u64 offset, Bytes bytes);
  /// Durably shortens the file. REQUIRES: size < size().
  void truncate(u64 size);
  /// Remembers the present content, before a write in place.
  void keep_previous();
  /// The pages at the last keep_previous(); empty if there was none.
  [[nodiscard]] const std::vector<PageBytes>& previous() const { return previous_; }
  /// Where the n-th durable page lies. REQUIRES: n < durable_pages().
  [[nodiscard]] u64 durable_page(u64 n) const;
  [[nodiscard]] u64 durable_pages() const;
  /// How many of the first pages were durable before the last two syncs that found new bytes at the
  /// end. In an append-only file, those new bytes prove that the pages before them were durable.
  [[nodiscard]] u64 settled_pages() const { return settled_ / kPageBytes; }
  /// The last page that a sync of appended bytes made durable. Nothing: there was only one such
  /// sync, that of the file's header.
  [[nodiscard]] std::optional<u64> last_appended_page() const {
    if (synced_before_ == 0) return std::nullopt;
    return (synced_ - 1) / kPageBytes;
  }
  /// As a process would read it. REQUIRES: number * kPageBytes < size().
  [[nodiscard]] const PageBytes& page(u64 number) const { return pages_[number].cache; }
  /// Whether a power cut may change the sector at `offset`.
  [[nodiscard]] bool is_unsynced(u64 offset) const;
  /// Sectors that a power cut may lose.
  [[nodiscard]] u64 dirty_sectors() const;

 private:
  struct Page {
    PageBytes cache;
    PageBytes platter;
    u8 dirty = 0;  // a bit a sector
    u8 stale = 0;
    SNOWFLK_STATE(cache, platter, dirty, stale);
  };

  static void copy_sectors(PageBytes& to, const PageBytes& from, u8 sectors);
  static bool write_page(Page& page, u64 at, Bytes bytes, Prng& prng, u32 writeback_ppm);
  static void settle(Page& page, u8 sectors);
  static u8 changed_sectors(const Page& page);
  [[nodiscard]] std::vector<u32> dirty_pages_in_order() const;
  static u8 spoil(Page& page, u8 sectors, Prng& prng, u32 garbage_ppm);
  void start_from_platter();

  std::vector<Page> pages_;
  std::vector<PageBytes> previous_;
  std::vector<u32> dirty_pages_;
  u64 size_ = 0;
  u64 durable_size_ = 0;
  u64 written_ = 0;        // the end of what was ever written
  u64 synced_ = 0;         // `written_` at the last sync that found new bytes at the end
  u64 synced_before_ = 0;  // at the sync of that kind before it
  u64 settled_ = 0;        // and at the one before that
  SNOWFLK_STATE(pages_, previous_, dirty_pages_, size_, durable_size_, written_, synced_,
                synced_before_, settled_);
};

}  // namespace snowflk::sim

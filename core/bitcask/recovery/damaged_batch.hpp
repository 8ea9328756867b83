// Puts a damaged batch together again, from what is left of it and from copies of its entries.
//
// One good head unit proves every byte of a batch. So a copy may come from anybody: the result
// counts only if it has the checksums that the head unit names.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/format/batch.hpp"

namespace snowflk::bitcask {

/// A batch with a good head unit, as a scan has found it.
struct BatchExtent {
  u64 segment = 0;
  u64 offset = 0;
  u64 bytes = 0;
  u32 seed = 0;
  u64 sequence = 0;
  LogIndex first;  // of its entries
  u32 count = 0;
  bool damaged = false;
  SNOWFLK_STATE(segment, offset, bytes, seed, sequence, first, count, damaged);

  [[nodiscard]] bool has(LogIndex index) const { return first <= index && index < first + count; }
};

/// Goes through the entries in their order. A copyable value.
class DamagedBatch {
 public:
  /// `read`: what the disk has returned; any bytes are allowed. False: they are not that batch.
  /// `doubts_rows`: rows of the entry table in damaged units are wanted too, and may be replaced.
  bool open(const BatchExtent& extent, Bytes read, bool doubts_rows);

  /// Goes on to the next entry for which a copy is wanted. Nothing: there is no more.
  std::optional<LogIndex> wanted();
  /// Takes a copy of that entry. False: it is another entry.
  bool take(const EntryRow& row, Bytes payload);
  /// Keeps the entry as it is, because no peer has a copy. False: its payload is damaged.
  bool keep();
  /// Whether bytes() are those that were written. REQUIRES: no entry is wanted.
  bool seal();
  [[nodiscard]] Bytes bytes() const { return bytes_; }

  /// For a peer: copies the payload of an entry, if that is intact. REQUIRES: right after open();
  /// the batch has `index`.
  std::optional<EntryRow> copy(LogIndex index, std::vector<std::byte>& payload);

 private:
  [[nodiscard]] u64 row_at() const { return table_at_ + next_ * kEntryRowBytes; }
  [[nodiscard]] EntryRow row() const { return load_entry_row(bytes_.data() + row_at()); }
  [[nodiscard]] bool fits(const EntryRow& row) const { return row.size <= payloads_end_ - at_; }
  [[nodiscard]] bool is_doubted() const;
  bool is_intact(std::vector<std::byte>& payload) const;
  void advance();

  BatchExtent extent_;
  std::vector<std::byte> bytes_;
  std::vector<u64> doubted_;  // units of the entry table, ascending
  u64 table_at_ = 0;
  u64 payloads_end_ = 0;
  u64 body_bytes_ = 0;
  u32 next_ = 0;  // of the entries
  u64 at_ = 0;    // of its payload
  SNOWFLK_STATE(extent_, bytes_, doubted_, table_at_, payloads_end_, body_bytes_, next_, at_);
};

}  // namespace snowflk::bitcask

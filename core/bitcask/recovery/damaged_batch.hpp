// Reconstructs a corrupt batch from its intact parts and from peers' copies of its entries.
//
// One intact header or trailer is enough to verify the whole batch. Copies can therefore come from
// any peer: the result is accepted only if it matches the original checksums.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/format/batch.hpp"

namespace snowflk::bitcask {

/// The location of a scanned batch whose header or trailer is intact.
struct BatchExtent {
  u64 segment = 0;
  u64 offset = 0;
  u64 bytes = 0;
  u32 seed = 0;
  u64 sequence = 0;
  LogIndex first;  // index of the batch's first entry
  u32 count = 0;
  bool damaged = false;
  SNOWFLK_STATE(segment, offset, bytes, seed, sequence, first, count, damaged);

  [[nodiscard]] bool has(LogIndex index) const { return first <= index && index < first + count; }
};

/// Repairs the entries of one batch in log order.
class DamagedBatch {
 public:
  /// Loads the untrusted bytes `bytes_read`. Returns false if they are not the batch at `extent`.
  /// With `repair_entry_table`, entry table rows in corrupt sectors are also fetched and may be
  /// replaced.
  bool open(const BatchExtent& extent, Bytes bytes_read, bool repair_entry_table);

  /// Advances to the next entry that must be fetched from a peer. Returns nullopt if none remains.
  std::optional<LogIndex> next_entry_to_fetch();
  /// Patches in a peer's copy of the current entry. Returns false if the copy does not match.
  bool take(const EntryRow& row, Bytes payload);
  /// Keeps the current entry unchanged, when no peer has it. Returns false if its payload is
  /// corrupt.
  bool keep_current_entry();
  /// Recomputes the checksums. Returns true if bytes() now matches the original batch. REQUIRES:
  /// next_entry_to_fetch() returned nullopt.
  bool seal();
  [[nodiscard]] Bytes bytes() const { return bytes_; }

  /// Extracts entry `index` for a peer, if it is intact. REQUIRES: called right after open(); the
  /// batch contains `index`.
  std::optional<EntryRow> copy(LogIndex index, std::vector<std::byte>& payload);

 private:
  [[nodiscard]] u64 row_offset() const {
    return entry_table_offset_ + current_entry_position_ * kEntryRowBytes;
  }
  [[nodiscard]] EntryRow row() const { return load_entry_row(bytes_.data() + row_offset()); }
  [[nodiscard]] bool payload_fits(const EntryRow& row) const {
    return row.size <= payloads_end_ - current_payload_offset_;
  }
  [[nodiscard]] bool row_is_suspect() const;
  bool is_intact(std::vector<std::byte>& payload) const;
  void advance();

  BatchExtent extent_;
  std::vector<std::byte> bytes_;
  std::vector<u64> corrupt_table_sectors_;  // corrupt sectors of the entry table, ascending
  u64 entry_table_offset_ = 0;
  u64 payloads_end_ = 0;
  u64 body_bytes_ = 0;
  u32 current_entry_position_ = 0;  // position of the current entry in the batch
  u64 current_payload_offset_ = 0;  // offset of the current entry's payload
  SNOWFLK_STATE(extent_, bytes_, corrupt_table_sectors_, entry_table_offset_, payloads_end_,
                body_bytes_, current_entry_position_, current_payload_offset_);
};

}  // namespace snowflk::bitcask

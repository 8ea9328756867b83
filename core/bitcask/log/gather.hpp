// Changes that wait for the next batch: entries, a truncation, derived records.
//
// Owns copies of their bytes until a batch takes them. It keeps its memory when it is emptied.
#pragma once

#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/batch.hpp"

namespace snowflk::bitcask {

class Gather {
 public:
  void append(LogIndex index, const EntryRow& row, Bytes payload, u64 ticket);
  /// Drops gathered entries from `from` on. `recorded`: earlier batches hold entries from there on,
  /// so the next batch must record the truncation.
  void truncate(LogIndex from, bool recorded, u64 ticket);
  void add_derived(LogIndex index, u32 sub, Bytes key, Bytes value);

  /// Whether there are entries or a truncation, for which a batch must be written.
  [[nodiscard]] bool must_write() const { return !entries_.empty() || trunc_from_ != 0; }
  [[nodiscard]] bool has_derived() const { return !derived_.empty(); }
  /// The bytes that the entries, or the derived records, will take in a batch's body.
  [[nodiscard]] u64 entry_load() const {
    return entries_.size() * kEntryRowBytes + payloads_.size();
  }
  [[nodiscard]] u64 derived_load() const {
    return derived_.size() * kDerivedRowBytes + records_.size();
  }
  /// The first ticket that waits here; 0: none.
  [[nodiscard]] u64 first_ticket() const;
  [[nodiscard]] u64 first_index() const { return entries_.empty() ? 0 : first_index_; }
  [[nodiscard]] u64 trunc_from() const { return trunc_from_; }

  /// The oldest changes, as many as fit a batch whose body has `load` bytes. The first entry and
  /// the first derived record are always among them, whatever their size, so neither waits for
  /// ever.
  struct Portion {
    std::size_t entries = 0;
    u64 payload_bytes = 0;
    std::size_t derived = 0;
    u64 record_bytes = 0;
  };
  [[nodiscard]] Portion portion(u64 load) const;
  [[nodiscard]] Portion all() const;
  [[nodiscard]] BatchBody body(const Portion& portion) const;
  /// Removes `portion` and the truncation, which a batch has taken.
  void taken(const Portion& portion);

  /// The derived records that wait here. Borrowed until the next change.
  [[nodiscard]] std::span<const DerivedRow> derived() const { return derived_; }

 private:
  u64 first_index_ = 0;
  u64 trunc_from_ = 0;
  u64 trunc_ticket_ = 0;
  std::vector<EntryRow> entries_;
  std::vector<u64> tickets_;  // one for each of entries_
  std::vector<std::byte> payloads_;
  std::vector<DerivedRow> derived_;
  std::vector<std::byte> records_;
  SNOWFLK_STATE(first_index_, trunc_from_, trunc_ticket_, entries_, tickets_, payloads_, derived_,
                records_);
};

}  // namespace snowflk::bitcask

// Reads the hints and all live records slowly, to find damage while the peers still have copies.
//
// One read is under way at a time: at most 200 a second, and 10 MB.
#pragma once

#include <vector>

#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class Scrub {
 public:
  enum class Finding : u8 { not_mine, none, hint, record };

  /// Nothing is read before `until`.
  void pause(Instant until) { next_at_ = until; }
  [[nodiscard]] Instant deadline() const { return reader_.busy() ? kNever : next_at_; }
  /// Begins the next read. `interval`: the pause after a pass. REQUIRES: now >= deadline().
  void go_on(Instant now, Duration interval, const Keydir& keys, const Store& store, Output out);
  Finding on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, const Keydir& keys,
                  const Store& store, Output out);

  /// REQUIRES: on_read has found a record.
  [[nodiscard]] RecordLocation rotten() const { return RecordLocation::unpack(places_.back()); }
  /// How many passes are complete.
  [[nodiscard]] u64 passes() const { return passes_; }

 private:
  Finding check_hint();
  Finding check_record(const Keydir& keys, const Store& store);

  Instant next_at_ = kNever;
  u64 passes_ = 0;
  RangeReader reader_;
  std::size_t table_ = 0;            // the next one of the keydir
  std::size_t visited_ = 0;          // the table before it; the numbers may have gaps
  std::vector<u64> places_;          // of that table; the last one is next
  u32 wrong_ = 0;                    // how often that place was read with wrong bytes
  std::vector<ManifestFile> hints_;  // the last one is next
  u64 hint_at_ = 0;
  HintDecoder decoder_;
  SNOWFLK_STATE(next_at_, passes_, reader_, table_, visited_, places_, wrong_, hints_, hint_at_,
                decoder_);
};

}  // namespace snowflk::bitcask

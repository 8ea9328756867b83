// The keydir, Bitcask's in-memory index. It maps each key to an opaque 64-bit value, usually a
// packed `RecordLocation`.
//
// It consists of many small open-addressing hash tables, each covering one range of the order in
// key_order.hpp. A full table splits in two, even if all its keys have the same hash. No call ever
// rehashes the whole index, so latency stays bounded even with many or adversarial keys.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/keys/keydir_table.hpp"

namespace snowflk::bitcask {

/// Deterministic: the same sequence of calls gives the same contents and iteration order.
class Keydir {
 public:
  /// `salt` determines the positions of keys. `secret` keys the SlotHash, and affects only speed.
  explicit Keydir(u64 salt = 0, u64 table_keys_max = kProductionBounds.table_keys_max,
                  u64 secret = 0);

  [[nodiscard]] std::optional<u64> find(Bytes key) const { return find(hash_of(key), key); }
  /// Returns the previous value. REQUIRES: key.size() <= kKeyBytesMax.
  std::optional<u64> put(Bytes key, u64 value) { return put(hash_of(key), key, value); }
  /// Compare-and-set: stores `value` if the current value is `expected`. Returns true on success.
  bool replace(Bytes key, u64 expected, u64 value);
  /// Returns the value that was erased.
  std::optional<u64> erase(Bytes key);
  void clear();
  /// Like clear(), but keeps the emptied tables, so a traversal in progress stays valid.
  void erase_all();
  /// Preallocates tables for `keys` keys of mean size `key_bytes`. REQUIRES: size() == 0.
  void reserve(u64 keys, u64 key_bytes);

  /// Variants with a precomputed hash, for bulk operations. Keydirs with equal salts share hashes.
  [[nodiscard]] u64 hash_of(Bytes key) const { return hash64(key, salt_); }
  std::optional<u64> put(u64 hash, Bytes key, u64 value);
  [[nodiscard]] std::optional<u64> find(u64 hash, Bytes key) const;
  /// Prefetch a key's slot and entry into the CPU cache, in that order.
  void prefetch_slot(u64 hash) const;
  void prefetch_entry(u64 hash) const;

  [[nodiscard]] std::size_t tables() const { return tables_.size(); }
  /// The tables can be traversed one at a time, from number 0 up to table_number_limit(); the
  /// numbers may have gaps. A key may meanwhile move to a later table, but never to an earlier one.
  [[nodiscard]] std::size_t table_number_limit() const { return tables_.back().number + 1; }
  [[nodiscard]] std::size_t next_table(std::size_t number) const;
  /// Visits the keys of one table, if it still exists. Returns next_table(number).
  template <class Visit>
  std::size_t for_each_in(std::size_t number, Visit&& visit) const {
    const Table* table = first_table_from(number);
    if (table != nullptr && table->number == number) table->keys.for_each(visit);
    return next_table(number);
  }
  /// Calls visit(Bytes key, u64 position) for the keys in `range`. The position includes the
  /// SipHash bits only if the range needs them. Keydirs with the same salt and keys visit the same
  /// keys.
  template <class Visit>
  void for_each_in_range(KeyRange range, Visit&& visit) const {
    for (const Range& table_range : overlapping_ranges(range)) {
      tables_[table_range.table].keys.for_each([&](Bytes key, u64) {
        const u64 hash = hash_of(key);
        const u64 position = range.bits > kPrimaryHashBits ? exact_position(hash, key, salt_)
                                                           : coarse_position(hash);
        if (KeyRange::around(position, range.bits).prefix == range.prefix) visit(key, position);
      });
    }
  }
  /// Whether `range` exceeds either limit, not counting its first and last table. Reads no key.
  [[nodiscard]] bool range_exceeds_limits(KeyRange range, u64 keys_max, u64 bytes_max) const;
  /// An upper bound on the bytes of all keys.
  [[nodiscard]] u64 key_bytes_bound() const { return key_bytes_; }

  [[nodiscard]] u64 size() const { return size_; }
  /// Allocated bytes, used or not, including those of the keys.
  [[nodiscard]] u64 memory() const;

  /// Calls visit(Bytes key, u64 value) for each key, in an order that depends only on the calls so
  /// far. `key` is borrowed for the call; the keydir must not change meanwhile.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Table& table : tables_) table.keys.for_each(visit);
  }

 private:
  struct Table {
    KeydirTable keys{0, 0};
    KeyBound from{};
    std::size_t number = 0;
    SNOWFLK_STATE(keys, from, number);
  };
  struct Range {
    u64 begin = 0;  // first hash position of the range; equals Table::from.position
    u32 table = 0;  // index into `tables_`
    SNOWFLK_STATE(begin, table);
  };

  [[nodiscard]] u32 directory_lookup(u64 hash) const;
  [[nodiscard]] u32 table_of(u64 hash, Bytes key) const;
  [[nodiscard]] u32 search_table(u64 hash, Bytes key) const;
  /// Returns the index in `ranges_` of the range that contains (`position`, `key`).
  [[nodiscard]] std::size_t range_at(u64 position, std::string_view key) const;
  /// The index of the last range that begins before `position`. REQUIRES: position > 0.
  [[nodiscard]] std::size_t range_before(u64 position) const;
  [[nodiscard]] std::span<const Range> overlapping_ranges(KeyRange range) const;
  [[nodiscard]] const Table* first_table_from(std::size_t number) const;
  void split(u32 table);
  void merge_sparse_tables();
  void rebuild_directory();
  void fill_directory_rows(std::size_t range);

  u64 salt_ = 0;
  u64 secret_ = 0;
  u64 table_keys_max_ = 0;
  u64 size_ = 0;
  u64 key_bytes_ = 0;
  unsigned depth_ = 0;          // directory_ has 2^depth_ rows, or none if this is 0
  std::vector<u32> directory_;  // maps the top hash bits to an index into `tables_`
  std::vector<Range> ranges_;   // in key order
  std::vector<Table> tables_;   // sorted by `Table::number`
  SNOWFLK_STATE(salt_, secret_, SNOWFLK_NOT_STATE(table_keys_max_), size_, key_bytes_, depth_,
                directory_, ranges_, tables_);
};

}  // namespace snowflk::bitcask

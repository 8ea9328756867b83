// The directory of keys. It maps a key to 64 bits, whose meaning is the state machine's: a packed
// RecordLocation or a handle of its own.
//
// It consists of many small open-addressing tables; a key's hash chooses its table. A table splits
// in two when it is large. So a call touches only one small table, however many keys there are.
#pragma once

#include <optional>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/hash.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/keys/keydir_table.hpp"

namespace snowflk::bitcask {

/// A copyable value. Equal sequences of calls give equal directories, in equal order.
class Keydir {
 public:
  /// `salt` keys the hash, so that clients cannot choose keys that collide.
  explicit Keydir(u64 salt = 0, u64 table_keys_max = kShippedBounds.table_keys_max);

  [[nodiscard]] std::optional<u64> find(Bytes key) const { return find(hash_of(key), key); }
  /// Returns the previous value. REQUIRES: key.size() <= kKeyBytesMax.
  std::optional<u64> put(Bytes key, u64 value) { return put(hash_of(key), key, value); }
  /// Puts `value` only if the present value is `expected`. Returns whether it did.
  bool replace(Bytes key, u64 expected, u64 value);
  /// Returns the value that was erased.
  std::optional<u64> erase(Bytes key);
  void clear();
  /// The same, but the number of tables stays, so a visit of them can go on.
  void erase_all();
  /// Makes the tables for so many keys of this mean size. REQUIRES: size() is 0.
  void reserve(u64 keys, u64 key_bytes);

  /// For many keys at once. Directories with the same salt have the same hashes.
  [[nodiscard]] u64 hash_of(Bytes key) const { return hash64(key, salt_); }
  std::optional<u64> put(u64 hash, Bytes key, u64 value);
  [[nodiscard]] std::optional<u64> find(u64 hash, Bytes key) const;
  /// See KeydirTable.
  void prefetch_slot(u64 hash) const { tables_[table_of(hash)].prefetch_slot(hash); }
  void prefetch_entry(u64 hash) const { tables_[table_of(hash)].prefetch_entry(hash); }

  /// The keys lie in so many tables, which can be visited one at a time. A key may meanwhile move
  /// to a later table, and never to an earlier one.
  [[nodiscard]] std::size_t tables() const { return tables_.size(); }
  template <class Visit>
  void for_each_in(std::size_t table, Visit&& visit) const {
    tables_[table].for_each(visit);
  }
  /// Visits the keys whose hashes begin with the `bits` bits of `prefix`. Directories with the same
  /// salt and the same keys visit the same ones. REQUIRES: bits < 64, prefix < 2^bits.
  template <class Visit>
  void for_each_with_prefix(unsigned bits, u64 prefix, Visit&& visit) const {
    const u64 first = bits < depth_ ? prefix << (depth_ - bits) : prefix >> (bits - depth_);
    const u64 rows = bits < depth_ ? u64{1} << (depth_ - bits) : 1;
    for (u64 row = first; row < first + rows; ++row) {
      if (row > first && directory_[row] == directory_[row - 1]) continue;
      tables_[directory_[row]].for_each([&](Bytes key, u64 value) {
        if (bits == 0 || hash_of(key) >> (64 - bits) == prefix) visit(key, value);
      });
    }
  }
  /// An upper bound on the bytes of all keys.
  [[nodiscard]] u64 key_bytes_bound() const { return key_bytes_; }

  [[nodiscard]] u64 size() const { return size_; }
  /// Allocated bytes, used or not, including those of the keys.
  [[nodiscard]] u64 memory() const;

  /// Calls visit(Bytes key, u64 value) for each key, in an order that depends only on the calls so
  /// far. `key` is borrowed for the call; the directory must not change meanwhile.
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const KeydirTable& table : tables_) table.for_each(visit);
  }

 private:
  [[nodiscard]] u32 table_of(u64 hash) const;
  void split(u32 table);

  u64 salt_ = 0;
  u64 table_keys_max_ = 0;
  u64 size_ = 0;
  u64 key_bytes_ = 0;
  unsigned depth_ = 0;          // directory_ has 2^depth_ rows, by the top bits of the hash
  std::vector<u32> directory_;  // into tables_; a table of smaller depth has several rows
  std::vector<KeydirTable> tables_;
  SNOWFLK_STATE(salt_, SNOWFLK_NOT_STATE(table_keys_max_), size_, key_bytes_, depth_, directory_,
                tables_);
};

}  // namespace snowflk::bitcask

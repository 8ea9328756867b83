// The key-value storage of a state machine.
//
// Values stay in the log entries that wrote them. `Records` holds a keydir that points into the
// log, a bounded value cache, and the derived values that are not on disk yet. Before a command
// runs, it declares the values that it needs (`Query::ensure_loaded` in machine.hpp), and those on
// disk are passed in as `FetchedValues`. No reply therefore depends on what happens to be cached.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/keys/deadlines.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/keys/operands.hpp"
#include "core/bitcask/keys/pending_derived.hpp"
#include "core/bitcask/keys/value_cache.hpp"

namespace snowflk::bitcask {

/// A value computed by a command, such as the result of INCR. The store writes it with the next
/// batch, and derived_durable() reports its location. `value_number` numbers one entry's values
/// from 0.
struct DerivedValue {
  LogIndex index;
  u32 value_number = 0;
  Bytes key;  // `key` and `value` are valid until derived_durable(`index`, `value_number`)
  Bytes value;
};

/// The result of a key lookup.
struct KeyLookup {
  enum class Where : u8 { absent, memory, file };
  Where where = Where::absent;
  Bytes value;              // set for `Where::memory`; valid until the next modification
  RecordLocation location;  // where the value is on disk; unset if absent or not yet written
};

class Records {
 public:
  struct Options {
    u64 cache_bytes = 64ULL << 20;  // value cache capacity; 0 disables the cache
    u64 salt = 0;                   // keydir hash salt (key_order.hpp)
    u64 table_keys_max = kProductionBounds.table_keys_max;
    u64 secret = 0;  // secret key for the SlotHash of every table
  };
  explicit Records(const Options& options)
      : keydir_(options.salt, options.table_keys_max, options.secret),
        cache_(options.cache_bytes, options.secret),
        changes_(options.salt, options.table_keys_max, options.secret),
        frozen_keys_(options.salt, options.table_keys_max, options.secret),
        key_expiries_(options.salt, options.table_keys_max, options.secret),
        changed_expiries_(options.salt, options.table_keys_max, options.secret),
        frozen_expiries_(options.salt, options.table_keys_max, options.secret) {}

  /// Looks up `key`. Expired keys count as absent here, in size() and in for_each().
  [[nodiscard]] KeyLookup find(Bytes key) const;
  /// Returns the value, valid until the next modification, or nullopt if the key is absent.
  /// REQUIRES: the value is in memory or in `fetched_values`.
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key, const FetchedValues& fetched_values) const;
  [[nodiscard]] u64 size() const { return keydir_.size() - key_expiries_.expired(); }
  /// Prefetches these keys and their values. REQUIRES: there are at most kPrefetchMax.
  void prefetch(std::span<const Bytes> keys) const;
  /// Like prefetch(), for keys that are about to be modified.
  void prefetch_for_change(std::span<const Bytes> keys) const;
  static constexpr std::size_t kPrefetchMax = 32;

  /// Points `key` at its record in the log. None of the put methods changes a key's expiry time.
  void put(Bytes key, Bytes value, RecordLocation location);
  /// Like put(), but caches no value. `location` may be the mark of a lost value.
  void put_uncached(Bytes key, RecordLocation location);
  /// Stores a value computed by entry `index`. The result is valid until that value is durable.
  DerivedValue put_computed(LogIndex index, u32 value_number, Bytes key, Bytes value);
  /// Returns whether the key existed.
  bool erase(Bytes key);
  void erase_all();

  [[nodiscard]] const ExpiryTable& expiries() const { return key_expiries_; }
  /// REQUIRES: the key is in keydir(), or `expiry_time` is kNoExpiry.
  void set_expiry_time(Bytes key, WallTime expiry_time);
  void set_time(WallTime time) { key_expiries_.set_time(time); }
  void set_clock_lead_ms(i64 lead_ms) { key_expiries_.set_clock_lead_ms(lead_ms); }
  /// Erases the expired keys in one table of expiries().keys(). Returns their number.
  u64 erase_expired(std::size_t table);

  /// Caches a value that was read from disk, possibly evicting others.
  void cache_value(RecordLocation location, Bytes value) { cache_.offer(location, value); }
  /// The derived record (`index`, `value_number`) is durable at `location`. If its key still has
  /// this value, the keydir points there from now on. Does nothing if the record is not pending.
  void derived_durable(LogIndex index, u32 value_number, RecordLocation location);

  // ---- Snapshots (core/bitcask/compaction/snapshots.hpp) ------------------------------------

  /// Starts tracking modified keys, for incremental snapshots.
  void start_tracking_changes() { tracks_modified_keys_ = true; }
  /// How many keys have changed since the last freeze().
  [[nodiscard]] u64 changes() const { return changes_.size() + changed_expiries_.size(); }
  [[nodiscard]] const Keydir& changed() const { return changes_; }
  /// Whether erase_all() was called since the last freeze(). If so, changed() holds every key.
  [[nodiscard]] bool was_cleared() const { return cleared_since_freeze_; }
  /// Moves the modified keys and their current locations to frozen_keys(), for a snapshot to write.
  /// REQUIRES: frozen_keys() is empty.
  void freeze();
  /// Whether every frozen key has a disk location. Derived values may still be waiting to be
  /// written.
  [[nodiscard]] bool are_snapshot_values_on_disk() const { return frozen_values_not_on_disk_ == 0; }
  /// Maps each frozen key to its packed location, or to `HintEncoder::kErased`.
  [[nodiscard]] const Keydir& frozen_keys() const { return frozen_keys_; }
  [[nodiscard]] const Keydir& frozen_expiries() const { return frozen_expiries_; }
  void release_frozen_keys() {
    frozen_keys_.clear();
    frozen_expiries_.clear();
  }
  /// Maps every key to its packed location. The top bit is set if the value is not on disk yet.
  [[nodiscard]] const Keydir& keydir() const { return keydir_; }
  static constexpr bool is_on_disk(u64 keydir_value) { return keydir_value >> 63 == 0; }

  /// Repoints `key` after a merge copied its record. Returns false if the key has changed since.
  bool relocate(Bytes key, const RecordLocation& from, const RecordLocation& to);
  /// As Keydir::reserve(), before the first load().
  void reserve(u64 keys, u64 key_bytes) { keydir_.reserve(keys, key_bytes); }
  /// Applies one row of a hint file.
  void load(Bytes key, u64 encoded_location);
  void load_expiry(Bytes key, WallTime expiry_time) { key_expiries_.set(key, expiry_time); }

  /// Derived values that are not yet durable. The node applies backpressure when they pile up.
  [[nodiscard]] const PendingDerivedRecords& pending() const { return pending_; }
  [[nodiscard]] const ValueCache& cache() const { return cache_; }

  /// The bytes of all records that were overwritten or deleted so far.
  [[nodiscard]] u64 dead_bytes() const { return dead_bytes_; }
  /// The number of keys that are marked as lost.
  [[nodiscard]] u64 lost_values() const { return lost_values_; }
  /// The number of values that relocate() has moved so far.
  [[nodiscard]] u64 relocations() const { return relocations_; }

  /// Calls visit(Bytes key, KeyLookup) for each key, in keydir order. Used by checkers.
  template <class Visit>
  void for_each(Visit&& visit) const {
    keydir_.for_each([&](Bytes key, u64 keydir_value) {
      if (!key_expiries_.has_expired(key)) visit(key, resolve(keydir_value));
    });
  }

 private:
  friend class BulkPuts;
  [[nodiscard]] KeyLookup resolve(u64 keydir_value) const;
  [[nodiscard]] u64 prefetch_slots(Bytes key) const;
  void prefetch_entries(u64 hash) const;
  void put_keydir_value(u64 hash, Bytes key, u64 keydir_value);
  void track_change(Bytes key, u64 keydir_value) {
    track_change(changes_.hash_of(key), key, keydir_value);
  }
  void track_change(u64 hash, Bytes key, u64 keydir_value);
  bool add_dead_bytes(std::optional<u64> keydir_value);

  Keydir keydir_;
  ValueCache cache_;
  PendingDerivedRecords pending_;
  bool tracks_modified_keys_ = false;
  Keydir changes_;                      // keys modified since the last freeze()
  u64 changed_values_not_on_disk_ = 0;  // number of values in `changes_` not yet on disk
  Keydir frozen_keys_;                  // `changes_` as of the last freeze()
  u64 frozen_values_not_on_disk_ = 0;
  u64 dead_bytes_ = 0;
  u64 relocations_ = 0;
  u64 lost_values_ = 0;
  ExpiryTable key_expiries_;
  Keydir changed_expiries_;
  Keydir frozen_expiries_;
  bool cleared_since_freeze_ = false;
  SNOWFLK_STATE(keydir_, cache_, pending_, tracks_modified_keys_, changes_,
                changed_values_not_on_disk_, frozen_keys_, frozen_values_not_on_disk_, dead_bytes_,
                key_expiries_, changed_expiries_, frozen_expiries_, cleared_since_freeze_,
                relocations_, lost_values_);
};

/// Pipelines the keydir updates of a command with many keys. The values bypass the cache so as not
/// to evict hot ones. Keys must stay valid until flush().
class BulkPuts {
 public:
  /// The command's payload is at `offset` of `segment`.
  BulkPuts(Records& records, u64 segment, u64 offset)
      : records_(records), segment_(segment), offset_(offset) {}
  /// Points `key` at the record of `length` bytes at `offset` within the payload.
  void put(u32 offset, u32 length, Bytes key);
  void flush();

 private:
  static constexpr std::size_t kPipelineDepth = 16;
  struct PendingPut {
    Bytes key;
    u64 hash = 0;
    u64 encoded_location = 0;
  };
  PendingPut& pipeline_slot(std::size_t number) { return pipeline_[number % kPipelineDepth]; }
  void put_oldest();

  Records& records_;
  u64 segment_;
  u64 offset_;
  std::size_t queued_count_ = 0;
  std::size_t inserted_count_ = 0;
  std::array<PendingPut, kPipelineDepth> pipeline_{};
};

}  // namespace snowflk::bitcask

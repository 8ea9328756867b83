// What a state machine keeps by key.
//
// Values stay in the log, where they were committed. Records holds a keydir that points there, the
// values that commands computed and that are not on disk yet (derived records), and a bounded
// cache. Before a command runs, it names the values that it needs from disk (Query::at_hand in
// machine.hpp); they are given to it as Operands. So no reply depends on which values happen to be
// in memory.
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

/// A value that a command computed. The log store writes it with the next batch; derived_durable()
/// then tells the machine where. `sub` numbers those of one entry from 0.
struct Derived {
  LogIndex index;
  u32 sub = 0;
  Bytes key;  // both borrowed from the records until derived_durable(index, sub)
  Bytes value;
};

/// Where the value of a key is.
struct Found {
  enum class Where : u8 { absent, memory, file };
  Where where = Where::absent;
  Bytes value;              // memory; borrowed until the records change
  RecordLocation location;  // file
};

/// A copyable value.
class Records {
 public:
  struct Options {
    u64 cache_bytes = 64ULL << 20;  // for values; 0: every value is read from its file
    u64 salt = 0;                   // keys the hash of the keydir; changes no answer and no digest
    u64 table_keys_max = kShippedBounds.table_keys_max;
    u64 secret = 0;  // keys the SlotHash of every table
  };
  explicit Records(const Options& options)
      : keydir_(options.salt, options.table_keys_max, options.secret),
        cache_(options.cache_bytes, options.secret),
        changes_(options.salt, options.table_keys_max, options.secret),
        frozen_(options.salt, options.table_keys_max, options.secret),
        deadlines_(options.salt, options.table_keys_max, options.secret),
        changed_deadlines_(options.salt, options.table_keys_max, options.secret),
        frozen_deadlines_(options.salt, options.table_keys_max, options.secret) {}

  /// An expired key is absent, here and in size() and for_each().
  [[nodiscard]] Found find(Bytes key) const;
  /// Nothing if the key is absent. Borrowed until the records change. REQUIRES: its value is in
  /// memory or in `operands`.
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key, const Operands& operands) const;
  [[nodiscard]] u64 size() const { return keydir_.size() - deadlines_.expired(); }
  /// Prefetches these keys and their values. REQUIRES: there are at most kPrefetchMax.
  void prefetch(std::span<const Bytes> keys) const;
  /// The same for what a change of these keys needs.
  void prefetch_for_change(std::span<const Bytes> keys) const;
  static constexpr std::size_t kPrefetchMax = 32;

  /// Points the key at its record in the log. No put changes a deadline.
  void put(Bytes key, Bytes value, RecordLocation location);
  /// The same for a record whose value is not at hand, or for bitcask::kDamageMark.
  void put_unread(Bytes key, RecordLocation location);
  /// Keeps a value that entry `index` has computed until it is on disk. Borrowed until then.
  Derived put_computed(LogIndex index, u32 sub, Bytes key, Bytes value);
  /// Returns whether the key existed.
  bool erase(Bytes key);
  void erase_all();

  [[nodiscard]] const Deadlines& deadlines() const { return deadlines_; }
  /// REQUIRES: the key is in keydir(), or `deadline` is kNoDeadline.
  void set_deadline(Bytes key, WallTime deadline);
  void set_time(WallTime time) { deadlines_.set_time(time); }
  /// Erases the expired keys in one table of deadlines().keys(). Returns how many they were.
  u64 reap(std::size_t table);

  /// Offers the cache a value that was read from disk. It may evict others.
  void remember(RecordLocation location, Bytes value) { cache_.put(location, value); }
  /// The derived record (index, sub) is durable at `location`. If its key still has this value, the
  /// keydir points there from now on. Does nothing if the record is not pending.
  void derived_durable(LogIndex index, u32 sub, RecordLocation location);

  // ---- Snapshots (core/bitcask/compaction/snapshots.hpp)
  // ------------------------------------------------------

  /// From now on, notes which keys change.
  void track() { tracks_ = true; }
  /// How many keys have changed since the last freeze().
  [[nodiscard]] u64 changes() const { return changes_.size() + changed_deadlines_.size(); }
  [[nodiscard]] const Keydir& changed() const { return changes_; }
  /// Whether erase_all() was called since then. If so, the changed keys are all keys.
  [[nodiscard]] bool was_emptied() const { return was_emptied_; }
  /// Sets aside the keys that have changed, as they are now. REQUIRES: no earlier ones are set
  /// aside.
  void freeze();
  /// Whether the places of all frozen keys are known: some values may still be on their way to
  /// disk.
  [[nodiscard]] bool frozen_are_placed() const { return frozen_computed_ == 0; }
  /// Each key with its packed location, or HintEncoder::kErased.
  [[nodiscard]] const Keydir& frozen() const { return frozen_; }
  [[nodiscard]] const Keydir& frozen_deadlines() const { return frozen_deadlines_; }
  void thaw() {
    frozen_.clear();
    frozen_deadlines_.clear();
  }
  /// All keys, with their packed locations. A value that is not on disk yet has a larger number.
  [[nodiscard]] const Keydir& keydir() const { return keydir_; }
  static constexpr bool is_placed(u64 slot) { return slot >> 63 == 0; }

  /// The record of `key` was copied. Returns false if the key has another value by now.
  bool relocate(Bytes key, const RecordLocation& from, const RecordLocation& to);
  /// As Keydir::reserve(), before the first load().
  void reserve(u64 keys, u64 key_bytes) { keydir_.reserve(keys, key_bytes); }
  /// Takes a row of a hint.
  void load(Bytes key, u64 place);
  void load_deadline(Bytes key, WallTime deadline) { deadlines_.set(key, deadline); }

  /// Computed values that wait for the disk. When they are many, the node accepts no more entries.
  [[nodiscard]] const PendingDerived& pending() const { return pending_; }
  [[nodiscard]] const ValueCache& cache() const { return cache_; }

  /// The bytes of all records that were overwritten or deleted so far.
  [[nodiscard]] u64 dead_bytes() const { return dead_bytes_; }

  /// Calls visit(Bytes key, Found) for each key, in the keydir's order. For checks.
  template <class Visit>
  void for_each(Visit&& visit) const {
    keydir_.for_each([&](Bytes key, u64 slot) {
      if (!deadlines_.has_expired(key)) visit(key, resolve(slot));
    });
  }

 private:
  friend class BulkPuts;
  [[nodiscard]] Found resolve(u64 slot) const;
  [[nodiscard]] u64 prefetch_slots(Bytes key) const;
  void prefetch_entries(u64 hash) const;
  void put_slot(u64 hash, Bytes key, u64 slot);
  void note(Bytes key, u64 slot) { note(changes_.hash_of(key), key, slot); }
  void note(u64 hash, Bytes key, u64 slot);
  bool count_dead(std::optional<u64> slot);

  Keydir keydir_;
  ValueCache cache_;
  PendingDerived pending_;
  bool tracks_ = false;
  Keydir changes_;            // the slots of keys that have changed since the last freeze()
  u64 changes_computed_ = 0;  // of them, values that are not on disk yet
  Keydir frozen_;             // what changes_ was then
  u64 frozen_computed_ = 0;
  u64 dead_bytes_ = 0;
  Deadlines deadlines_;
  Keydir changed_deadlines_;
  Keydir frozen_deadlines_;
  bool was_emptied_ = false;
  SNOWFLK_STATE(keydir_, cache_, pending_, tracks_, changes_, changes_computed_, frozen_,
                frozen_computed_, dead_bytes_, deadlines_, changed_deadlines_, frozen_deadlines_,
                was_emptied_);
};

/// Takes the many keys of one command. Their values stay out of the cache: they would
/// push out those that clients read. The keys are borrowed until flush().
class BulkPuts {
 public:
  /// The command's payload is at `offset` of `segment`.
  BulkPuts(Records& records, u64 segment, u64 offset)
      : records_(records), segment_(segment), offset_(offset) {}
  /// A record of `length` bytes, at `offset` of the payload.
  void put(u32 offset, u32 length, Bytes key);
  void flush();

 private:
  static constexpr std::size_t kUnderWayMax = 16;
  struct Row {
    Bytes key;
    u64 hash = 0;
    u64 place = 0;
  };
  Row& row(std::size_t number) { return rows_[number % kUnderWayMax]; }
  void put_oldest();

  Records& records_;
  u64 segment_;
  u64 offset_;
  std::size_t taken_ = 0;
  std::size_t done_ = 0;
  std::array<Row, kUnderWayMax> rows_{};
};

}  // namespace snowflk::bitcask

#include "core/bitcask/keys/records.hpp"

#include <string>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/format/hint.hpp"

namespace snowflk::bitcask {
namespace {

// A keydir value is a packed location or, if this bit is set, a `PendingDerivedRecords` handle.
constexpr u64 kPendingHandleBit = 1ULL << 63;
constexpr u64 kErased = HintEncoder::kErased;

/// Whether `keydir_value` refers to a derived value that is not on disk yet.
bool is_pending_derived(u64 keydir_value) {
  return keydir_value != kErased && (keydir_value & kPendingHandleBit) != 0;
}

}  // namespace

KeyLookup Records::resolve(u64 keydir_value) const {
  if ((keydir_value & kPendingHandleBit) != 0) {
    return KeyLookup{.where = KeyLookup::Where::memory,
                     .value = pending_.value(keydir_value & ~kPendingHandleBit),
                     .location = {}};
  }
  const auto location = RecordLocation::unpack(keydir_value);
  const auto cached = cache_.find(location);
  if (cached) {
    return KeyLookup{.where = KeyLookup::Where::memory, .value = *cached, .location = location};
  }
  return KeyLookup{.where = KeyLookup::Where::file, .value = {}, .location = location};
}

KeyLookup Records::find(Bytes key) const {
  const auto keydir_value = keydir_.find(key);
  return keydir_value && !key_expiries_.has_expired(key) ? resolve(*keydir_value) : KeyLookup{};
}

void Records::prefetch(std::span<const Bytes> keys) const {
  SNOWFLK_ASSERT(keys.size() <= kPrefetchMax);
  std::array<u64, kPrefetchMax> scratch{};
  const auto hashes_then_locations = std::span{scratch}.first(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) hashes_then_locations[i] = keydir_.hash_of(keys[i]);
  for (const u64 hash : hashes_then_locations) keydir_.prefetch_slot(hash);
  for (const u64 hash : hashes_then_locations) keydir_.prefetch_entry(hash);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    hashes_then_locations[i] = keydir_.find(hashes_then_locations[i], keys[i]).value_or(0);
  }
  cache_.prefetch(hashes_then_locations);
}

void Records::prefetch_for_change(std::span<const Bytes> keys) const {
  SNOWFLK_ASSERT(keys.size() <= kPrefetchMax);
  std::array<u64, kPrefetchMax> hashes{};
  for (std::size_t i = 0; i < keys.size(); ++i) hashes[i] = prefetch_slots(keys[i]);
  for (std::size_t i = 0; i < keys.size(); ++i) prefetch_entries(hashes[i]);
}

/// First prefetch stage of a put: the key's hash slots. Returns the hash for prefetch_entries().
u64 Records::prefetch_slots(Bytes key) const {
  const u64 hash = keydir_.hash_of(key);
  keydir_.prefetch_slot(hash);
  changes_.prefetch_slot(hash);
  return hash;
}

void Records::prefetch_entries(u64 hash) const {
  keydir_.prefetch_entry(hash);
  changes_.prefetch_entry(hash);
}

std::optional<Bytes> Records::value_of(Bytes key, const FetchedValues& fetched_values) const {
  const KeyLookup found = find(key);
  switch (found.where) {
    case KeyLookup::Where::absent: return std::nullopt;
    case KeyLookup::Where::memory: return found.value;
    case KeyLookup::Where::file: break;
  }
  const auto value = fetched_values.find(found.location);
  SNOWFLK_ASSERT(value);  // The command requested it through `Query::ensure_loaded`.
  return value;
}

/// Adds a key's previous record, if any, to the dead bytes. Returns whether the key existed.
bool Records::add_dead_bytes(std::optional<u64> keydir_value) {
  if (keydir_value && is_on_disk(*keydir_value)) {
    const auto location = RecordLocation::unpack(*keydir_value);
    dead_bytes_ += location.length;
    if (location.is_lost()) lost_values_ -= 1;
  }
  return keydir_value.has_value();
}

void Records::put(Bytes key, Bytes value, RecordLocation location) {
  // Overlap the cache misses of the three tables.
  cache_.prefetch_slot(location.pack());
  const u64 hash = prefetch_slots(key);
  prefetch_entries(hash);
  put_keydir_value(hash, key, location.pack());
  cache_.put(location, value);
}

DerivedValue Records::put_computed(LogIndex index, u32 value_number, Bytes key, Bytes value) {
  const u64 handle = pending_.add(index, value_number, key, value);
  put_keydir_value(keydir_.hash_of(key), key, kPendingHandleBit | handle);
  return DerivedValue{.index = index,
                      .value_number = value_number,
                      .key = pending_.key(handle),
                      .value = pending_.value(handle)};
}

void Records::put_uncached(Bytes key, RecordLocation location) {
  if (location.is_lost()) lost_values_ += 1;
  put_keydir_value(keydir_.hash_of(key), key, location.pack());
}

void Records::put_keydir_value(u64 hash, Bytes key, u64 keydir_value) {
  add_dead_bytes(keydir_.put(hash, key, keydir_value));
  if (tracks_modified_keys_) track_change(hash, key, keydir_value);
}

void Records::derived_durable(LogIndex index, u32 value_number, RecordLocation location) {
  const auto handle = pending_.find(index, value_number);
  if (!handle) return;  // already found by recovery, or reported twice
  const Bytes key = pending_.key(*handle);
  cache_.prefetch_slot(location.pack());
  prefetch_entries(prefetch_slots(key));
  const u64 keydir_value = kPendingHandleBit | *handle;
  // Repoint the key only if no later command has overwritten it.
  if (keydir_.replace(key, keydir_value, location.pack())) {
    cache_.put(location, pending_.value(*handle));
  }
  if (tracks_modified_keys_) {
    if (changes_.replace(key, keydir_value, location.pack())) changed_values_not_on_disk_ -= 1;
    if (frozen_keys_.replace(key, keydir_value, location.pack())) frozen_values_not_on_disk_ -= 1;
  }
  pending_.done(*handle);
}

bool Records::erase(Bytes key) {
  const bool existed = add_dead_bytes(keydir_.erase(key));
  if (existed && tracks_modified_keys_) track_change(key, kErased);
  const bool had_expired = key_expiries_.has_expired(key);
  set_expiry_time(key, kNoExpiry);
  return existed && !had_expired;
}

void Records::erase_all() {
  keydir_.for_each([&](Bytes, u64 keydir_value) { add_dead_bytes(keydir_value); });
  keydir_.erase_all();
  key_expiries_.erase_all();
  changes_.clear();
  changed_values_not_on_disk_ = 0;
  changed_expiries_.clear();
  cleared_since_freeze_ = true;
}

void Records::set_expiry_time(Bytes key, WallTime expiry_time) {
  if (key_expiries_.set(key, expiry_time) && tracks_modified_keys_) {
    changed_expiries_.put(key, static_cast<u64>(expiry_time.value));
  }
}

u64 Records::erase_expired(std::size_t table) {
  std::vector<std::string> expired;
  key_expiries_.keys().for_each_in(table, [&](Bytes key, u64 expiry_time) {
    if (key_expiries_.has_passed({static_cast<i64>(expiry_time)})) {
      expired.emplace_back(as_text(key));
    }
  });
  for (const std::string& key : expired) erase(as_bytes(key));
  return expired.size();
}

// A three-stage pipeline: prefetch the key's slots, prefetch its entries, then insert it.
[[gnu::flatten]] void BulkPuts::put(u32 offset, u32 length, Bytes key) {
  if (queued_count_ - inserted_count_ == kPipelineDepth) put_oldest();
  pipeline_slot(queued_count_++) = {
      .key = key,
      .hash = records_.prefetch_slots(key),
      .encoded_location = RecordLocation::of(segment_, offset_ + offset, length).pack()};
  if (queued_count_ >= kPipelineDepth / 2) {
    records_.prefetch_entries(pipeline_slot(queued_count_ - kPipelineDepth / 2).hash);
  }
}

void BulkPuts::put_oldest() {
  const PendingPut& oldest = pipeline_slot(inserted_count_++);
  records_.put_keydir_value(oldest.hash, oldest.key, oldest.encoded_location);
}

void BulkPuts::flush() {
  while (inserted_count_ < queued_count_) put_oldest();
}

// ---- Snapshots ---------------------------------------------------------------------------------

void Records::track_change(u64 hash, Bytes key, u64 keydir_value) {
  const auto old_keydir_value = changes_.put(hash, key, keydir_value);
  if (old_keydir_value && is_pending_derived(*old_keydir_value)) changed_values_not_on_disk_ -= 1;
  if (is_pending_derived(keydir_value)) changed_values_not_on_disk_ += 1;
}

void Records::freeze() {
  SNOWFLK_ASSERT(frozen_keys_.size() == 0);
  std::swap(frozen_keys_, changes_);
  std::swap(frozen_expiries_, changed_expiries_);
  cleared_since_freeze_ = false;
  frozen_values_not_on_disk_ = std::exchange(changed_values_not_on_disk_, 0);
}

bool Records::relocate(Bytes key, const RecordLocation& from, const RecordLocation& to) {
  if (!keydir_.replace(key, from.pack(), to.pack())) return false;
  track_change(key, to.pack());
  cache_.relocate(from, to);
  relocations_ += 1;
  if (from.is_lost()) lost_values_ -= 1;
  if (to.is_lost()) lost_values_ += 1;
  return true;
}

void Records::load(Bytes key, u64 encoded_location) {
  const auto previous =
      encoded_location == kErased ? keydir_.erase(key) : keydir_.put(key, encoded_location);
  if (previous && is_lost_value(*previous)) lost_values_ -= 1;
  if (is_lost_value(encoded_location)) lost_values_ += 1;
}

}  // namespace snowflk::bitcask

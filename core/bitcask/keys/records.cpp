#include "core/bitcask/keys/records.hpp"

#include <string>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/format/hint.hpp"

namespace snowflk::bitcask {
namespace {

// A keydir value is a packed location or, if this bit is set, a `PendingDerived` handle.
constexpr u64 kComputed = 1ULL << 63;
constexpr u64 kErased = HintEncoder::kErased;

/// Whether `slot` refers to a derived value that is not on disk yet.
bool waits_for_disk(u64 slot) { return slot != kErased && (slot & kComputed) != 0; }

}  // namespace

Found Records::resolve(u64 slot) const {
  if ((slot & kComputed) != 0) {
    return Found{
        .where = Found::Where::memory, .value = pending_.value(slot & ~kComputed), .location = {}};
  }
  const auto location = RecordLocation::unpack(slot);
  const auto cached = cache_.find(location);
  if (cached) return Found{.where = Found::Where::memory, .value = *cached, .location = location};
  return Found{.where = Found::Where::file, .value = {}, .location = location};
}

Found Records::find(Bytes key) const {
  const auto slot = keydir_.find(key);
  return slot && !deadlines_.has_expired(key) ? resolve(*slot) : Found{};
}

void Records::prefetch(std::span<const Bytes> keys) const {
  SNOWFLK_ASSERT(keys.size() <= kPrefetchMax);
  std::array<u64, kPrefetchMax> scratch{};
  const auto words = std::span{scratch}.first(keys.size());
  for (std::size_t at = 0; at < keys.size(); ++at) words[at] = keydir_.hash_of(keys[at]);
  for (const u64 hash : words) keydir_.prefetch_slot(hash);
  for (const u64 hash : words) keydir_.prefetch_entry(hash);
  for (std::size_t at = 0; at < keys.size(); ++at) {
    words[at] = keydir_.find(words[at], keys[at]).value_or(0);
  }
  cache_.prefetch(words);
}

void Records::prefetch_for_change(std::span<const Bytes> keys) const {
  SNOWFLK_ASSERT(keys.size() <= kPrefetchMax);
  std::array<u64, kPrefetchMax> hashes{};
  for (std::size_t at = 0; at < keys.size(); ++at) hashes[at] = prefetch_slots(keys[at]);
  for (std::size_t at = 0; at < keys.size(); ++at) prefetch_entries(hashes[at]);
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

std::optional<Bytes> Records::value_of(Bytes key, const Operands& operands) const {
  const Found found = find(key);
  switch (found.where) {
    case Found::Where::absent: return std::nullopt;
    case Found::Where::memory: return found.value;
    case Found::Where::file: break;
  }
  const auto value = operands.find(found.location);
  SNOWFLK_ASSERT(value);  // The command requested it through `Query::ensure_loaded`.
  return value;
}

/// Adds a key's previous record, if any, to the dead bytes. Returns whether the key existed.
bool Records::count_dead(std::optional<u64> slot) {
  if (slot && is_on_disk(*slot)) dead_bytes_ += RecordLocation::unpack(*slot).length;
  return slot.has_value();
}

void Records::put(Bytes key, Bytes value, RecordLocation location) {
  // Overlap the cache misses of the three tables.
  cache_.prefetch_slot(location.pack());
  const u64 hash = prefetch_slots(key);
  prefetch_entries(hash);
  put_slot(hash, key, location.pack());
  cache_.put(location, value);
}

Derived Records::put_computed(LogIndex index, u32 sub, Bytes key, Bytes value) {
  const u64 handle = pending_.add(index, sub, key, value);
  put_slot(keydir_.hash_of(key), key, kComputed | handle);
  return Derived{
      .index = index, .sub = sub, .key = pending_.key(handle), .value = pending_.value(handle)};
}

void Records::put_uncached(Bytes key, RecordLocation location) {
  put_slot(keydir_.hash_of(key), key, location.pack());
}

void Records::put_slot(u64 hash, Bytes key, u64 slot) {
  count_dead(keydir_.put(hash, key, slot));
  if (tracks_) track_change(hash, key, slot);
}

void Records::derived_durable(LogIndex index, u32 sub, RecordLocation location) {
  const auto handle = pending_.find(index, sub);
  if (!handle) return;  // already found by recovery, or reported twice
  const Bytes key = pending_.key(*handle);
  cache_.prefetch_slot(location.pack());
  prefetch_entries(prefetch_slots(key));
  const u64 slot = kComputed | *handle;
  // Repoint the key only if no later command has overwritten it.
  if (keydir_.replace(key, slot, location.pack())) cache_.put(location, pending_.value(*handle));
  if (tracks_) {
    if (changes_.replace(key, slot, location.pack())) changes_computed_ -= 1;
    if (frozen_.replace(key, slot, location.pack())) frozen_computed_ -= 1;
  }
  pending_.done(*handle);
}

bool Records::erase(Bytes key) {
  const bool existed = count_dead(keydir_.erase(key));
  if (existed && tracks_) track_change(key, kErased);
  const bool had_expired = deadlines_.has_expired(key);
  set_deadline(key, kNoExpiry);
  return existed && !had_expired;
}

void Records::erase_all() {
  keydir_.for_each([&](Bytes, u64 slot) { count_dead(slot); });
  keydir_.erase_all();
  deadlines_.erase_all();
  changes_.clear();
  changes_computed_ = 0;
  changed_deadlines_.clear();
  was_emptied_ = true;
}

void Records::set_deadline(Bytes key, WallTime deadline) {
  if (deadlines_.set(key, deadline) && tracks_) {
    changed_deadlines_.put(key, static_cast<u64>(deadline.value));
  }
}

u64 Records::reap(std::size_t table) {
  std::vector<std::string> expired;
  deadlines_.keys().for_each_in(table, [&](Bytes key, u64 deadline) {
    if (deadlines_.has_passed({static_cast<i64>(deadline)})) expired.emplace_back(as_text(key));
  });
  for (const std::string& key : expired) erase(as_bytes(key));
  return expired.size();
}

// A three-stage pipeline: prefetch the key's slots, prefetch its entries, then insert it.
[[gnu::flatten]] void BulkPuts::put(u32 offset, u32 length, Bytes key) {
  if (taken_ - done_ == kPipelineDepth) put_oldest();
  row(taken_++) = {.key = key,
                   .hash = records_.prefetch_slots(key),
                   .place = RecordLocation::of(segment_, offset_ + offset, length).pack()};
  if (taken_ >= kPipelineDepth / 2) {
    records_.prefetch_entries(row(taken_ - kPipelineDepth / 2).hash);
  }
}

void BulkPuts::put_oldest() {
  const Row& oldest = row(done_++);
  records_.put_slot(oldest.hash, oldest.key, oldest.place);
}

void BulkPuts::flush() {
  while (done_ < taken_) put_oldest();
}

// ---- Snapshots ---------------------------------------------------------------------------------

void Records::track_change(u64 hash, Bytes key, u64 slot) {
  const auto before = changes_.put(hash, key, slot);
  if (before && waits_for_disk(*before)) changes_computed_ -= 1;
  if (waits_for_disk(slot)) changes_computed_ += 1;
}

void Records::freeze() {
  SNOWFLK_ASSERT(frozen_.size() == 0);
  std::swap(frozen_, changes_);
  std::swap(frozen_deadlines_, changed_deadlines_);
  was_emptied_ = false;
  frozen_computed_ = std::exchange(changes_computed_, 0);
}

bool Records::relocate(Bytes key, const RecordLocation& from, const RecordLocation& to) {
  if (!keydir_.replace(key, from.pack(), to.pack())) return false;
  track_change(key, to.pack());
  return true;
}

void Records::load(Bytes key, u64 place) {
  if (place == kErased) {
    keydir_.erase(key);
  } else {
    keydir_.put(key, place);
  }
}

}  // namespace snowflk::bitcask

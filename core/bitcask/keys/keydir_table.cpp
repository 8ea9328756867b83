#include "core/bitcask/keys/keydir_table.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/keys/prefetch.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kSlotsMin = 8;
constexpr u64 kShrinkBytesMin = 4096;  // erase() does not shrink smaller tables
constexpr u32 kNoEntry = UINT32_MAX;
constexpr u32 kArenaOffsetMask = (1U << 24) - 1;
constexpr u64 kEntryHeaderBytesMax = sizeof(u64) + 4;

constexpr u32 hash_tag_of(u64 hash) { return static_cast<u32>(hash) & ~kArenaOffsetMask; }
constexpr u64 arena_offset_of(u32 slot) { return slot & kArenaOffsetMask; }
/// Grows in small steps, because unused capacity adds to the memory per key.
constexpr u64 grown_capacity(u64 bytes) { return bytes + std::max<u64>(bytes / 8, 64); }
/// Adds a margin, because keys do not hash evenly across tables.
constexpr u64 with_uneven_hash_margin(u64 keys) { return keys + keys / 16; }
/// Returns a slot count that gives a load factor of at most 2/3.
constexpr u64 slots_for(u64 keys) { return std::bit_ceil(std::max(kSlotsMin, keys + keys / 2)); }

/// Compares two keys. Avoids memcmp, whose wide loads past a short key would miss the CPU cache.
bool is_same_key(Bytes a, Bytes b) {
  if (a.size() != b.size()) return false;
  for (std::size_t pos = 0; pos + 8 <= a.size(); pos += 8) {
    if (load_le64(a.data() + pos) != load_le64(b.data() + pos)) return false;
  }
  return load_tail(a) == load_tail(b);
}

}  // namespace

u64 KeydirTable::probe(u64 hash, Bytes key) const {
  SNOWFLK_ASSERT(size_ < slots_.size());
  const u64 home_hash = slot_hash_.of(hash, key);
  u64 pos = wrap_index(home_hash);
  for (; slots_[pos] != kNoEntry; pos = wrap_index(pos + 1)) {
    if (hash_tag_of(slots_[pos]) != hash_tag_of(home_hash)) continue;
    if (is_same_key(entry_at(arena_offset_of(slots_[pos])).key, key)) break;
  }
  return pos;
}

void KeydirTable::prefetch_slot(u64 hash) const {
  if (!slots_.empty() && !uses_siphash()) prefetch_line(&slots_[wrap_index(slot_hash_.of(hash))]);
}

void KeydirTable::prefetch_entry(u64 hash) const {
  if (slots_.empty() || uses_siphash()) return;
  const u64 home_hash = slot_hash_.of(hash);
  u64 pos = wrap_index(home_hash);
  while (slots_[pos] != kNoEntry && hash_tag_of(slots_[pos]) != hash_tag_of(home_hash)) {
    pos = wrap_index(pos + 1);
  }
  const u64 offset = slots_[pos] == kNoEntry ? arena_bytes_used_ : arena_offset_of(slots_[pos]);
  prefetch_line(arena_.data() + offset);
  prefetch_line(arena_.data() + std::min<u64>(offset + 32, arena_.size()));
}

std::optional<u64> KeydirTable::find(u64 hash, Bytes key) const {
  const u32 slot = slots_.empty() ? kNoEntry : slots_[probe(hash, key)];
  if (slot == kNoEntry) return std::nullopt;
  return value_at(arena_offset_of(slot));
}

std::optional<u64> KeydirTable::put(u64 hash, Bytes key, u64 value) {
  SNOWFLK_ASSERT(key.size() <= kKeyBytesMax);
  const u32 slot = slots_.empty() ? kNoEntry : slots_[probe(hash, key)];
  if (slot == kNoEntry) {
    ensure_capacity(kEntryHeaderBytesMax + key.size());
    add(hash, key, value);
    return std::nullopt;
  }
  const u64 old_value = value_at(arena_offset_of(slot));
  store_le<u64>(arena_.data() + arena_offset_of(slot), value);
  return old_value;
}

bool KeydirTable::replace(u64 hash, Bytes key, u64 expected, u64 value) {
  return find(hash, key) == expected && put(hash, key, value);
}

/// REQUIRES: the key is absent, and a slot is free.
void KeydirTable::add(u64 hash, Bytes key, u64 value) {
  SNOWFLK_ASSERT(arena_bytes_used_ < kArenaOffsetMask);
  const u64 max_entry_bytes = kEntryHeaderBytesMax + key.size();
  if (arena_bytes_used_ + max_entry_bytes > arena_.size()) grow_arena(max_entry_bytes);
  while (!try_insert_slot(hash, key, arena_bytes_used_)) switch_to_siphash();
  size_ += 1;

  std::byte* end = arena_.data() + arena_bytes_used_;
  store_le<u64>(end, value);
  end += sizeof(u64);
  u64 varint = 2 * key.size();
  for (; varint >= 0x80; varint >>= 7) *end++ = static_cast<std::byte>(varint | 0x80);
  *end++ = static_cast<std::byte>(varint);
  arena_bytes_used_ = static_cast<u64>(std::copy_n(key.data(), key.size(), end) - arena_.data());
}

/// Inserts a slot for the entry at arena offset `offset`. Returns false on signs of hash flooding;
/// the caller must then switch_to_siphash() and retry.
bool KeydirTable::try_insert_slot(u64 hash, Bytes key, u64 offset) {
  const u64 home_hash = slot_hash_.of(hash, key);
  u64 pos = wrap_index(home_hash);
  for (; slots_[pos] != kNoEntry; pos = wrap_index(pos + 1)) {
    if (hash_tag_of(slots_[pos]) != hash_tag_of(home_hash) || uses_siphash()) continue;
    if (hash64(entry_at(arena_offset_of(slots_[pos])).key, salt_) == hash) return false;
  }
  if (wrap_index(pos - home_hash) > kProbeLengthMax && !uses_siphash()) return false;
  slots_[pos] = hash_tag_of(home_hash) | static_cast<u32>(offset);
  return true;
}

/// Rehashes with SipHash. The arena is untouched, so iteration order never depends on the secret.
[[gnu::noinline]] void KeydirTable::switch_to_siphash() {
  slot_hash_.switch_to_siphash();
  for (const u32 slot : std::exchange(slots_, std::vector<u32>(slots_.size(), kNoEntry))) {
    if (slot == kNoEntry) continue;
    const Bytes key = entry_at(arena_offset_of(slot)).key;
    const bool inserted = try_insert_slot(hash64(key, salt_), key, arena_offset_of(slot));
    SNOWFLK_ASSERT(inserted);
  }
}

std::optional<u64> KeydirTable::erase(u64 hash, Bytes key) {
  if (slots_.empty()) return std::nullopt;
  u64 hole = probe(hash, key);
  if (slots_[hole] == kNoEntry) return std::nullopt;
  const u64 offset = arena_offset_of(slots_[hole]);
  arena_[offset + sizeof(u64)] |= std::byte{1};
  dead_bytes_ += entry_at(offset).bytes;
  size_ -= 1;
  // The slots after the hole move back into it, unless that would put them before their home slot.
  for (u64 pos = wrap_index(hole + 1); slots_[pos] != kNoEntry; pos = wrap_index(pos + 1)) {
    const Bytes shifted_key = entry_at(arena_offset_of(slots_[pos])).key;
    const u64 home_hash = slot_hash_.of(hash64(shifted_key, salt_), shifted_key);
    if (wrap_index(pos - home_hash) < wrap_index(pos - hole)) continue;
    slots_[hole] = slots_[pos];
    hole = pos;
  }
  slots_[hole] = kNoEntry;
  const u64 value = value_at(offset);
  if (arena_bytes_used_ >= kShrinkBytesMin &&
      dead_bytes_ > arena_bytes_used_ - arena_bytes_used_ / 8) {
    rebuild(std::bit_ceil(std::max(kSlotsMin, 2 * size_)), 0);
  }
  return value;
}

KeydirTable KeydirTable::make_empty_table(u64 slots, u64 arena_bytes) const {
  KeydirTable table{salt_, slot_hash_.secret()};
  table.slots_.assign(slots, kNoEntry);
  table.arena_.resize(arena_bytes);
  return table;
}

bool KeydirTable::can_hold(u64 keys, u64 key_bytes, u64 keys_max) {
  return with_uneven_hash_margin(keys) < keys_max &&
         with_uneven_hash_margin(keys) * (sizeof(u64) + key_bytes) < kArenaBytesMax;
}

void KeydirTable::reserve(u64 keys, u64 key_bytes) {
  *this =
      make_empty_table(std::bit_ceil(std::max(kSlotsMin, with_uneven_hash_margin(keys) * 4 / 3)),
                       with_uneven_hash_margin(keys) * (sizeof(u64) + key_bytes));
}

[[gnu::noinline]] void KeydirTable::grow_arena(u64 entry_bytes) {
  const u64 bytes = grown_capacity(arena_bytes_used_ + entry_bytes);
  arena_.reserve(bytes);  // resize() alone would double the capacity.
  arena_.resize(bytes);
}

/// Rebuilds the table if it needs more slots, or if the arena is full and over 1/16 garbage.
void KeydirTable::ensure_capacity(u64 entry_bytes) {
  const bool slots_full = 4 * (size_ + 1) > 3 * slots_.size();
  const bool arena_full = arena_bytes_used_ + entry_bytes > arena_.size();
  if (!slots_full && (!arena_full || 16 * dead_bytes_ <= arena_bytes_used_)) return;
  const u64 slots = slots_full ? std::max<u64>(kSlotsMin, 2 * slots_.size()) : slots_.size();
  rebuild(slots, entry_bytes);
}

[[gnu::noinline, gnu::flatten]] void KeydirTable::rebuild(u64 slots, u64 spare_bytes) {
  KeydirTable rebuilt = make_empty_table(slots, grown_capacity(live_bytes() + spare_bytes));
  for_each([&](Bytes key, u64 value) { rebuilt.add(hash64(key, salt_), key, value); });
  SNOWFLK_ASSERT(rebuilt.size_ == size_);
  *this = std::move(rebuilt);
}

[[gnu::flatten]] std::pair<KeyBound, KeydirTable> KeydirTable::split(u64 keys_max) {
  std::vector<SplitEntry> entries;
  entries.reserve(size_);
  for_each([&](Bytes key, u64 value) {
    const u64 hash = hash64(key, salt_);
    entries.push_back(
        {.key = key, .value = value, .hash = hash, .position = coarse_position(hash)});
  });
  KeyBound bound = choose_split(entries, live_bytes() >= kArenaBytesMax, salt_);
  const auto side_of = [&](const SplitEntry& entry) { return entry.is_below(bound) ? 0U : 1U; };
  std::array<u64, 2> keys{};
  std::array<u64, 2> bytes{};
  for (const SplitEntry& entry : entries) {
    keys[side_of(entry)] += 1;
    bytes[side_of(entry)] += sizeof(u64) + stored_bytes(entry.key);
  }
  SNOWFLK_ASSERT(keys[0] < keys_max && keys[1] < keys_max);
  std::array halves{make_empty_table(slots_for(keys[0]), grown_capacity(bytes[0])),
                    make_empty_table(slots_for(keys[1]), grown_capacity(bytes[1]))};
  for (const SplitEntry& entry : entries) {
    halves[side_of(entry)].add(entry.hash, entry.key, entry.value);
  }
  *this = std::move(halves[0]);
  return {std::move(bound), std::move(halves[1])};
}

void KeydirTable::join(const KeydirTable& other) {
  rebuild(slots_for(size_ + other.size_), other.live_bytes());
  other.for_each([&](Bytes key, u64 value) { add(hash64(key, salt_), key, value); });
}

u64 KeydirTable::heap_bytes() const { return slots_.capacity() * sizeof(u32) + arena_.capacity(); }

}  // namespace snowflk::bitcask

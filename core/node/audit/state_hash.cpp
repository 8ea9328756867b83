#include "core/node/audit/state_hash.hpp"

#include <algorithm>
#include <bit>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::node {
namespace {

constexpr unsigned kPositionBits = bitcask::kPrimaryHashBits;
constexpr u64 kSliceKeyBytesMax = 32U << 20;
constexpr u64 kSliceKeysMax = 65536;
/// A slice is narrowed if it has this many times more keys than intended.
constexpr u64 kSliceOversizeFactor = 8;

}  // namespace

KeySlice KeySlice::around(u64 position, u64 keys, u64 target_keys) {
  SNOWFLK_ASSERT(target_keys > 0);
  unsigned bits = 0;
  while (keys >> bits > target_keys) bits += 1;
  return {position << kPositionBits | bits};
}

KeySlice KeySlice::around(u64 position, const bitcask::Keydir& keys, u64 target_keys) {
  KeySlice slice = around(position, keys.size(), target_keys);
  while (slice.bits() < kPositionBits &&
         keys.range_exceeds_limits(slice.range(), kSliceOversizeFactor * target_keys,
                                   kSliceKeyBytesMax)) {
    slice.code += 1;
  }
  return slice;
}

bool KeySlice::is_oversized(const bitcask::Keydir& keys) const {
  return keys.range_exceeds_limits(range(), kSliceKeysMax, kSliceKeyBytesMax);
}

bitcask::KeyRange KeySlice::range() const {
  return bitcask::KeyRange::around(begin() << bitcask::kTieBreakBits, bits());
}

KeySlice KeySlice::from_midpoint(u32 midpoint) {
  SNOWFLK_ASSERT(midpoint != 0);
  const auto trailing_zeros = static_cast<unsigned>(std::countr_zero(midpoint));
  return {u64{midpoint} << kPositionBits | (kPositionBits - 1 - trailing_zeros)};
}

unsigned KeySlice::bits() const {
  return std::min(static_cast<unsigned>(code % 64), kPositionBits);
}

u64 KeySlice::begin() const {
  const unsigned suffix_bits = kPositionBits - bits();
  return code >> kPositionBits >> suffix_bits << suffix_bits;
}

u64 KeySlice::end() const { return begin() + (u64{1} << (kPositionBits - bits())); }

u32 KeySlice::midpoint() const {
  return static_cast<u32>(begin() | std::max<u64>((end() - begin()) / 2, 1));
}

void KeySpaceSweep::begin(KeySlice slice) {
  position_ = static_cast<u32>(slice.begin());
  positions_left_ = u64{1} << kPositionBits;
}

void KeySpaceSweep::advance_past(KeySlice slice) {
  SNOWFLK_ASSERT(slice.has(position_));
  positions_left_ -= std::min(positions_left_, slice.end() - position_);
  position_ = static_cast<u32>(slice.end());
}

void StateHash::begin(const machine::Replica& replica, KeySlice slice, const bitcask::Store& store,
                      bitcask::Output out) {
  const bitcask::Records& records = replica.records();
  std::vector<std::byte> machine_state;
  replica.machine().save(machine_state);
  hash_sum_ = hash64(machine_state, mix64(replica.digest()) ^ records.size());
  bytes_ = machine_state.size();
  failed_ = false;
  unread_values_.clear();
  reader_ = {};
  records.keydir().for_each_in_range(slice.range(), [&](Bytes key, u64) {
    const bitcask::KeyLookup found = records.find(key);
    if (found.where == bitcask::KeyLookup::Where::absent) {
      return;  // Expired; peers may have erased it.
    }
    const WallTime deadline = records.expiries().of(key);
    if (deadline != bitcask::kNoExpiry) hash_sum_ += hash64(key, static_cast<u64>(deadline.value));
    if (found.where == bitcask::KeyLookup::Where::memory) return add(key, found.value);
    if (found.location.is_lost()) {
      hash_sum_ += hash64(key, 1);
    } else {
      unread_values_.push_back(found.location);
    }
  });
  read_next(store, out);
}

void StateHash::add(Bytes key, Bytes value) {
  hash_sum_ += hash64(value, hash64(key, 0));
  bytes_ += key.size() + value.size();
}

void StateHash::read_next(const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!failed_);
  SNOWFLK_ASSERT(!reader_.busy());
  if (unread_values_.empty()) return;
  const bitcask::RecordLocation& location = unread_values_.back();
  failed_ = store.was_merged(location);
  if (failed_) return;
  reads_ += 1;
  reader_.begin(bitcask::data_file(location.segment), location.offset, location.length, out);
}

/// Corruption is not reported to the store, because that would take the node out of service. The
/// scrubber finds it at a time when the cluster can spare this node.
bool StateHash::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                        const bitcask::Store& store, bitcask::Output out) {
  if (!reader_.on_read(id, bytes, out)) return false;
  if (reader_.busy()) {
    reads_ += 1;
    return true;
  }
  SNOWFLK_ASSERT(!unread_values_.empty());
  const bitcask::RecordLocation& location = unread_values_.back();
  const auto record = store.check_record(location, reader_.bytes());
  if (!record && !store.was_merged(location)) last_unreadable_value_ = location;
  failed_ = !record;
  if (failed_) return true;
  add(record->key, record->value);
  unread_values_.pop_back();
  read_next(store, out);
  return true;
}

std::optional<u64> StateHash::result() const {
  if (failed_) return 0;
  return unread_values_.empty() ? std::optional{hash_sum_ | 1} : std::nullopt;
}

}  // namespace snowflk::node

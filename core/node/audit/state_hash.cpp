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
constexpr u64 kSliceOversizeFactor =
    8;  // narrow a slice that exceeds its target size by this factor

}  // namespace

Slice Slice::around(u64 position, u64 keys, u64 target_keys) {
  SNOWFLK_ASSERT(target_keys > 0);
  unsigned bits = 0;
  while (keys >> bits > target_keys) bits += 1;
  return {position << kPositionBits | bits};
}

Slice Slice::around(u64 position, const bitcask::Keydir& keys, u64 target_keys) {
  Slice slice = around(position, keys.size(), target_keys);
  while (slice.bits() < kPositionBits &&
         keys.range_exceeds_limits(slice.range(), kSliceOversizeFactor * target_keys,
                                   kSliceKeyBytesMax)) {
    slice.code += 1;
  }
  return slice;
}

bool Slice::is_oversized(const bitcask::Keydir& keys) const {
  return keys.range_exceeds_limits(range(), kSliceKeysMax, kSliceKeyBytesMax);
}

bitcask::KeyRange Slice::range() const {
  return bitcask::KeyRange::around(begin() << bitcask::kTieBreakBits, bits());
}

Slice Slice::from_midpoint(u32 midpoint) {
  SNOWFLK_ASSERT(midpoint != 0);
  const auto trailing_zeros = static_cast<unsigned>(std::countr_zero(midpoint));
  return {u64{midpoint} << kPositionBits | (kPositionBits - 1 - trailing_zeros)};
}

unsigned Slice::bits() const { return std::min(static_cast<unsigned>(code % 64), kPositionBits); }

u64 Slice::begin() const {
  const unsigned suffix_bits = kPositionBits - bits();
  return code >> kPositionBits >> suffix_bits << suffix_bits;
}

u64 Slice::end() const { return begin() + (u64{1} << (kPositionBits - bits())); }

u32 Slice::midpoint() const {
  return static_cast<u32>(begin() | std::max<u64>((end() - begin()) / 2, 1));
}

void Sweep::begin(Slice slice) {
  position_ = static_cast<u32>(slice.begin());
  left_ = u64{1} << kPositionBits;
}

void Sweep::advance_past(Slice slice) {
  SNOWFLK_ASSERT(slice.has(position_));
  left_ -= std::min(left_, slice.end() - position_);
  position_ = static_cast<u32>(slice.end());
}

void StateHash::begin(const machine::Replica& replica, Slice slice, const bitcask::Store& store,
                      bitcask::Output out) {
  const bitcask::Records& records = replica.records();
  std::vector<std::byte> machine_state;
  replica.machine().save(machine_state);
  sum_ = hash64(machine_state, mix64(replica.digest()) ^ records.size());
  bytes_ = machine_state.size();
  failed_ = false;
  unread_.clear();
  reader_ = {};
  records.keydir().for_each_in_range(slice.range(), [&](Bytes key, u64) {
    const bitcask::KeyLookup found = records.find(key);
    if (found.where == bitcask::KeyLookup::Where::absent) {
      return;  // Expired; peers may have erased it.
    }
    const WallTime deadline = records.deadlines().of(key);
    if (deadline != bitcask::kNoExpiry) sum_ += hash64(key, static_cast<u64>(deadline.value));
    if (found.where == bitcask::KeyLookup::Where::memory) return add(key, found.value);
    if (found.location == bitcask::kCorruptValueLocation) {
      sum_ += hash64(key, 1);
    } else {
      unread_.push_back(found.location);
    }
  });
  read_next(store, out);
}

void StateHash::add(Bytes key, Bytes value) {
  sum_ += hash64(value, hash64(key, 0));
  bytes_ += key.size() + value.size();
}

void StateHash::read_next(const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!failed_);
  SNOWFLK_ASSERT(!reader_.busy());
  if (unread_.empty()) return;
  const bitcask::RecordLocation& location = unread_.back();
  failed_ = store.was_merged(location);
  if (failed_) return;
  reads_ += 1;
  reader_.begin(bitcask::data_file(location.segment), location.offset, location.length, out);
}

/// Corruption is not reported here, because that would take the node out of service. The scrubber
/// finds it at a time when the cluster can spare this node.
bool StateHash::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                        const bitcask::Store& store, bitcask::Output out) {
  if (!reader_.on_read(id, bytes, out)) return false;
  if (reader_.busy()) {
    reads_ += 1;
    return true;
  }
  SNOWFLK_ASSERT(!unread_.empty());
  const auto record = store.check_record(unread_.back(), reader_.bytes());
  failed_ = !record;
  if (failed_) return true;
  add(record->key, record->value);
  unread_.pop_back();
  read_next(store, out);
  return true;
}

std::optional<u64> StateHash::result() const {
  if (failed_) return 0;
  return unread_.empty() ? std::optional{sum_ | 1} : std::nullopt;
}

}  // namespace snowflk::node

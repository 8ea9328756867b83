#include "core/kv/watch_table.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::kv {
namespace {

constexpr std::string_view kWatchTableV1Magic = "watch table 1";
constexpr std::string_view kWatchTableV2Magic = "watch table 2";
constexpr std::size_t kSavedSlotBytes = sizeof(u16) + sizeof(u64);
constexpr std::size_t kU64PairBytes = 2 * sizeof(u64);

template <class First>
void append_pair(First first, u64 second, std::vector<std::byte>& out) {
  const std::size_t position = out.size();
  out.resize(position + sizeof first + sizeof second);
  bitcask::store_le(out.data() + position, first);
  bitcask::store_le(out.data() + position + sizeof first, second);
}

std::pair<u64, u64> read_u64_pair(Bytes& rest) {
  SNOWFLK_ASSERT(rest.size() >= kU64PairBytes);
  const std::byte* const position = std::exchange(rest, rest.subspan(kU64PairBytes)).data();
  return {bitcask::load_le<u64>(position), bitcask::load_le<u64>(position + sizeof(u64))};
}

}  // namespace

void WatchTable::enable_exact_tracking() {
  if (std::exchange(tracks_full_hashes_, true)) return;
  slots_.for_each([&](std::size_t, u64 last_write) {
    exact_tracking_after_index_ = std::max(exact_tracking_after_index_, {last_write / 2});
  });
}

void WatchTable::prefetch(Bytes key) const {
  if (!is_enabled()) return;
  const u64 hash = hash64(key, 0);
  slots_.prefetch(hash % kSlots);
  recent_keys_.prefetch(hash);
}

void WatchTable::record_change(const ChangedKeys::KeyWrite& change) {
  if (std::exchange(slots_[change.hash % kSlots], change.last_write) == 0) used_slots_ += 1;
  if (!tracks_full_hashes_) return;
  recent_keys_.put(change);
  if (recent_keys_.size() > keys_max_) {
    exact_tracking_after_index_ = {recent_keys_.pop_oldest().last_write / 2};
  }
}

WatchTable::Changed WatchTable::since(LogIndex index, Bytes key) const {
  if (!is_enabled()) return Changed::yes;  // No WATCH has run, so the token is invalid.
  const u64 hash = hash64(key, 0);
  const u64 slot = tracks_full_hashes_ && index >= exact_tracking_after_index_
                       ? recent_keys_.last_write_of(hash)
                       : slots_[hash % kSlots];
  if (slot / 2 <= index.value) return Changed::no;
  return slot % 2 == 0 ? Changed::yes : Changed::maybe;
}

void WatchTable::save(std::vector<std::byte>& out) const {
  if (!is_enabled() && !tracks_full_hashes_) return;
  for (const std::byte byte :
       as_bytes(tracks_full_hashes_ ? kWatchTableV2Magic : kWatchTableV1Magic)) {
    out.push_back(byte);
  }
  if (!is_enabled()) return;
  if (tracks_full_hashes_) append_pair(exact_tracking_after_index_.value, recent_keys_.size(), out);
  recent_keys_.for_each(
      [&](const ChangedKeys::KeyWrite& write) { append_pair(write.hash, write.last_write, out); });
  slots_.for_each([&](std::size_t slot, u64 last_write) {
    append_pair(static_cast<u16>(slot), last_write, out);
  });
}

u64 WatchTable::saved_bytes() const {
  return recent_keys_.size() * kU64PairBytes + used_slots_ * kSavedSlotBytes;
}

bool WatchTable::load(Bytes snapshot) {
  slots_ = SparseSlots{};
  used_slots_ = 0;
  recent_keys_.clear();
  exact_tracking_after_index_ = {};
  if (snapshot.empty()) return true;
  tracks_full_hashes_ = as_text(snapshot).starts_with(kWatchTableV2Magic);
  if (!tracks_full_hashes_ && !as_text(snapshot).starts_with(kWatchTableV1Magic)) return false;
  snapshot = snapshot.subspan(kWatchTableV1Magic.size());
  if (tracks_full_hashes_ && snapshot.empty()) return true;
  begin();
  if (tracks_full_hashes_) {
    if (snapshot.size() < kU64PairBytes) return false;
    const auto [horizon, count] = read_u64_pair(snapshot);
    if (count > snapshot.size() / kU64PairBytes) return false;
    exact_tracking_after_index_ = {horizon};
    for (u64 position = 0; position < count; ++position) {
      const auto [hash, last_write] = read_u64_pair(snapshot);
      recent_keys_.put({hash, last_write});
    }
  }
  for (; snapshot.size() >= kSavedSlotBytes; snapshot = snapshot.subspan(kSavedSlotBytes)) {
    const std::size_t slot = bitcask::load_le<u16>(snapshot.data());
    if (slot >= kSlots) return false;
    slots_[slot] = bitcask::load_le<u64>(snapshot.data() + sizeof(u16));
    used_slots_ += 1;
  }
  return snapshot.empty();
}

}  // namespace snowflk::kv

#include "core/kv/watch_table.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::kv {
namespace {

constexpr std::string_view kWatchMagic = "watch table 1";
constexpr std::string_view kExactMagic = "watch table 2";
constexpr std::size_t kWatchRowBytes = sizeof(u16) + sizeof(u64);
constexpr std::size_t kPairBytes = 2 * sizeof(u64);

template <class First>
void append_pair(First first, u64 second, std::vector<std::byte>& out) {
  const std::size_t at = out.size();
  out.resize(at + sizeof first + sizeof second);
  bitcask::store_le(out.data() + at, first);
  bitcask::store_le(out.data() + at + sizeof first, second);
}

std::pair<u64, u64> take_pair(Bytes& rest) {
  SNOWFLK_ASSERT(rest.size() >= kPairBytes);
  const std::byte* const at = std::exchange(rest, rest.subspan(kPairBytes)).data();
  return {bitcask::load_le<u64>(at), bitcask::load_le<u64>(at + sizeof(u64))};
}

}  // namespace

void WatchTable::enable_exact_tracking() {
  if (std::exchange(is_exact_, true)) return;
  slots_.for_each(
      [&](std::size_t, u64 last_write) { horizon_ = std::max(horizon_, {last_write / 2}); });
}

void WatchTable::prefetch(Bytes key) const {
  if (!is_enabled()) return;
  const u64 hash = hash64(key, 0);
  slots_.prefetch(hash % kSlots);
  keys_.prefetch(hash);
}

void WatchTable::record_change(const ChangedKeys::Row& change) {
  if (std::exchange(slots_[change.hash % kSlots], change.last_write) == 0) used_slots_ += 1;
  if (!is_exact_) return;
  keys_.put(change);
  if (keys_.size() > keys_max_) horizon_ = {keys_.take_oldest().last_write / 2};
}

WatchTable::Changed WatchTable::since(LogIndex index, Bytes key) const {
  if (!is_enabled()) return Changed::yes;  // No WATCH has run, so the token is invalid.
  const u64 hash = hash64(key, 0);
  const u64 slot =
      is_exact_ && index >= horizon_ ? keys_.last_write_of(hash) : slots_[hash % kSlots];
  if (slot / 2 <= index.value) return Changed::no;
  return slot % 2 == 0 ? Changed::yes : Changed::maybe;
}

void WatchTable::save(std::vector<std::byte>& out) const {
  if (!is_enabled() && !is_exact_) return;
  for (const std::byte byte : as_bytes(is_exact_ ? kExactMagic : kWatchMagic)) out.push_back(byte);
  if (!is_enabled()) return;
  if (is_exact_) append_pair(horizon_.value, keys_.size(), out);
  keys_.for_each([&](const ChangedKeys::Row& row) { append_pair(row.hash, row.last_write, out); });
  slots_.for_each([&](std::size_t slot, u64 last_write) {
    append_pair(static_cast<u16>(slot), last_write, out);
  });
}

u64 WatchTable::saved_bytes() const {
  return keys_.size() * kPairBytes + used_slots_ * kWatchRowBytes;
}

bool WatchTable::load(Bytes saved) {
  slots_ = SparseSlots{};
  used_slots_ = 0;
  keys_.clear();
  horizon_ = {};
  if (saved.empty()) return true;
  is_exact_ = as_text(saved).starts_with(kExactMagic);
  if (!is_exact_ && !as_text(saved).starts_with(kWatchMagic)) return false;
  saved = saved.subspan(kWatchMagic.size());
  if (is_exact_ && saved.empty()) return true;
  begin();
  if (is_exact_) {
    if (saved.size() < kPairBytes) return false;
    const auto [horizon, count] = take_pair(saved);
    if (count > saved.size() / kPairBytes) return false;
    horizon_ = {horizon};
    for (u64 at = 0; at < count; ++at) {
      const auto [hash, last_write] = take_pair(saved);
      keys_.put({hash, last_write});
    }
  }
  for (; saved.size() >= kWatchRowBytes; saved = saved.subspan(kWatchRowBytes)) {
    const std::size_t slot = bitcask::load_le<u16>(saved.data());
    if (slot >= kSlots) return false;
    slots_[slot] = bitcask::load_le<u64>(saved.data() + sizeof(u16));
    used_slots_ += 1;
  }
  return saved.empty();
}

}  // namespace snowflk::kv

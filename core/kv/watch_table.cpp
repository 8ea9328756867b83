#include "core/kv/watch_table.hpp"

#include <string_view>

#include "core/base/assert.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::kv {
namespace {

constexpr std::string_view kWatchMagic = "watch table 1";
constexpr std::size_t kWatchRowBytes = sizeof(u16) + sizeof(u64);

}  // namespace

WatchTable::Changed WatchTable::since(LogIndex index, Bytes key) const {
  if (!has_begun()) return Changed::yes;  // No WATCH has given this index.
  const u64 slot = slots_[slot_of(key)];
  if (slot / 2 <= index.value) return Changed::no;
  return slot % 2 == 0 ? Changed::yes : Changed::maybe;
}

void WatchTable::save(std::vector<std::byte>& out) const {
  if (!has_begun()) return;
  SNOWFLK_ASSERT(slots_.size() == kSlots);
  for (const std::byte byte : as_bytes(kWatchMagic)) out.push_back(byte);
  for (std::size_t slot = 0; slot < kSlots; ++slot) {
    if (slots_[slot] == 0) continue;
    const std::size_t at = out.size();
    out.resize(at + kWatchRowBytes);
    bitcask::store_le(out.data() + at, static_cast<u16>(slot));
    bitcask::store_le(out.data() + at + sizeof(u16), slots_[slot]);
  }
}

bool WatchTable::load(Bytes saved) {
  slots_.clear();
  if (saved.empty()) return true;
  if (!as_text(saved).starts_with(kWatchMagic)) return false;
  begin();
  saved = saved.subspan(kWatchMagic.size());
  for (; saved.size() >= kWatchRowBytes; saved = saved.subspan(kWatchRowBytes)) {
    const std::size_t slot = bitcask::load_le<u16>(saved.data());
    if (slot >= kSlots) return false;
    slots_[slot] = bitcask::load_le<u64>(saved.data() + sizeof(u16));
  }
  return saved.empty();
}

}  // namespace snowflk::kv

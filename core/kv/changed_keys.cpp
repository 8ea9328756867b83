#include "core/kv/changed_keys.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/assert.hpp"
#include "core/bitcask/keys/prefetch.hpp"

namespace snowflk::kv {
namespace {

/// The mean hash chain length is below 1, so exceeding this limit indicates hash flooding.
constexpr u32 kChainLengthMax = 16;
constexpr u32 kPrefetchDistance = 8;  // in entries

}  // namespace

u64 ChangedKeys::last_write_of(u64 hash) const {
  if (size_ == 0) return 0;
  for (u32 index = chain_heads_[bucket_of(hash)]; index >= oldest_;
       index = entries_[index].next_in_chain) {
    if (entries_[index].write.hash == hash) return entries_[index].write.last_write;
  }
  return 0;
}

void ChangedKeys::prefetch(u64 hash) const {
  if (size_ != 0) bitcask::prefetch_line(&chain_heads_[bucket_of(hash)]);
}

void ChangedKeys::put(const KeyWrite& write) {
  if (end_ >= entries_.size()) compact();
  for (const u32 index : {oldest_, end_}) {
    bitcask::prefetch_line(&entries_[(index + kPrefetchDistance) & (entries_.size() - 1)]);
  }
  u32& chain_head = chain_heads_[bucket_of(write.hash)];
  u32 length = 0;
  for (u32* link = &chain_head; *link >= oldest_; link = &entries_[*link].next_in_chain, ++length) {
    Entry& entry = entries_[*link];
    if (entry.write.hash != write.hash) continue;
    entry.is_superseded = true;
    *link = entry.next_in_chain;
    size_ -= 1;
    break;
  }
  entries_[end_] = {.write = write, .next_in_chain = chain_head};
  chain_head = end_++;
  size_ += 1;
  if (length > kChainLengthMax && !uses_siphash()) {
    slot_hash_.switch_to_siphash();
    compact();
  }
}

ChangedKeys::KeyWrite ChangedKeys::pop_oldest() {
  SNOWFLK_ASSERT(size_ > 0);
  while (entries_[oldest_].is_superseded) oldest_ += 1;
  size_ -= 1;
  return entries_[oldest_++].write;
}

/// Moves the live entries to the front, and leaves space for three times as many.
void ChangedKeys::compact() {
  entries_.resize(std::max(entries_.size(), std::bit_ceil(4 * std::max<std::size_t>(size_, 2))));
  chain_heads_.assign(entries_.size(), 0);
  u32 end = 1;
  for_each([&](KeyWrite write) {
    entries_[end] = {.write = write,
                     .next_in_chain = std::exchange(chain_heads_[bucket_of(write.hash)], end)};
    end += 1;
  });
  oldest_ = 1;
  end_ = end;
}

}  // namespace snowflk::kv

#include "sim/search/exhaustive/storage.hpp"

#include "core/base/assert.hpp"

namespace snowflk::sim::exhaustive {

Fingerprint fingerprint_of(std::span<const u8> bytes) {
  const Bytes raw_bytes = std::as_bytes(bytes);
  const u64 low = hash64(raw_bytes, 0xc2b2ae3d27d4eb4fULL);
  return Fingerprint{.high = hash64(raw_bytes, 0x165667b19e3779f9ULL), .low = low == 0 ? 1 : low};
}

u64 Fingerprints::bytes() const {
  u64 sum = 0;
  for (const Shard& shard : shards_) sum += shard.bytes();
  return sum;
}

std::size_t Fingerprints::Shard::slot_of(const Fingerprint& fingerprint) const {
  const std::size_t mask = slots_.size() - 1;
  std::size_t at = fingerprint.low & mask;
  while (slots_[at].low != 0 && slots_[at] != fingerprint) at = (at + 1) & mask;
  return at;
}

bool Fingerprints::Shard::insert(const Fingerprint& fingerprint) {
  if (count_ * 4 >= slots_.size() * 3) grow();
  Fingerprint& slot = slots_[slot_of(fingerprint)];
  if (slot == fingerprint) return false;
  slot = fingerprint;
  count_ += 1;
  return true;
}

void Fingerprints::Shard::grow() {
  std::vector<Fingerprint> old_slots(slots_.empty() ? 64 : slots_.size() * 2);
  old_slots.swap(slots_);
  for (const Fingerprint& fingerprint : old_slots) {
    if (fingerprint.low != 0) slots_[slot_of(fingerprint)] = fingerprint;
  }
}

void Chunk::push(std::span<const u8> state) {
  SNOWFLK_ASSERT(has_capacity(state.size()));
  if (bytes_.empty()) bytes_.reserve(kBytesMax);
  bytes_.push_back(static_cast<u8>(state.size() & 255U));
  bytes_.push_back(static_cast<u8>(state.size() >> 8U));
  bytes_.insert(bytes_.end(), state.begin(), state.end());
  count_ += 1;
}

std::vector<std::span<const u8>> Chunk::states() const {
  std::vector<std::span<const u8>> all;
  all.reserve(count_);
  const std::span<const u8> bytes{bytes_};
  for (std::size_t at = 0; at < bytes.size();) {
    const std::size_t size = bytes[at] | std::size_t{bytes[at + 1]} << 8U;
    all.push_back(bytes.subspan(at + 2, size));
    at += 2 + size;
  }
  return all;
}

bool Chunk::read(std::span<const u8> bytes, Chunk& chunk) {
  for (std::size_t at = 0; at < bytes.size();) {
    if (bytes.size() - at < 2) return false;
    const std::size_t size = bytes[at] | std::size_t{bytes[at + 1]} << 8U;
    if (bytes.size() - at - 2 < size || !chunk.has_capacity(size)) return false;
    chunk.push(bytes.subspan(at + 2, size));
    at += 2 + size;
  }
  return true;
}

void Frontier::push(std::span<const u8> state) {
  if (chunks_.empty() || !chunks_.back().has_capacity(state.size())) chunks_.emplace_back();
  chunks_.back().push(state);
  count_ += 1;
}

void Frontier::push(Chunk chunk) {
  count_ += chunk.count();
  chunks_.push_back(std::move(chunk));
}

Chunk Frontier::pop() {
  SNOWFLK_ASSERT(!empty());
  Chunk chunk = std::move(chunks_.front());
  chunks_.pop_front();
  count_ -= chunk.count();
  return chunk;
}

}  // namespace snowflk::sim::exhaustive

#include "sim/search/exhaustive/fingerprints.hpp"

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

}  // namespace snowflk::sim::exhaustive

#include "core/machine/machine.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::machine {

/// A `RecordLocation` stores the record length rounded up by at most 1/16. A length of 128 bytes or
/// less may be a placeholder, so it gives no lower bound.
u64 Query::value_bytes_at_least(Bytes key) const {
  const bitcask::Found found = records_.find(key);
  if (found.where != bitcask::Found::Where::file) return found.value.size();
  if (const auto held = loaded_.operands.find(found.location)) return held->size();
  const u64 record = u64{found.location.length} * 16 / 17;
  const u64 rest = bitcask::kRecordHeaderBytes + key.size() + bitcask::kRecordAlign;
  return found.location.length <= 128 || record <= rest ? 0 : record - rest;
}

bool Query::is_damaged(Bytes key) const {
  const bitcask::Found found = records_.find(key);
  return found.where == bitcask::Found::Where::file && loaded_.operands.is_damaged(found.location);
}

std::optional<bitcask::RecordLocation> Change::find_derived_record(u32 sub) const {
  const auto rank = [](const bitcask::DurableDerivedRecord& it) {
    return std::pair{it.index, it.sub};
  };
  const std::pair wanted{head_.index, sub};
  const auto found = std::ranges::lower_bound(place_.derived, wanted, {}, rank);
  if (found == place_.derived.end() || rank(*found) != wanted) return std::nullopt;
  return found->location;
}

void Change::put_unknown(Bytes key) {
  const auto derived = find_derived_record(0);
  const bool is_known = derived && !place_.has_peers;
  records_.put_uncached(key, is_known ? *derived : bitcask::kCorruptValueLocation);
}

void Change::put(u32 offset, u32 length, Bytes key, Bytes value) {
  const auto location = bitcask::RecordLocation::of(place_.segment, place_.offset + offset, length);
  records_.put(key, value, location);
}

/// The value stays in memory until it is on disk, unless it was already written before a restart.
void Change::put_computed(Bytes key, Bytes value, Bytes more) {
  const std::size_t from = computed_.size();
  computed_.insert(computed_.end(), value.begin(), value.end());
  computed_.insert(computed_.end(), more.begin(), more.end());
  const Bytes whole = Bytes{computed_}.subspan(from);
  spend(whole.size());
  const u32 sub = next_sub_++;
  if (const auto derived = find_derived_record(sub)) return records_.put(key, whole, *derived);
  outcome_.derived.push_back(records_.put_computed(head_.index, sub, key, whole));
}

LoadedScenario Machine::load(Bytes saved) {
  if (saved.empty()) return {};
  return std::unexpected{"it holds the state of another type"};
}

}  // namespace snowflk::machine

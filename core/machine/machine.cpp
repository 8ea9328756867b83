#include "core/machine/machine.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::machine {

/// A `RecordLocation` stores the record length rounded up by at most 1/16. A length of 128 bytes or
/// less may be a placeholder, so it gives no lower bound.
u64 Query::value_bytes_at_least(Bytes key) const {
  const bitcask::KeyLookup found = records_.find(key);
  if (found.where != bitcask::KeyLookup::Where::file) return found.value.size();
  if (const auto loaded_value = loaded_values_.operands.find(found.location)) {
    return loaded_value->size();
  }
  const u64 min_record_bytes = u64{found.location.length} * 16 / 17;
  const u64 overhead_bytes = bitcask::kRecordHeaderBytes + key.size() + bitcask::kRecordAlign;
  return found.location.length <= 128 || min_record_bytes <= overhead_bytes
             ? 0
             : min_record_bytes - overhead_bytes;
}

bool Query::is_damaged(Bytes key) const {
  const bitcask::KeyLookup found = records_.find(key);
  return found.where == bitcask::KeyLookup::Where::file &&
         loaded_values_.operands.is_damaged(found.location);
}

std::optional<bitcask::RecordLocation> Change::find_derived_record(u32 value_number) const {
  const auto sort_key = [](const bitcask::DurableDerivedRecord& it) {
    return std::pair{it.index, it.value_number};
  };
  const std::pair derived_key{entry_metadata_.index, value_number};
  const auto found = std::ranges::lower_bound(payload_location_.derived, derived_key, {}, sort_key);
  if (found == payload_location_.derived.end() || sort_key(*found) != derived_key) {
    return std::nullopt;
  }
  return found->location;
}

void Change::put_unknown_value(Bytes key) {
  const auto derived = find_derived_record(0);
  const bool can_reuse_result = derived && !payload_location_.has_peers;
  records_.put_uncached(key, can_reuse_result ? *derived : bitcask::kCorruptValueLocation);
}

void Change::put(u32 offset, u32 length, Bytes key, Bytes value) {
  const auto location = bitcask::RecordLocation::of(payload_location_.segment,
                                                    payload_location_.offset + offset, length);
  records_.put(key, value, location);
}

/// The value stays in memory until it is on disk, unless it was already written before a restart.
void Change::put_computed(Bytes key, Bytes value, Bytes suffix) {
  const std::size_t start_offset = computed_bytes_.size();
  computed_bytes_.insert(computed_bytes_.end(), value.begin(), value.end());
  computed_bytes_.insert(computed_bytes_.end(), suffix.begin(), suffix.end());
  const Bytes full_value = Bytes{computed_bytes_}.subspan(start_offset);
  charge_work(full_value.size());
  const u32 value_number = next_derived_number_++;
  if (const auto derived = find_derived_record(value_number)) {
    return records_.put(key, full_value, *derived);
  }
  outputs_.derived.push_back(
      records_.put_computed(entry_metadata_.index, value_number, key, full_value));
}

LoadResult Machine::load(Bytes snapshot) {
  if (snapshot.empty()) return {};
  return std::unexpected{"the saved state belongs to a different replicated type"};
}

}  // namespace snowflk::machine

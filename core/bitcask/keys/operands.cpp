#include "core/bitcask/keys/operands.hpp"

#include <algorithm>

namespace snowflk::bitcask {

void FetchedValues::clear() {
  damaged_value_locations_.clear();
  if (ranges_by_location_.empty()) return;
  ranges_by_location_.clear();
  bytes_.clear();
}

void FetchedValues::add(RecordLocation location, Bytes value) {
  const ValueRange range{.from = bytes_.size(), .size = value.size()};
  if (!ranges_by_location_.try_emplace(location.pack(), range).second) return;  // already stored
  bytes_.insert(bytes_.end(), value.begin(), value.end());
}

std::optional<Bytes> FetchedValues::find(RecordLocation location) const {
  const auto found = ranges_by_location_.find(location.pack());
  if (found == ranges_by_location_.end()) return std::nullopt;
  return Bytes{bytes_}.subspan(found->second.from, found->second.size);
}

bool FetchedValues::is_damaged(RecordLocation location) const {
  return location.is_lost() ||
         std::ranges::find(damaged_value_locations_, location) != damaged_value_locations_.end();
}

}  // namespace snowflk::bitcask

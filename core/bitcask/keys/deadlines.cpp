#include "core/bitcask/keys/deadlines.hpp"

#include <algorithm>

namespace snowflk::bitcask {

bool ExpiryTable::set(Bytes key, WallTime deadline) {
  const WallTime before = of(key);
  if (before == deadline) return false;
  if (before != kNoExpiry && --counts_[before] == 0) counts_.erase(before);
  if (has_passed(before)) expired_ -= 1;
  if (has_passed(deadline)) expired_ += 1;
  if (deadline == kNoExpiry) {
    keys_.erase(key);
  } else {
    keys_.put(key, static_cast<u64>(deadline.value));
    counts_[deadline] += 1;
  }
  return true;
}

void ExpiryTable::erase_all() {
  keys_.erase_all();
  counts_.clear();
  expired_ = 0;
}

void ExpiryTable::set_time(WallTime time) {
  if (time == time_) return;
  const auto end = counts_.lower_bound(std::max(time, time_));
  for (auto at = counts_.lower_bound(std::min(time, time_)); at != end; ++at) {
    expired_ = time > time_ ? expired_ + at->second : expired_ - at->second;
  }
  time_ = time;
}

WallTime ExpiryTable::next() const {
  const auto first = counts_.lower_bound(time_);
  return first == counts_.end() ? kNoExpiry : first->first;
}

}  // namespace snowflk::bitcask

#include "core/bitcask/keys/deadlines.hpp"

#include <algorithm>

namespace snowflk::bitcask {

bool ExpiryTable::set(Bytes key, WallTime deadline) {
  const WallTime old_expiry = of(key);
  if (old_expiry == deadline) return false;
  if (old_expiry != kNoExpiry && --counts_[old_expiry] == 0) counts_.erase(old_expiry);
  if (has_passed(old_expiry)) expired_ -= 1;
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
  for (auto it = counts_.lower_bound(std::min(time, time_)); it != end; ++it) {
    expired_ = time > time_ ? expired_ + it->second : expired_ - it->second;
  }
  time_ = time;
}

WallTime ExpiryTable::next() const {
  const auto first = counts_.lower_bound(time_);
  return first == counts_.end() ? kNoExpiry : first->first;
}

}  // namespace snowflk::bitcask

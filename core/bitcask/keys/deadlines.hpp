// The deadlines of keys, and the time by which they are judged.
//
// A key has expired when the time is past its deadline. It keeps its row until it is reaped, so
// each replica reaps at its own pace. A key without a deadline has no row.
#pragma once

#include <map>

#include "core/base/state.hpp"
#include "core/bitcask/keys/keydir.hpp"

namespace snowflk::bitcask {

inline constexpr WallTime kNoDeadline{0};
inline constexpr WallTime kLastDeadline{INT64_MAX};

/// A copyable value.
class Deadlines {
 public:
  Deadlines(u64 salt, u64 table_keys_max, u64 secret) : keys_(salt, table_keys_max, secret) {}

  [[nodiscard]] WallTime of(Bytes key) const {
    return keys_.size() == 0 ? kNoDeadline
                             : WallTime{static_cast<i64>(keys_.find(key).value_or(0))};
  }
  [[nodiscard]] bool has_passed(WallTime deadline) const {
    return deadline != kNoDeadline && deadline < time_;
  }
  [[nodiscard]] bool has_expired(Bytes key) const { return expired_ != 0 && has_passed(of(key)); }
  /// Returns whether the deadline has changed.
  bool set(Bytes key, WallTime deadline);
  void erase_all();

  [[nodiscard]] WallTime time() const { return time_; }
  /// The time may also go back, if no key was reaped meanwhile.
  void set_time(WallTime time);
  /// The first deadline that has not passed, or kNoDeadline.
  [[nodiscard]] WallTime next() const;
  [[nodiscard]] bool any_is(WallTime deadline) const { return counts_.contains(deadline); }
  /// How many keys have expired, and are not reaped yet.
  [[nodiscard]] u64 expired() const { return expired_; }
  /// Each key with its deadline, also the expired ones.
  [[nodiscard]] const Keydir& keys() const { return keys_; }

 private:
  Keydir keys_;
  std::map<WallTime, u64> counts_;  // how many keys have each deadline
  WallTime time_;
  u64 expired_ = 0;
  SNOWFLK_STATE(keys_, counts_, time_, expired_);
};

}  // namespace snowflk::bitcask

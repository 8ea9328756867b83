// Key expiry times ("deadlines"), and the current time that they are compared with.
//
// An expired key is invisible at once but is removed lazily, so each replica can reclaim it at its
// own pace. Keys without an expiry time take no space here.
#pragma once

#include <map>

#include "core/base/state.hpp"
#include "core/bitcask/keys/keydir.hpp"

namespace snowflk::bitcask {

inline constexpr WallTime kNoExpiry{0};
inline constexpr WallTime kMaxExpiry{INT64_MAX};

class ExpiryTable {
 public:
  ExpiryTable(u64 salt, u64 table_keys_max, u64 secret) : keys_(salt, table_keys_max, secret) {}

  [[nodiscard]] WallTime of(Bytes key) const {
    return keys_.size() == 0 ? kNoExpiry : WallTime{static_cast<i64>(keys_.find(key).value_or(0))};
  }
  [[nodiscard]] bool has_passed(WallTime expiry_time) const {
    return expiry_time != kNoExpiry && expiry_time < time_;
  }
  [[nodiscard]] bool has_expired(Bytes key) const {
    return expired_key_count_ != 0 && has_passed(of(key));
  }
  /// Sets the key's expiry time; `kNoExpiry` clears it. Returns true if it changed.
  bool set(Bytes key, WallTime expiry_time);
  void erase_all();

  [[nodiscard]] WallTime time() const { return time_; }
  /// Sets the current time. It may move backwards, provided that no expired key was removed since.
  void set_time(WallTime time);
  /// How far time() and all expiry times are ahead of Unix time. It is positive only after a
  /// majority's wall clocks have been ahead, because log time never decreases.
  [[nodiscard]] i64 clock_lead_ms() const { return clock_lead_ms_; }
  void set_clock_lead_ms(i64 lead_ms) { clock_lead_ms_ = lead_ms; }
  /// The earliest expiry time that has not passed, or `kNoExpiry`.
  [[nodiscard]] WallTime next() const;
  [[nodiscard]] bool any_expires_at(WallTime expiry_time) const {
    return key_counts_by_expiry_.contains(expiry_time);
  }
  /// The number of keys that have expired but have not been removed yet.
  [[nodiscard]] u64 expired() const { return expired_key_count_; }
  /// Maps keys to their expiry times. Includes expired keys.
  [[nodiscard]] const Keydir& keys() const { return keys_; }

 private:
  Keydir keys_;
  std::map<WallTime, u64> key_counts_by_expiry_;
  WallTime time_;
  i64 clock_lead_ms_ = 0;
  u64 expired_key_count_ = 0;
  SNOWFLK_STATE(keys_, key_counts_by_expiry_, time_, clock_lead_ms_, expired_key_count_);
};

}  // namespace snowflk::bitcask

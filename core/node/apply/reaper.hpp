// Erases expired keys in the background, one keydir table at a time. This only reclaims memory and
// disk space; replies do not depend on it.
#pragma once

#include "core/base/state.hpp"
#include "core/bitcask/keys/records.hpp"

namespace snowflk::node {

class Reaper {
 public:
  void make_progress(Instant now, bitcask::Records& records, const NodeBounds& bounds) {
    if (now < deadline(records)) return;
    const bitcask::Keydir& keys = records.deadlines().keys();
    table_ = keys.next_table(table_) % keys.tables_end();
    reaped_ += records.erase_expired(table_);
    next_at_ = now + milliseconds(static_cast<i64>(bounds.reap_pause_ms));
  }
  [[nodiscard]] Instant deadline(const bitcask::Records& records) const {
    return records.deadlines().expired() == 0 ? kNever : next_at_;
  }
  /// Number of keys erased so far.
  [[nodiscard]] u64 reaped() const { return reaped_; }

 private:
  std::size_t table_ = 0;
  Instant next_at_;
  u64 reaped_ = 0;
  SNOWFLK_STATE(table_, next_at_, reaped_);
};

}  // namespace snowflk::node

// Tracks the log index of the last write to each key, so that EXEC can check watched keys.
//
// The table is replicated state of bounded size. The cluster's first WATCH goes through the log and
// enables it, so a cluster that never uses WATCH pays nothing. Keys share a fixed number of slots,
// which can cause spurious aborts. Since protocol version 6, recently written keys are also tracked
// by their full hash. That covers all writes after a log index called the horizon, and only older
// tokens fall back to the slots.
//
//   hash     = hash64(key, 0)
//   slot     = hash % 16384
//   mark     = 2 x index u64, plus 1 if corruption left the effect of that write unknown
//   token    = 2 x the last applied index, plus 1 if the key exists
//   snapshot = "watch table 2" | horizon u64 | count u64 | key* | row*
//            | "watch table 2"              before the first WATCH
//            | "watch table 1" | row*       before version 6; empty until the first WATCH
//   key      = hash u64 | mark              the oldest first
//   row      = slot u16 | mark              for each used slot
#pragma once

#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/hash.hpp"
#include "core/base/types.hpp"
#include "core/kv/changed_keys.hpp"
#include "core/kv/sparse_slots.hpp"

namespace snowflk::kv {

/// The applied index at the time of WATCH, and whether the key existed. Sent as one integer.
struct WatchToken {
  LogIndex index;
  bool existed = false;

  [[nodiscard]] i64 number() const { return static_cast<i64>(index.value * 2 + (existed ? 1 : 0)); }
  static WatchToken of(i64 number) { return {{static_cast<u64>(number) / 2}, number % 2 != 0}; }
};

class WatchTable {
 public:
  static constexpr std::size_t kSlots = 16384;
  static constexpr u16 kExactTrackingMinVersion = 6;
  /// `maybe`: a write to the key had an unknown effect, because a value it needed was corrupt.
  enum class Changed : u8 { no, maybe, yes };

  [[nodiscard]] bool is_enabled() const { return !slots_.empty(); }
  void begin() {
    if (!is_enabled()) slots_ = SparseSlots{kSlots};
  }
  void set_bound(u64 keys) { keys_max_ = keys; }
  /// REQUIRES: !is_enabled().
  void set_secret(u64 secret) { recent_keys_ = ChangedKeys{secret}; }
  /// Starts tracking recent keys by their full hash, in addition to the shared slots.
  void enable_exact_tracking();
  /// Prefetches what touch() will need.
  void prefetch(Bytes key) const;
  void touch(Bytes key, LogIndex index, Changed certainty = Changed::yes) {
    if (is_enabled()) {
      record_change({hash64(key, 0), index.value * 2 + (certainty == Changed::maybe ? 1 : 0)});
    }
  }
  /// Whether an entry after `index` wrote `key`. If `index` is older than
  /// `exact_tracking_after_index_`, a write to any key in the same slot counts too.
  [[nodiscard]] Changed since(LogIndex index, Bytes key) const;

  void save(std::vector<std::byte>& out) const;
  [[nodiscard]] u64 saved_bytes() const;
  /// Restores the output of save(). Returns false if `snapshot` is malformed.
  [[nodiscard]] bool load(Bytes snapshot);

 private:
  void record_change(const ChangedKeys::KeyWrite& change);

  SparseSlots slots_;
  u64 used_slots_ = 0;
  bool tracks_full_hashes_ = false;
  ChangedKeys recent_keys_{0};
  LogIndex exact_tracking_after_index_;  // `recent_keys_` tracks every write after this log index.
  u64 keys_max_ = kProductionBounds.changed_keys_max;
};

}  // namespace snowflk::kv

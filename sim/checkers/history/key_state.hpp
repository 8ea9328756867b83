// The state of one key during a search, packed into a word: its value, whether it has a TTL, and
// the id of its interned metadata. Without metadata, the state equals the value's id.
#pragma once

#include <map>
#include <vector>

#include "sim/checkers/history/expiry_window.hpp"
#include "sim/checkers/history/value_table.hpp"

namespace snowflk::sim {

using KeyState = u64;
inline constexpr KeyState kHasExpiryBit = 1U << 31;

constexpr ValueId value_of(KeyState state) { return state & (kHasExpiryBit - 1); }
constexpr u32 metadata_id_of(KeyState state) { return static_cast<u32>(state >> 32); }
/// The deadline that the model sees: 0 without a TTL, else 1 + the id of metadata with its window.
constexpr i64 deadline_of(KeyState state) {
  return (state & kHasExpiryBit) == 0 ? 0 : i64{metadata_id_of(state)} + 1;
}

struct KeyMetadata {
  IntegerRange expiry = kAnyTime;
  i64 newest_token = -1;  // the highest token that WATCH has returned
  i64 stale_token = -1;   // the same, at the time of the last write
  friend auto operator<=>(const KeyMetadata&, const KeyMetadata&) = default;
};

/// Interns metadata. Id 0 is the default.
class KeyMetadataTable {
 public:
  KeyMetadataTable() { intern({}); }
  u32 intern(const KeyMetadata& metadata) {
    const auto [found, is_new] = ids_.emplace(metadata, static_cast<u32>(by_id_.size()));
    if (is_new) by_id_.push_back(metadata);
    return found->second;
  }
  [[nodiscard]] KeyMetadata of(KeyState state) const { return by_id_[metadata_id_of(state)]; }
  /// Returns `state` with other metadata.
  KeyState with(KeyState state, const KeyMetadata& metadata) {
    return u64{intern(metadata)} << 32 | static_cast<u32>(state);
  }
  [[nodiscard]] IntegerRange window_of(i64 deadline) const {
    return deadline == 0 ? kAnyTime : by_id_[static_cast<std::size_t>(deadline - 1)].expiry;
  }

 private:
  std::map<KeyMetadata, u32> ids_;
  std::vector<KeyMetadata> by_id_;
};

}  // namespace snowflk::sim

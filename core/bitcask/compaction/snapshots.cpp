#include "core/bitcask/compaction/snapshots.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::bitcask {
namespace {

/// Wasted space in hint files that is always tolerated.
constexpr u64 kHintSlackBytes = kProductionBounds.hints_max * kBlockBytes;

bool has_frozen_keys(const Records& records) {
  return records.frozen_keys().size() + records.frozen_expiries().size() != 0;
}

u64 next_manifest_bytes_max(const Store& store) {
  std::vector<std::byte> encoded;
  encode_manifest(store.manifest(), encoded);
  return align_up(encoded.size(), kBlockBytes) + kBlockBytes;
}

KeyCount count_keys(const Keydir& keys) {
  if (keys.size() == 0 || keys.size() > UINT32_MAX) return {};
  return {.keys = static_cast<u32>(keys.size()),
          .mean_key_bytes = static_cast<u32>(keys.key_bytes_bound() / keys.size())};
}

}  // namespace

bool Snapshotter::has_oversized_hints(const Records& records, const Store& store,
                                      u64 extra_bytes) const {
  if (!store.is_log_idle() || full_snapshot_lacked_space_) return false;
  u64 bytes = extra_bytes;
  for (const ManifestFile& hint : store.manifest().hints) bytes += hint.bytes;
  const u64 needed_bytes = HintFileWriter::max_file_size(
      {.keys = records.keydir(), .state = state_, .expiries = &records.expiries().keys()});
  return bytes > needed_bytes + needed_bytes / 4 + kHintSlackBytes;
}

void Snapshotter::begin(const Records& records, const Store& store, u64 free_bytes) {
  SNOWFLK_ASSERT(step_ == SnapshotStep::idle);
  hints_.clear();
  file_.begin();
  full_snapshot_lacked_space_ = false;
  const Keydir& expiries = records.expiries().keys();
  const u64 rows = records.keydir().size() + expiries.size();
  const u64 bytes =
      rows * kHintRowBytes + records.keydir().key_bytes_bound() + expiries.key_bytes_bound();
  // Every hint holds a full copy of the state, but only the last is used. On a full disk, the stale
  // copies would take space that merges need.
  const bool state_is_large =
      state_.size() > std::max(bytes, std::min(kChunkBytes, free_bytes / 4));
  const NodeBounds& bounds = store.bounds();
  const bool full_snapshot_due =
      hint_row_count_ + records.changes() > 2 * rows + bounds.spare_hint_rows_max ||
      state_is_large || store.manifest().hints.size() >= bounds.hints_max ||
      has_oversized_hints(records, store, state_.size());
  is_full_snapshot_ = has_corrupt_hints_ || (full_snapshot_due && bytes < free_bytes);
  step_ = is_full_snapshot_ ? SnapshotStep::writing_all : SnapshotStep::placing;
  needs_freeze_ = !is_full_snapshot_;
}

void Snapshotter::freeze(LogIndex index, std::vector<std::byte>&& state, MergedFiles&& merged,
                         Records& records, Store& store) {
  SNOWFLK_ASSERT(needs_freeze_);
  needs_freeze_ = false;
  index_ = index;
  key_count_ = count_keys(records.keydir());
  state_ = std::move(state);
  merged_ = std::move(merged);
  if (records.was_cleared()) {  // Older hints must go: erase_all() leaves no tombstones.
    for (const ManifestFile& hint : std::exchange(hints_, {})) {
      store.discard({FileKind::hint, hint.number});
    }
    is_full_snapshot_ = true;
    hint_row_count_ = 0;
  }
  records.freeze();
}

bool Snapshotter::write_frozen_keys(Instant now, const Records& records, Store& store, Output out) {
  const bool separate_state_hint =
      has_frozen_keys(records) && state_.size() > store.bounds().inline_state_bytes_max;
  // If the hint of the unmodified keys leaves no space for the other hints and the manifest, give
  // it up. The others alone are an incremental snapshot.
  const bool can_fall_back =
      hints_.size() > (is_writing_state_hint_ ? 1U : 0U) && !has_corrupt_hints_;
  const u64 headroom =
      can_fall_back && store.sizes().headroom != 0 ? next_manifest_bytes_max(store) : 0;
  if (file_.lacks_space() && can_fall_back) {
    store.discard({FileKind::hint, hints_.front().number});
    hints_.erase(hints_.begin());
    full_snapshot_lacked_space_ = true;
    is_full_snapshot_ = false;
  }
  if (!file_.done()) {
    if (is_writing_state_hint_) {
      return file_.make_progress(now, {.keys = Keydir{0}, .state = state_, .headroom = headroom},
                                 store, out);
    }
    return file_.make_progress(now,
                               {.keys = records.frozen_keys(),
                                .state = separate_state_hint ? Bytes{} : state_,
                                .expiries = &records.frozen_expiries(),
                                .headroom = headroom},
                               store, out);
  }
  hints_.push_back(file_.manifest_entry());
  hint_row_count_ += file_.rows();
  if (separate_state_hint && !std::exchange(is_writing_state_hint_, true)) {
    file_.begin();
  } else {
    step_ = SnapshotStep::listing;
  }
  return true;
}

bool Snapshotter::make_progress(Instant now, const LogRetention& retention, Records& records,
                                Store& store, Output out) {
  switch (step_) {
    case SnapshotStep::idle: return false;
    case SnapshotStep::writing_all:
      if (file_.done()) {
        hints_.push_back(file_.manifest_entry());
        hint_row_count_ = file_.rows();
      } else if (file_.lacks_space() && !has_corrupt_hints_) {
        is_full_snapshot_ = false;  // Fall back to an incremental snapshot, which is smaller.
        full_snapshot_lacked_space_ = true;
      } else {
        return file_.make_progress(now,
                                   {.keys = records.keydir(),
                                    .state = {},
                                    .changed = &records.changed(),
                                    .expiries = &records.expiries().keys()},
                                   store, out);
      }
      file_.begin();
      step_ = SnapshotStep::placing;
      needs_freeze_ = true;
      return true;
    case SnapshotStep::placing:
      if (needs_freeze_) return true;
      if (!records.are_snapshot_values_on_disk()) {
        store.request_derived_flush();
        return false;
      }
      step_ = SnapshotStep::writing;
      return true;
    case SnapshotStep::writing: return write_frozen_keys(now, records, store, out);
    case SnapshotStep::listing:
      if (!store.can_edit_manifest()) return false;
      store.edit({.index = index_,
                  .hints = hints_,
                  .replaces_hints = is_full_snapshot_,
                  .merged = merged_.merge_output,
                  .obsolete_inputs = merged_.obsolete_inputs,
                  .retain_entries_after = retention.after,
                  .sealed_segments_to_keep = retention.segments,
                  .key_count = key_count_,
                  .drops_last_hint = has_state_hint_},
                 out);
      has_state_hint_ = std::exchange(is_writing_state_hint_, false) || !has_frozen_keys(records);
      merged_ = {};
      has_corrupt_hints_ = has_corrupt_hints_ && !is_full_snapshot_;
      records.release_frozen_keys();
      step_ = SnapshotStep::idle;
      return false;
  }
  return false;
}

}  // namespace snowflk::bitcask

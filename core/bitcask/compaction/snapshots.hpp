// Takes snapshots: "the current system state is written to a snapshot on stable storage, then the
// entire log up to that point is discarded" (§7).
//
// A snapshot copies no values. It is the keydir (key to record location) as of one log index,
// stored as a chain of hint files (bitcask/format/hint.hpp) in which later rows override earlier
// ones.
//
// Most snapshots are incremental: they add a hint with the keys modified since the last snapshot.
// When the chain has many more rows than there are keys, a full snapshot replaces it. That first
// writes the unmodified keys, table by table, while commands keep being applied. It then freezes
// the set of modified keys at the snapshot index, and writes those.
//
// The last hint also holds the state other than keys. If that state is large, it goes into a
// separate hint. The next snapshot removes a last hint that has no keys; otherwise such hints would
// pile up on a full disk, where a full snapshot may not fit.
//
// A snapshot takes effect when the manifest lists it. The manifest then also proves that the
// batches that the snapshot refers to were durable.
#pragma once

#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/compaction/hint_file.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(SnapshotStep, idle,
             writing_all,  // full snapshot only: writes the unmodified keys
             placing,      // waits until the values of all frozen keys are on disk
             writing,      // writes the frozen keys and the remaining state
             listing       // waits until the manifest can be updated
);

/// Results of finished merges (merges.hpp) that are not yet in the manifest.
struct MergedFiles {
  std::vector<ManifestFile> merge_output;
  std::vector<u64> obsolete_inputs;  // obsolete input files, numbered as for data_file()
  SNOWFLK_STATE(merge_output, obsolete_inputs);
  [[nodiscard]] bool empty() const { return merge_output.empty() && obsolete_inputs.empty(); }
};

class Snapshotter {
 public:
  [[nodiscard]] SnapshotStep step() const { return step_; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }
  /// Forces the next snapshot to be a full one, because a hint file is corrupt.
  void mark_hints_corrupt() { has_corrupt_hints_ = true; }
  /// Called at startup if the last hint file holds only state and no keys.
  void set_has_state_hint() { has_state_hint_ = true; }
  [[nodiscard]] bool has_corrupt_hints() const { return has_corrupt_hints_; }
  /// Whether the node is idle and a full snapshot would save space: the hint files, plus
  /// `extra_bytes`, are over 25% larger than a single hint file with all keys.
  [[nodiscard]] bool has_oversized_hints(const Records& records, const Store& store,
                                         u64 extra_bytes = 0) const;
  /// Starts a snapshot. It is a full one only if that needs fewer than `free_bytes` bytes, or if
  /// the hints are corrupt. REQUIRES: step() is idle.
  void begin(const Records& records, const Store& store, u64 free_bytes);
  /// Whether the caller must call freeze() in this step.
  [[nodiscard]] bool needs_freeze() const { return needs_freeze_; }
  /// Captures the modified keys as of `index`, the last applied entry. `state` is the encoded
  /// `SnapshotState` at that index, and `merged` the results of finished merges.
  void freeze(LogIndex index, std::vector<std::byte>&& state, MergedFiles&& merged,
              Records& records, Store& store);
  /// How much of the log to retain for lagging followers.
  struct LogRetention {
    LogIndex after;            // retain all entries after this index
    std::size_t segments = 0;  // minimum number of sealed segments to retain
  };
  /// Does a bounded amount of work. Returns true if it should be called again immediately.
  bool make_progress(Instant now, const LogRetention& retention, Records& records, Store& store,
                     Output out);
  /// When to retry after the disk was full; `kNever` if no retry is pending.
  [[nodiscard]] Instant deadline() const { return file_.deadline(); }

  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_disk_error(u64 sequence, DiskError error) { return file_.on_disk_error(sequence, error); }

 private:
  bool write_frozen_keys(Instant now, const Records& records, Store& store, Output out);

  SnapshotStep step_ = SnapshotStep::idle;
  bool needs_freeze_ = false;
  LogIndex index_;
  KeyCount key_count_;
  std::vector<std::byte> state_;
  MergedFiles merged_;
  HintFileWriter file_;
  std::vector<ManifestFile> hints_;  // files written so far for this snapshot
  bool is_full_snapshot_ = false;
  bool has_corrupt_hints_ = false;
  bool full_snapshot_lacked_space_ = false;  // The last full snapshot ran out of disk space.
  bool is_writing_state_hint_ = false;       // The keys are done; now writing a state-only hint.
  bool has_state_hint_ = false;              // The last hint in the manifest is state-only.
  u64 hint_row_count_ = 0;                   // rows in the live hints written since startup
  SNOWFLK_STATE(step_, needs_freeze_, index_, key_count_, state_, merged_, file_, hints_,
                is_full_snapshot_, has_corrupt_hints_, full_snapshot_lacked_space_,
                is_writing_state_hint_, has_state_hint_, hint_row_count_);
};

}  // namespace snowflk::bitcask

// Takes snapshots: "the current system state is written to a snapshot on stable storage, then the
// entire log up to that point is discarded" (§7).
//
// No value is copied. A snapshot is the keydir as it was after one entry: where the record of each
// key lies. It is written as hints (bitcask/format/hint.hpp), each with the keys that have changed
// since the one before. When the hints have many more rows than there are keys, a snapshot writes
// all keys: first those that have not changed since the previous snapshot, table by table, while
// commands go on; then those that have, as they were at the new snapshot's entry.
// Later rows override earlier ones, so the result is the state at that entry.
// The last hint also has the rest of the state. If that is large, it gets a hint of its own, which
// the next snapshot removes. Otherwise each snapshot would use up more of a full disk.
//
// A snapshot counts once the manifest lists it. That also proves that the batches which it names
// were durable.
#pragma once

#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/compaction/hint_file.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(SnapshotStep, idle,
             writing_all,  // a hint with all other keys
             placing,      // waits until each frozen value has a place on disk
             writing,      // a hint with the frozen keys and the rest of the state
             listing       // waits until the manifest can be changed
);

/// What merges have made of the files so far (merges.hpp).
struct MergedFiles {
  std::vector<ManifestFile> made;
  std::vector<u64> useless;  // bitcask::data_file() of each: their records lie elsewhere
  SNOWFLK_STATE(made, useless);
  [[nodiscard]] bool empty() const { return made.empty() && useless.empty(); }
};

/// A copyable value.
class Snapshots {
 public:
  [[nodiscard]] SnapshotStep step() const { return step_; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }
  /// The hints are damaged: the next snapshot replaces them all.
  void distrust() { distrusted_ = true; }
  /// The start has found that the last hint has no rows.
  void found_state_hint() { has_state_hint_ = true; }
  [[nodiscard]] bool is_distrusted() const { return distrusted_; }
  /// Whether the node is idle, and its hints plus `more` bytes are a quarter larger than a single
  /// hint with all keys. The next snapshot then writes such a hint.
  [[nodiscard]] bool wastes_space(const Records& records, const Store& store, u64 more = 0) const;
  /// Begins a snapshot. `room`: it writes all keys only if they take fewer bytes, or if it must.
  /// REQUIRES: step() is idle.
  void begin(const Records& records, const Store& store, u64 room);
  /// Whether the keys are to be set aside now: the caller calls freeze() in the same step.
  [[nodiscard]] bool wants_state() const { return wants_state_; }
  /// Sets the keys aside. `state`: the encoded SnapshotState after `index`, the last entry applied.
  /// `merged`: what merges have done until now.
  void freeze(LogIndex index, std::vector<std::byte>&& state, MergedFiles&& merged,
              Records& records, Store& store);
  /// What stays of the log for followers.
  struct Kept {
    LogIndex after;            // all entries after this one
    std::size_t segments = 0;  // and so many sealed segments
  };
  /// Does a bounded piece of the work. Returns whether there is more to do at once.
  bool go_on(Instant now, const Kept& kept, Records& records, Store& store, Output out);
  /// When it tries again on a full disk; kNever: it waits for nothing but the disk.
  [[nodiscard]] Instant deadline() const { return file_.deadline(); }

  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_refused(u64 sequence, DiskError error) { return file_.on_refused(sequence, error); }

 private:
  bool write_frozen(Instant now, const Records& records, Store& store, Output out);

  SnapshotStep step_ = SnapshotStep::idle;
  bool wants_state_ = false;
  LogIndex index_;
  KeyCount key_count_;
  std::vector<std::byte> state_;
  MergedFiles merged_;
  HintFile file_;
  std::vector<ManifestFile> hints_;  // that are written
  bool writes_all_ = false;
  bool distrusted_ = false;
  bool lacked_room_ = false;     // The last snapshot had no room to write all keys.
  bool writes_state_ = false;    // The rows are written, and a hint with only the state follows.
  bool has_state_hint_ = false;  // The last hint that counts is of that kind.
  u64 rows_ = 0;                 // of the hints that count and were written since the start
  SNOWFLK_STATE(step_, wants_state_, index_, key_count_, state_, merged_, file_, hints_,
                writes_all_, distrusted_, lacked_room_, writes_state_, has_state_hint_, rows_);
};

}  // namespace snowflk::bitcask

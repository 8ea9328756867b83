// Keeps a copy of each hint that counts, so that a node can rebuild lost hints without a peer.
//
// The records alone are not enough for that: they do not say which of them took effect, nor what
// was deleted. A copy is checked as it is made, and gets its name once it is whole and durable. No
// manifest lists it, and no write waits for it. The copies that a start finds are compared with
// their hints, and made anew if they differ.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/io/file_writer.hpp"
#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

/// Compares hints with their copies, a portion at a time. A copyable value.
class CopyCheck {
 public:
  void add(const ManifestFile& hint) { hints_.push_back(hint); }
  /// Reads on. Returns a hint that counts and differs from its copy.
  std::optional<ManifestFile> go_on(const Store& store, Output out);
  /// False: the read belongs to another part.
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);
  /// The reads that are under way will not be reported.
  void forget_reads();

 private:
  std::vector<ManifestFile> hints_;  // the last one is compared
  u64 offset_ = 0;                   // of the portion that is read
  u64 length_ = 0;                   // 0: there is none
  RangeReader hint_;
  RangeReader copy_;
  SNOWFLK_STATE(hints_, offset_, length_, hint_, copy_);
};

/// A copyable value.
class HintCopies {
 public:
  /// Whether a copy is being made.
  [[nodiscard]] bool active() const { return file_.step() != FileStep::closed; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }

  /// Removes the copies of former hints, and goes on with the next one that is missing. `files`:
  /// the directory's files. If the disk refuses a copy, it is tried again after the next snapshot.
  void go_on(std::span<const FoundFile> files, bool may_begin, Store& store, Output out);
  /// Returns rot if the read has shown that a hint is damaged.
  ReadStatus on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Store& store,
                     Output out);
  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_refused(u64 sequence, DiskError error) { return file_.on_refused(sequence, error); }
  /// The store is opened again. REQUIRES: the disk has ended all operations.
  void forget_work();

 private:
  void survey(std::span<const FoundFile> files, const Store& store);
  void plan(std::span<const FoundFile> files, Store& store);
  void copy(const Store& store, Output out);
  void end_copy();

  u64 planned_after_ = UINT64_MAX;     // store.snapshots() at the last plan()
  std::vector<ManifestFile> lacking_;  // hints without a copy; the last one is copied
  RangeReader reader_;
  HintDecoder decoder_;
  FileWriter file_;
  bool surveyed_ = false;
  CopyCheck check_;
  std::vector<ManifestFile> faulty_;  // hints whose copies the start found missing or damaged
  SNOWFLK_STATE(planned_after_, lacking_, reader_, decoder_, file_, surveyed_, check_, faulty_);
};

}  // namespace snowflk::bitcask

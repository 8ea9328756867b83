// Keeps a second copy of each live hint file, so that a node can restore lost hints without a peer.
//
// Hints cannot be rebuilt from the data files: records do not show which writes took effect or
// which keys were deleted. A hint is verified while it is copied, and the copy gets its final name
// once it is complete and durable. Copies are not in the manifest, and no client write waits for
// them. After startup, existing copies are compared with their originals and rewritten if they
// differ.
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

/// Compares hint files with their copies, one chunk at a time.
class HintCopyVerifier {
 public:
  void add(const ManifestFile& hint) { hints_.push_back(hint); }
  /// Continues the comparison. Returns a hint that is in the manifest and differs from its copy.
  std::optional<ManifestFile> make_progress(const Store& store, Output out);
  /// Returns false if this object did not issue the read.
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);
  /// Abandons in-flight reads, whose completions will never arrive.
  void abandon_reads();

 private:
  std::vector<ManifestFile> hints_;  // hint files left to compare; back() is in progress
  u64 offset_ = 0;                   // file offset of the current chunk
  u64 length_ = 0;                   // length of the current chunk; 0 if none
  RangeReader original_reader_;
  RangeReader copy_reader_;
  SNOWFLK_STATE(hints_, offset_, length_, original_reader_, copy_reader_);
};

class HintCopies {
 public:
  /// Whether a copy is being made.
  [[nodiscard]] bool active() const { return file_.step() != FileWriterState::closed; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }

  /// Removes copies of obsolete hints and works on the next missing copy. `files` is the directory
  /// listing. A copy that fails for lack of space is retried after the next snapshot.
  void make_progress(std::span<const FoundFile> files, bool may_start_copy, Store& store,
                     Output out);
  /// Handles a completed read. Returns `ReadStatus::corruption` if it shows that a live hint is
  /// corrupt.
  ReadStatus on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Store& store,
                     Output out);
  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_disk_error(u64 sequence, DiskError error) { return file_.on_disk_error(sequence, error); }
  /// Abandons work in progress when the store is reopened. REQUIRES: no disk operation in flight.
  void abandon_work();

 private:
  void find_existing_copies(std::span<const FoundFile> files, const Store& store);
  void plan_copies(std::span<const FoundFile> files, Store& store);
  void advance_copy(const Store& store, Output out);
  void end_copy();

  u64 snapshots_at_last_plan_ = UINT64_MAX;       // store.snapshots() at the last plan_copies()
  std::vector<ManifestFile> hints_without_copy_;  // hints without a copy; back() is in progress
  RangeReader reader_;
  HintDecoder decoder_;
  FileWriter file_;
  bool existing_copies_listed_ = false;  // find_existing_copies() has run
  HintCopyVerifier copy_verifier_;
  std::vector<ManifestFile> hints_with_bad_copy_;  // copy was missing or corrupt at startup
  SNOWFLK_STATE(snapshots_at_last_plan_, hints_without_copy_, reader_, decoder_, file_,
                existing_copies_listed_, copy_verifier_, hints_with_bad_copy_);
};

}  // namespace snowflk::bitcask

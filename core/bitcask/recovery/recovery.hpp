// Crash recovery: reads a data directory, and reports its contents or why it cannot be used.
//
// It reads, in bounded chunks: the metadata, the manifest, LOG_END, the segments, the payloads of
// the last batch if that is not proven durable, and PENDING. Torn writes are discarded. Corruption
// is reported and never truncated away, because the affected entries may be committed. Records in
// compacted segments and merged files are not verified here, but when they are read.
//
// Recovery never writes, so tools can use it too. `Store` performs the writes needed at startup.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/format/store_options.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/recovery/log_analysis.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kManifestBytesMax = 64ULL << 20;

enum class RecoveryStep : u8 {
  idle,
  meta,  // metadata files, one after the other
  manifest,
  log_end,   // read first, since the segments may grow while a tool inspects a running node
  segments,  // segments listed in the manifest
  unlisted,  // other segments, which must be empty
  tail,      // payloads that are not proven durable and will be rewritten
  pending,   // entries of an embedded store that are in no batch yet
  done,
  refused,  // corruption was found
  failed,   // a disk error, or a directory that this node may not use
};

class Recovery {
 public:
  static constexpr unsigned kReadTriesMax = 3;

  /// Starts recovery. `files` lists every file in the directory that parse_file_name() accepts.
  void start(const StoreOptions& options, std::span<const FoundFile> files, Output out);
  /// Whether recovery waits for the read `id`.
  [[nodiscard]] bool owns(DiskReadId id) const { return reading_ && id == read_.id; }
  void on_read(std::expected<Bytes, DiskError> bytes, Output out);

  [[nodiscard]] RecoveryStep step() const { return step_; }
  [[nodiscard]] const std::string& reason() const { return reason_; }
  /// The corruption that was found. REQUIRES: step() is `refused`.
  [[nodiscard]] const Corruption& corruption() const {
    SNOWFLK_ASSERT(detected_corruption_.has_value());
    return *detected_corruption_;
  }
  /// Whether recovery failed because of a read error.
  [[nodiscard]] bool disk_failed() const { return disk_failed_; }

  // ---- Raw scan data for reports; valid even if corruption was found -------------------------

  /// The segments that were read to their end, in the manifest's order.
  [[nodiscard]] const std::vector<SegmentScan>& scans() const { return scans_; }
  /// All files, ascending.
  [[nodiscard]] const std::vector<FoundFile>& files() const { return files_; }

  // ---- Results. If corruption was found, those of the later phases are empty -----------------

  /// The current metadata. Its generation is 0 for a new directory.
  [[nodiscard]] const Meta& meta() const { return meta_; }
  /// Bitmask of the metadata files that are missing or unusable, and must be created.
  [[nodiscard]] unsigned missing_meta_files_mask() const { return missing_meta_; }
  /// Bitmask of the metadata files that would not suffice if their mirror were lost.
  [[nodiscard]] unsigned faulty_meta_files_mask() const { return faulty_meta_files_mask_; }
  /// Bitmask of the metadata files whose unreadable slot may hold the next generation.
  [[nodiscard]] unsigned meta_files_with_unreadable_slot() const;
  [[nodiscard]] Manifest& manifest() { return manifest_; }
  [[nodiscard]] const Manifest& manifest() const { return manifest_; }
  [[nodiscard]] const LogAnalysis& analysis() const { return analysis_; }
  /// The records of LOG_END that refer to a segment of this log.
  [[nodiscard]] const LogEndSlots& log_end() const { return log_end_; }
  [[nodiscard]] ReconstructedLog& log() { return log_; }
  [[nodiscard]] Bytes tail_payload(const TailEntry& entry) const;
  [[nodiscard]] u64 next_segment() const { return next_segment_; }
  /// Segments that are safe to delete, even if a power failure loses unsynced writes.
  [[nodiscard]] const std::vector<u64>& obsolete_segments() const { return obsolete_segments_; }
  /// Segments that are safe to delete only once the next recovery batch is durable.
  [[nodiscard]] const std::vector<u64>& superseded_segments() const { return superseded_segments_; }
  /// Merged files and hints that the manifest does not list, ascending.
  [[nodiscard]] std::vector<FoundFile> unlisted_snapshot_files() const;
  /// Unlisted segments and leftover manifests, to be deleted.
  [[nodiscard]] const std::vector<FileId>& unreferenced_files() const {
    return unreferenced_files_;
  }
  [[nodiscard]] bool found(FileId file) const { return listed_file_size(file).has_value(); }

 private:
  [[nodiscard]] std::optional<u64> listed_file_size(FileId file) const;
  void fail(std::string message, bool disk = false);
  void report_corruption(const Corruption& corruption, Output out);
  void report_corruption(FileId file, std::string_view rule, std::string what, Output out);

  /// Reads `file` from `offset` to `end`, at most kReadBytesMax at a time.
  void read(FileId file, u64 offset, u64 end, Output out);
  void issue_read(Output out);
  /// Processes finished files until a read is pending or recovery ends.
  void make_progress(Output out);
  void consume_bytes(Bytes bytes, Output out);
  void on_end_of_file(Output out);

  [[nodiscard]] u64 end_of_slot() const;
  void skip_unreadable_slot(Output out);
  void finish_meta_file(u64 file);
  void read_next_meta_file(Output out);
  void on_metadata_read(Output out);
  void record_bad_meta_files(const MetaChoice& choice);
  void fail_stale_metadata();
  void start_without_metadata(Output out);
  void read_manifest(Output out);
  [[nodiscard]] std::optional<FileId> find_missing_file() const;
  void on_manifest_read(Output out);
  void read_log_end(Output out);
  void begin_segments(Output out);
  BatchId last_known_synced();
  void read_next_segment(Output out);
  bool begin_segment(Output out);
  void read_next_unlisted_segment(Output out);
  void on_segments_scanned(Output out);
  void read_tail_payloads(Output out);
  void verify_tail_payloads(Output out);
  void read_pending_entries(Output out);
  void append_pending_entries();
  void find_obsolete_files();

  StoreOptions options_;
  std::vector<FoundFile> files_;
  std::string reason_;
  std::optional<Corruption> detected_corruption_;
  RecoveryStep step_ = RecoveryStep::idle;
  bool disk_failed_ = false;

  bool reading_ = false;
  DiskRead read_;
  u64 read_end_ = 0;
  bool file_ended_ = false;  // the current file is fully read but not yet processed
  bool is_reading_slots_separately_ = false;  // set after a read error in a metadata file
  unsigned failed_read_attempts_ = 0;
  unsigned unreadable_slots_ = 0;       // bitmask for the current metadata file
  std::vector<std::byte> buffer_;       // contents of the current file, unless it is streamed
  std::size_t current_file_index_ = 0;  // index of the current file within this phase

  MetaSlots slots_;
  Meta meta_;
  bool meta_unreadable_ = false;  // the disk could not read one of the slots
  bool scanning_ = false;
  unsigned missing_meta_ = 0;
  unsigned faulty_meta_files_mask_ = 0;
  Manifest manifest_;
  LogEndSlots log_end_;
  std::vector<SegmentScan> scans_;
  SegmentScanner scanner_;
  std::vector<u64> unlisted_segments_;
  LogAnalysis analysis_;
  ReconstructedLog log_;
  std::vector<std::byte> tail_payloads_;
  u64 next_segment_ = 1;
  std::vector<u64> obsolete_segments_;
  std::vector<u64> superseded_segments_;
  std::vector<FileId> unreferenced_files_;
  // Parsed results are excluded from the simulator's state comparison: they follow from the disk
  // contents, which it already compares, and a running node does not use them.
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), files_, step_, reason_, detected_corruption_,
                disk_failed_, reading_, read_, read_end_, file_ended_, is_reading_slots_separately_,
                failed_read_attempts_, unreadable_slots_, buffer_, current_file_index_,
                SNOWFLK_NOT_STATE(slots_), meta_, meta_unreadable_, missing_meta_,
                faulty_meta_files_mask_, manifest_, SNOWFLK_NOT_STATE(log_end_, scans_, scanner_),
                scanning_, unlisted_segments_, SNOWFLK_NOT_STATE(analysis_, log_, tail_payloads_),
                next_segment_, obsolete_segments_, superseded_segments_, unreferenced_files_);
};

}  // namespace snowflk::bitcask

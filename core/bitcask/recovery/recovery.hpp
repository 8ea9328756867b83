// Reads a directory with reads of bounded size, and reports what it holds or why it cannot be used.
//
// The order is: metadata, the manifest that it names, LOG_END, the segments that the manifest
// lists, the unwitnessed tail. Recovery only reads; rotation.hpp and writer.hpp write at a start.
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
#include "core/bitcask/recovery/judge.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kManifestBytesMax = 64ULL << 20;

enum class RecoveryStep : u8 {
  idle,
  meta,  // metadata files, one after the other
  manifest,
  log_end,   // before the segments, which grow if a tool reads the directory of a running node
  segments,  // those that the manifest lists
  unlisted,  // all others, which must be empty
  tail,      // the payloads that will be written again
  done,
  refused,  // rot
  failed,   // a disk error, or a directory that this node may not use
};

class Recovery {
 public:
  static constexpr unsigned kReadTriesMax = 3;

  /// Begins. `files`: all files of the directory whose names parse_file_name() knows.
  void start(const StoreOptions& options, std::span<const FoundFile> files, Output out);
  /// Whether recovery waits for the read `id`.
  [[nodiscard]] bool owns(DiskReadId id) const { return reading_ && id == read_.id; }
  void on_read(std::expected<Bytes, DiskError> bytes, Output out);

  [[nodiscard]] RecoveryStep step() const { return step_; }
  [[nodiscard]] const std::string& reason() const { return reason_; }
  /// Why it was refused. REQUIRES: refused.
  [[nodiscard]] const Rot& rot() const {
    SNOWFLK_ASSERT(rot_.has_value());
    return *rot_;
  }
  /// Failed because the disk could not be read.
  [[nodiscard]] bool disk_failed() const { return disk_failed_; }

  // ---- What was read, for reports; valid even if the directory is refused --------------------

  /// The segments that were read to their end, in the manifest's order.
  [[nodiscard]] const std::vector<SegmentScan>& scans() const { return scans_; }
  /// All files, ascending.
  [[nodiscard]] const std::vector<FoundFile>& files() const { return files_; }

  // ---- The findings. If the directory is refused, those after the damage are empty ------------

  /// The metadata that counts; generation 0: a new directory.
  [[nodiscard]] const Meta& meta() const { return meta_; }
  /// Metadata files that must be made, as bits: nothing in them is of use.
  [[nodiscard]] unsigned missing_meta() const { return missing_meta_; }
  /// Metadata files that could not stand in for the other one, as bits.
  [[nodiscard]] unsigned faulty_meta() const { return faulty_meta_; }
  /// Metadata files in which a read error may hide the next generation, as bits.
  [[nodiscard]] unsigned hiding_meta() const;
  [[nodiscard]] Manifest& manifest() { return manifest_; }
  [[nodiscard]] const Manifest& manifest() const { return manifest_; }
  [[nodiscard]] const LogJudgement& judgement() const { return judgement_; }
  /// The records of LOG_END that refer to a segment of this log.
  [[nodiscard]] const LogEndSlots& log_end() const { return log_end_; }
  [[nodiscard]] BuiltLog& log() { return log_; }
  [[nodiscard]] Bytes tail_payload(const TailEntry& entry) const;
  [[nodiscard]] u64 next_segment() const { return next_segment_; }
  /// Segments that hold nothing that counts, even if a power cut loses unsynced writes.
  [[nodiscard]] const std::vector<u64>& useless() const { return useless_; }
  /// Segments that are useless only once the next rehome is durable.
  [[nodiscard]] const std::vector<u64>& replaced() const { return replaced_; }
  /// Merged files and hints that the manifest does not list, ascending.
  [[nodiscard]] std::vector<FoundFile> unlisted_of_snapshots() const;
  /// Other files that neither the metadata nor the manifest names.
  [[nodiscard]] const std::vector<FileId>& stale() const { return stale_; }
  [[nodiscard]] bool found(FileId file) const { return size_of(file).has_value(); }

 private:
  [[nodiscard]] std::optional<u64> size_of(FileId file) const;
  void fail(std::string why, bool disk = false);
  void refuse(const Rot& rot, Output out);
  void refuse(FileId file, std::string_view rule, std::string what, Output out);

  /// Reads `file` from `offset` to `end`, at most kReadBytesMax at a time.
  void read(FileId file, u64 offset, u64 end, Output out);
  void ask(Output out);
  /// Goes from file to file until a read is issued.
  void go_on(Output out);
  void take(Bytes bytes, Output out);
  void file_ended(Output out);

  [[nodiscard]] u64 end_of_slot() const;
  void leave_slot_out(Output out);
  void end_of_meta_file(u64 file);
  void next_meta(Output out);
  void after_meta(Output out);
  void note_meta_files(const MetaChoice& choice);
  void fail_outdated();
  void begin_blank(Output out);
  void read_manifest(Output out);
  [[nodiscard]] std::optional<FileId> missing_file() const;
  void after_manifest(Output out);
  void read_log_end(Output out);
  void begin_segments(Output out);
  BatchId last_known_synced();
  void next_segment_file(Output out);
  bool begin_segment(Output out);
  void next_unlisted(Output out);
  void after_segments(Output out);
  void next_tail(Output out);
  void after_tail(Output out);
  void note_stale();

  StoreOptions options_;
  std::vector<FoundFile> files_;
  std::string reason_;
  std::optional<Rot> rot_;
  RecoveryStep step_ = RecoveryStep::idle;
  bool disk_failed_ = false;

  bool reading_ = false;
  DiskRead read_;
  u64 read_end_ = 0;
  bool file_ended_ = false;    // all of it was read, but not handled yet
  bool slot_by_slot_ = false;  // reads metadata by slots: the whole file could not be read
  unsigned tries_ = 0;
  unsigned unreadable_slots_ = 0;  // of the current metadata file, as bits
  std::vector<std::byte> buffer_;  // the current file, if it is kept whole
  std::size_t current_ = 0;        // the position of the current file in this step

  MetaSlots slots_;
  Meta meta_;
  bool meta_unreadable_ = false;  // the disk could not read one of the slots
  bool scanning_ = false;
  unsigned missing_meta_ = 0;
  unsigned faulty_meta_ = 0;
  Manifest manifest_;
  LogEndSlots log_end_;
  std::vector<SegmentScan> scans_;
  SegmentScanner scanner_;
  std::vector<u64> unlisted_;
  LogJudgement judgement_;
  BuiltLog log_;
  u64 next_segment_ = 1;
  std::vector<u64> useless_;
  std::vector<u64> replaced_;
  std::vector<FileId> stale_;
  // What recovery derives from the bytes it reads is no state: those bytes are compared as the
  // disk's, and a running node does not use the results.
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), files_, step_, reason_, rot_, disk_failed_, reading_,
                read_, read_end_, file_ended_, slot_by_slot_, tries_, unreadable_slots_, buffer_,
                current_, SNOWFLK_NOT_STATE(slots_), meta_, meta_unreadable_, missing_meta_,
                faulty_meta_, manifest_, SNOWFLK_NOT_STATE(log_end_, scans_, scanner_), scanning_,
                unlisted_, SNOWFLK_NOT_STATE(judgement_, log_), next_segment_, useless_, replaced_,
                stale_);
};

}  // namespace snowflk::bitcask

// A node's durable storage: the log, the hard state, and the set of files that form the snapshot.
//
// The Raft log segments are also the Bitcask data files, so a value is written and synced only
// once. The store does not interpret entries: each is an index, a term, a kind and a payload.
//
// The store is sans-IO and not thread-safe. It emits disk operations through `Output`, and receives
// their results in `on_done`, `on_disk_error` and `on_read`. Each change returns a ticket, a
// sequence number that the caller compares with durable_ticket() before acknowledging the change.
//
// Invariants:
// - Segments are append-only. A truncation is logged in the next batch.
// - Each incarnation (one run of the node) writes to new segments. Its first batch, the recovery
//   batch, rewrites the recovered entries that may have been only in the page cache.
// - At most one batch is in flight, so each batch proves its predecessor durable. When the log goes
//   idle, an empty batch, the sync marker, proves the last one.
// - A failed write or sync of the log or the metadata is fatal, and is never retried.
//
// recovery.hpp reads the directory, writer.hpp does group commit, hard_state.hpp writes the
// metadata, rotation.hpp creates segments, and entry_table.hpp and entry_cache.hpp look up entries.
//
//   store.cpp         startup, disk completions and writes
//   store_read.cpp    reads
//   store_files.cpp   manifest updates for snapshots, and log compaction
//   store_damage_scan.cpp  rescanning and replacing a corrupt directory
#pragma once

#include <algorithm>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/entry_table.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/format/recovered.hpp"
#include "core/bitcask/format/store_options.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/log/entry_cache.hpp"
#include "core/bitcask/log/hard_state.hpp"
#include "core/bitcask/log/log_end_writer.hpp"
#include "core/bitcask/log/rotation.hpp"
#include "core/bitcask/log/writer.hpp"
#include "core/bitcask/recovery/damaged_batch.hpp"
#include "core/bitcask/recovery/recovery.hpp"
#include "core/io/disk.hpp"
#include "core/io/storage_events.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(StoreState,
             opening,   // recovering, or writing the recovery batch
             ready,     // the node may take part in the cluster
             refusing,  // corruption was found (see reason()); no more appends or truncations
             failed     // fatal: a disk error, or a directory that this node may not use
);

/// The manifest changes that commit a snapshot (core/bitcask/compaction/snapshots.hpp).
struct SnapshotEdit {
  LogIndex index;                             // last entry included in the snapshot
  std::vector<ManifestFile> hints;            // hint files to append to the chain
  bool replaces_hints = false;                // full snapshot: all earlier hints are obsolete
  std::vector<ManifestFile> merged;           // merged files to add
  std::vector<u64> obsolete_inputs;           // obsolete data files, numbered as for data_file()
  LogIndex retain_entries_after{UINT64_MAX};  // retain the log entries after this index
  std::size_t sealed_segments_to_keep = 0;    // retain at least this many sealed segments
  KeyCount key_count{};
  bool drops_last_hint = false;  // The previous snapshot's state-only hint is obsolete.
};

/// Size limits in bytes for a nearly full disk. A batch that needs a larger segment still gets one.
struct SegmentSizes {
  u64 max_segment_bytes = UINT64_MAX;
  u64 min_segment_bytes = UINT64_MAX;  // fallback size if a segment does not fit
  u64 buffered_entry_bytes_max = UINT64_MAX;
  u64 headroom = 0;  // space that new data files must leave free for a snapshot or restart
  SNOWFLK_STATE(max_segment_bytes, min_segment_bytes, buffered_entry_bytes_max, headroom);
};

/// The result of rescanning a corrupt directory, from which the node plans its repair.
struct DamageScan {
  Meta meta;
  unsigned missing_meta_files_mask = 0;          // see `Recovery::missing_meta_files_mask`
  unsigned meta_files_with_unreadable_slot = 0;  // see `Recovery::meta_files_with_unreadable_slot`
  bool log_is_intact = false;         // log and manifest are intact, and no file is missing
  bool corruption_is_in_log = false;  // false if only the snapshot needs the corrupt file
  std::vector<BatchExtent> batches;   // corrupt or non-empty batches, in order
  SNOWFLK_STATE(meta, missing_meta_files_mask, meta_files_with_unreadable_slot, log_is_intact,
                corruption_is_in_log, batches);
};

/// The buffer of an issued `Write` stays valid until it completes or the store is destroyed.
/// Copying the store copies its buffers; writes in flight still point into the original.
class Store {
 public:
  /// Idle time after which a sync marker is written.
  static constexpr Duration kSyncMarkerDelay = milliseconds(50);

  /// REQUIRES: the options are within the ranges documented in `StoreOptions`.
  explicit Store(const StoreOptions& options);

  // ---- Lifecycle and disk completions -----------------------------------------------------

  /// Starts recovery. Call once. `files` lists every file in the directory that parse_file_name()
  /// accepts.
  void open(std::span<const FoundFile> files, Output out);
  /// Reports that the operations of `lane` have completed through sequence number `up_to`.
  void on_done(Lane lane, u64 up_to, Output out);
  /// Reports a failed operation. Unless the failure is recoverable, state() becomes `failed`.
  void on_disk_error(Lane lane, u64 sequence, DiskError error, Output out);
  /// Returns false if recovery did not issue the read; it then belongs to the caller.
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);
  /// Call at the end of each node step. Writes the buffered changes if no batch is in flight, and
  /// runs due timers. `commit` is the node's commit index, and must never decrease.
  void flush(Instant now, LogIndex commit, Output out);
  /// When flush() must be called next; `kNever` if no timer is pending.
  [[nodiscard]] Instant deadline() const;
  /// Prepares a shutdown: can_append() turns false, and the end of the log is recorded as soon as
  /// it is durable. No effect if the store keeps no LOG_END.
  void close();
  [[nodiscard]] const LogEndWriter& log_end() const { return log_end_; }

  [[nodiscard]] StoreState state() const { return state_; }
  /// The error message, if state() is `refusing` or `failed`.
  [[nodiscard]] const std::string& reason() const { return reason_; }
  /// The corruption that was found. Null unless state() is `refusing`.
  [[nodiscard]] const Corruption* corruption() const {
    return detected_corruption_ ? &*detected_corruption_ : nullptr;
  }
  /// Whether the failure was an I/O error, which a restart may fix, rather than an unusable
  /// directory.
  [[nodiscard]] bool disk_failed() const { return disk_failed_; }

  /// The result of recovery. REQUIRES: ready; release_recovered_entries() has not been called.
  [[nodiscard]] const Recovered& recovered() const;
  /// Frees the entries in recovered(), once the node has copied them.
  void release_recovered_entries();

  // ---- Mutations. All require state() == ready ----------------------------------------------

  /// The sequence number of the latest change, counting from 1.
  [[nodiscard]] u64 ticket() const { return ticket_; }
  /// The highest ticket up to which every change is durable, or was undone by a later durable
  /// change.
  [[nodiscard]] u64 durable_ticket() const;

  /// Buffers a copy of the entry and returns its ticket. Allowed even if can_append() is false.
  /// REQUIRES: index == last_index() + 1; payload.size() <= kBatchBytesMax; kind != 0.
  u64 append(LogIndex index, Term term, u8 kind, WallTime time, Bytes payload);
  /// Removes the entries at and after `from`, and returns a ticket. REQUIRES: from > floor(); none
  /// of those entries is committed.
  u64 truncate(LogIndex from);
  /// REQUIRES: the term does not decrease, and within a term a vote does not change.
  u64 set_hard_state(Term term, NodeId vote);
  /// Records in the metadata that the directory has ids files (directory_ids.hpp).
  void set_has_ids();
  /// Raises the metadata format version to at least `format`, so that older programs reject the
  /// directory.
  void require_format(u16 format);
  /// Buffers value `value_number` computed by applying entry `index`. It is written with the next
  /// batch and gets no ticket, because after a crash it can be recomputed from the log. REQUIRES:
  /// index <= durable_index().
  void add_derived_record(LogIndex index, u32 value_number, Bytes key, Bytes value);
  /// The bytes of the derived records that wait for a batch.
  [[nodiscard]] u64 buffered_derived_bytes() const {
    return writer_.batch_buffer().buffered_derived_bytes();
  }

  /// Whether an entry of `bytes` would be written without a long wait. False when the disk is full
  /// or cannot keep up.
  [[nodiscard]] bool can_append(u64 bytes) const;

  // ---- Snapshots. All require state() == ready ----------------------------------------------

  /// The node that the directory belongs to.
  [[nodiscard]] Identity identity() const {
    return {.cluster = options_.cluster, .node = options_.node};
  }
  /// The last index of the current durable snapshot; 0 if there is none.
  [[nodiscard]] LogIndex snapshot() const { return durable_manifest_.snapshot; }
  /// How many snapshots have taken effect, including the one found at the start.
  [[nodiscard]] u64 snapshots() const { return completed_snapshot_count_; }
  /// The durable manifest as of the last snapshot or startup.
  [[nodiscard]] const Manifest& durable_manifest() const { return durable_manifest_; }
  /// The latest manifest, which may not be durable yet.
  [[nodiscard]] const Manifest& manifest() const { return rotation_.manifest(); }
  /// The number of log segments, excluding the active one.
  [[nodiscard]] std::size_t sealed_segments() const { return segment_starts_.size() - 1; }
  [[nodiscard]] const NodeBounds& bounds() const { return options_.bounds; }
  [[nodiscard]] u64 entropy() const { return options_.entropy; }
  /// The usual size of a new segment.
  [[nodiscard]] u64 segment_bytes() const {
    return std::min(options_.segment_bytes, segment_size_limits_.max_segment_bytes);
  }
  /// The I/O chunk size for snapshots and merges: 256 KiB with 64 MiB segments.
  [[nodiscard]] u64 io_chunk_bytes() const {
    return std::max(kBlockBytes, options_.segment_bytes / 256);
  }
  /// The next number for a new file.
  [[nodiscard]] u64 next_number() const { return rotation_.next_segment(); }
  /// Allocates a file number for a merged file or hint file.
  u64 allocate_file_number() { return rotation_.allocate_file_number(); }
  /// Schedules the removal of a file that was never added to the manifest.
  void discard(FileId file) { rotation_.discard(file); }
  /// Pins the files of the current snapshot until unpin_files(), even if they become obsolete.
  void pin_files();
  void unpin_files() { rotation_.pin({}); }
  /// Whether a pin is delaying the removal of an obsolete file.
  [[nodiscard]] bool has_pinned_obsolete_files() const { return rotation_.pins_obsolete_files(); }
  /// The bytes of the last `count` sealed segments. REQUIRES: count <= sealed_segments().
  [[nodiscard]] u64 sealed_segment_bytes(std::size_t count) const;
  /// The total size of the live files, excluding the active and spare segments. Also valid after a
  /// corrupt directory has been rescanned.
  [[nodiscard]] u64 stored_bytes() const;
  /// Whether no other manifest update is in progress.
  [[nodiscard]] bool can_edit_manifest() const {
    return pending_manifest_generation_ == 0 && rotation_.can_edit_manifest();
  }
  /// How many segments a snapshot at index `snapshot_index` would compact, retaining
  /// `segments_to_keep` sealed ones.
  [[nodiscard]] std::size_t compactable_segments(LogIndex snapshot_index,
                                                 std::size_t segments_to_keep) const;
  /// Commits the snapshot to the manifest, and compacts the segments that it covers. REQUIRES:
  /// can_edit_manifest(); the snapshot's files and the records that they refer to are durable.
  void edit(const SnapshotEdit& snapshot, Output out);
  /// Replaces the log and snapshot with a snapshot received from a peer. Afterwards the directory
  /// must be reopened with a new `Store`. REQUIRES: `is_quiescent()`.
  void install(const SnapshotEdit& snapshot, Output out);
  [[nodiscard]] bool is_quiescent() const;
  /// Whether install() has taken effect.
  [[nodiscard]] bool installed() const { return installing_ && pending_manifest_generation_ == 0; }
  /// Forces the buffered derived records to be written soon, even without new entries.
  void request_derived_flush() {
    derived_flush_requested_ = writer_.batch_buffer().has_derived_records();
  }
  /// Whether a recent merge removed the file of `location`, so that the key must be looked up
  /// again.
  [[nodiscard]] bool was_merged(const RecordLocation& location) const;

  // ---- Full disk handling -------------------------------------------------------------------

  void set_segment_sizes(const SegmentSizes& sizes) {
    segment_size_limits_ = sizes;
    if (state_ == StoreState::ready) rotation_.set_headroom(sizes.headroom);
  }
  [[nodiscard]] const SegmentSizes& sizes() const { return segment_size_limits_; }
  /// Whether creating a manifest or even a minimal segment has failed for lack of space.
  [[nodiscard]] bool lacks_space() const { return rotation_.lacks_space(); }
  /// Retries the failed creation of a segment or manifest at the next flush(). Call when disk space
  /// may have been freed.
  void retry() { rotation_.retry(); }

  // ---- Repair after corruption. All require state() == refusing -----------------------------

  /// Discards the in-memory log and rescans the directory to assess the damage. Afterwards,
  /// snapshot files can be created as in a ready store. REQUIRES: no disk operation is in flight.
  void begin_damage_scan(std::span<const FoundFile> files, Output out);
  [[nodiscard]] bool is_scanning_damage() const { return is_scanning_damage_; }
  /// The result of the rescan; null until it has finished.
  [[nodiscard]] const DamageScan* damage_scan() const {
    return damage_scan_result_ ? &*damage_scan_result_ : nullptr;
  }
  /// Like install(), for a corrupt directory. `term` is that of the snapshot's last entry.
  /// REQUIRES: `damage_scan()`; `is_quiescent()`.
  void replace(const SnapshotEdit& snapshot, Term term, Output out);

  // ---- Queries and reads --------------------------------------------------------------------

  /// The durable metadata format version. Programs that do not support it reject the directory.
  [[nodiscard]] u16 format() const { return meta_.durable().format; }
  /// The last compacted index.
  [[nodiscard]] LogIndex floor() const { return entries_.floor(); }

  [[nodiscard]] LogIndex last_index() const { return entries_.last_index(); }
  /// The entry's timestamp. REQUIRES: floor() < index <= last_index().
  [[nodiscard]] WallTime time_at(LogIndex index) const;
  /// The CRC of the entry's payload. REQUIRES: floor() < index <= last_index().
  [[nodiscard]] u32 crc_at(LogIndex index) const { return entries_.at(index).crc; }
  /// Whether an entry of `bytes` needs a new segment, and the disk is too full to create one.
  [[nodiscard]] bool out_of_space(u64 bytes) const;
  /// Whether the log is idle, that is, the last batch written is a sync marker.
  [[nodiscard]] bool is_log_idle() const { return !writer_.needs_sync_marker(); }
  /// The last batch that this process has synced, even if nothing on disk proves that yet.
  [[nodiscard]] BatchId synced() const;
  /// The last entry whose batch has been issued to the disk.
  [[nodiscard]] LogIndex last_written_index() const { return writer_.last_written_index(); }
  /// All entries of the log up to this one are durable.
  [[nodiscard]] LogIndex durable_index() const { return durable_index_; }
  /// The derived records made durable by the last on_done(). Valid until the next on_done().
  [[nodiscard]] std::span<const DurableDerivedRecord> derived_durable() const;

  /// Returns the payload if it is cached, valid until the next non-const call. Entries that are not
  /// yet durable are always cached. REQUIRES: floor() < index <= last_index().
  [[nodiscard]] std::optional<Bytes> payload(LogIndex index) const;
  /// Reads the payload from disk; check_payload checks the result. REQUIRES: index <= durable.
  DiskReadId read_payload(LogIndex index, Output out) const;
  /// Copies the result of read_payload() from `read` into `payload` and verifies it. REQUIRES:
  /// index <= durable_index(); `payload` has the entry's size.
  std::expected<void, ReadFault> check_payload(LogIndex index, Bytes read,
                                               MutableBytes payload) const;
  /// Where the payload is. Do not pack() it: its length is exact, and pack() needs a rounded one.
  /// REQUIRES: as read_payload.
  [[nodiscard]] RecordLocation payload_location(LogIndex index) const;

  /// The location of the record that starts at `offset` in the payload and has `bytes`. REQUIRES:
  /// index <= durable_index(); offset is a multiple of 8.
  [[nodiscard]] RecordLocation record_location(LogIndex index, u32 offset, u32 bytes) const;
  DiskReadId read_record(const RecordLocation& location, Output out) const;
  /// Decodes and verifies the result of read_record(). The returned view points into `read`. A
  /// record from any other location fails its checksum.
  [[nodiscard]] std::expected<RecordView, ReadFault> check_record(const RecordLocation& location,
                                                                  Bytes read) const;
  /// What replaces the corrupt record at `location`, in a form that this format version allows.
  [[nodiscard]] RecordLocation mark_for(const RecordLocation& location, Bytes read) const;
  /// Reports corruption of durable data. The store stops writing and enters the `refusing` state.
  void enter_corrupt_state(const RecordLocation& location, Output out);
  void enter_corrupt_state(FileId file, u64 offset, Output out);
  /// Enters `refusing` because all data is suspect, as after divergence. `message` becomes
  /// reason().
  void mark_all_data_suspect(std::string_view rule, std::string message);
  /// Enters `refusing` because the data is about to be dropped (data_discarder.hpp).
  void mark_data_dropped();
  /// Emits an event for a corrupt record, but keeps running. Ignores consecutive duplicates.
  void report_corrupt_record(const RecordLocation& location, Output out);
  /// Marks segment `number` for early compaction, and seals it if it is active. Ignores merged
  /// files.
  void retire_segment(u64 number);
  /// Whether a segment passed to retire_segment() is still part of the log. REQUIRES: ready.
  [[nodiscard]] bool has_retired_segment() const {
    return segment_starts_.front().segment <= last_retired_segment_;
  }

  void check_invariants() const;

 private:
  void fail(std::string message, bool disk);
  void check_recovery_result(Output out);
  void begin_incarnation(Output out);
  void write_recovery_batch(Output out);
  void on_batch_durable(u64 up_to, Output out);
  void on_metadata_durable(Output out);
  void on_recovery_batch_durable(Output out);
  void become_ready(Output out);
  void make_next_segment(Output out);
  bool ensure_segment_space(Output out);
  void maybe_write_batch(LogIndex commit, Output out);
  void maybe_write_sync_marker(Instant now, LogIndex commit, Output out);
  void record_entry_locations();
  void on_manifest_edit_durable();
  void end_damage_scan();
  void remove_leftovers_for_space(Output out);
  void make_segment(u64 preferred_bytes, u64 body_bytes, u64 base_index,
                    unsigned missing_meta_files_mask, Output out);
  [[nodiscard]] BatchContext batch_context(LogIndex commit) const;
  [[nodiscard]] SegmentHeader next_segment_header(u64 bytes) const;
  [[nodiscard]] bool stopped() const {
    if (state_ == StoreState::refusing) return !is_scanning_damage_ && !damage_scan_result_;
    return state_ == StoreState::failed;
  }

  StoreOptions options_;
  StoreState state_ = StoreState::opening;
  bool disk_failed_ = false;
  std::string reason_;
  std::optional<Corruption> detected_corruption_;  // the corruption found, while `refusing`
  Recovery recovery_;
  Recovered recovered_;
  MetaWriter meta_;
  SegmentRotator rotation_;
  Writer writer_;
  LogEndWriter log_end_;
  EntryTable entries_;
  EntryCache cache_;
  u64 ticket_ = 0;
  LogIndex durable_index_;
  std::optional<Instant> sync_marker_due_at_;
  std::vector<DurableDerivedRecord> newly_durable_derived_records_;
  bool derived_flush_requested_ = false;      // derived records must be written without delay
  std::vector<SegmentStart> segment_starts_;  // one per uncompacted segment
  Manifest durable_manifest_;  // the durable manifest as of the last snapshot or startup
  u64 completed_snapshot_count_ = 0;
  u64 pending_manifest_generation_ = 0;  // manifest generation that edit() is writing; 0 if none
  bool installing_ = false;
  bool has_removed_leftovers_ = false;  // by remove_leftovers_for_space()
  std::vector<u64> recently_merged_files_;
  SegmentSizes segment_size_limits_;
  bool is_scanning_damage_ = false;
  std::optional<DamageScan> damage_scan_result_;
  RecordLocation last_reported_corrupt_record_;
  u64 last_retired_segment_ = 0;  // highest segment passed to retire_segment()
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), state_, disk_failed_, reason_, detected_corruption_,
                recovery_, recovered_, meta_, rotation_, writer_, log_end_, entries_, cache_,
                ticket_, durable_index_, sync_marker_due_at_, newly_durable_derived_records_,
                derived_flush_requested_, segment_starts_, durable_manifest_,
                completed_snapshot_count_, pending_manifest_generation_, installing_,
                has_removed_leftovers_, recently_merged_files_, segment_size_limits_,
                is_scanning_damage_, damage_scan_result_, last_reported_corrupt_record_,
                last_retired_segment_);
};

}  // namespace snowflk::bitcask

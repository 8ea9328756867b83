// The log of a node: what is durable, what is in flight, what was found at the start.
//
// Owns the directory: metadata, manifest, segments. Disk operations leave through Output; their
// results arrive through on_done, on_refused and on_read. The store does not know Raft: an entry is
// an index, a term, a kind and bytes. The parts: recovery.hpp reads a directory, writer.hpp gathers
// and cuts batches, hard_state.hpp writes metadata, rotation.hpp makes segments, entry_table.hpp
// and entry_cache.hpp find entries.
//
//   store.cpp         what happens, and changes of the log
//   store_read.cpp    reads
//   store_files.cpp   snapshots: which files count, and where the log begins
//   store_survey.cpp  a damaged directory: what is left of it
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
#include "core/bitcask/io/disk.hpp"
#include "core/bitcask/io/events.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/bitcask/log/entry_cache.hpp"
#include "core/bitcask/log/hard_state.hpp"
#include "core/bitcask/log/log_end_writer.hpp"
#include "core/bitcask/log/rotation.hpp"
#include "core/bitcask/log/writer.hpp"
#include "core/bitcask/recovery/damaged_batch.hpp"
#include "core/bitcask/recovery/recovery.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(
    StoreState,
    opening,   // it reads the directory, or begins an incarnation
    ready,     // the node may take part in the cluster
    refusing,  // rot was found: it never appends or truncates again; reason() says what
    failed     // this incarnation is over: a disk error, or a directory that this node may not use
);

/// A snapshot that is ready to count (core/bitcask/compaction/snapshots.hpp).
struct SnapshotEdit {
  LogIndex index;                    // the state after this entry
  std::vector<ManifestFile> hints;   // new ones, to be read after the others
  bool replaces_hints = false;       // the earlier ones are useless
  std::vector<ManifestFile> merged;  // new ones
  std::vector<u64> useless;          // data_file() of each: its records lie elsewhere by now
  LogIndex needed{UINT64_MAX};       // entries after this one stay in the log
  std::size_t segments_kept = 0;     // and so many sealed segments
  KeyCount key_count{};
  bool drops_last_hint = false;  // The last of the earlier hints has only a state.
};

/// Bounds for a disk with little room, in bytes. A batch that needs a larger segment gets one.
struct SegmentSizes {
  u64 most = UINT64_MAX;      // of a new segment
  u64 least = UINT64_MAX;     // of one that is made instead, if there is no room
  u64 gathered = UINT64_MAX;  // of entries that wait for their batch
  u64 headroom = 0;  // that a new segment or merged file must leave for a snapshot or a start
  SNOWFLK_STATE(most, least, gathered, headroom);
};

/// What is left of a damaged directory.
struct Survey {
  Meta meta;
  unsigned missing_meta = 0;         // files, as bits
  unsigned hiding_meta = 0;          // likewise
  bool log_is_intact = false;        // the manifest too, and all its files are there
  bool rot_is_in_log = false;        // not in a file that only the snapshot needs
  std::vector<BatchExtent> batches;  // that are damaged or have entries; in their order
  SNOWFLK_STATE(meta, missing_meta, hiding_meta, log_is_intact, rot_is_in_log, batches);
};

/// A copyable value. The bytes of a Write stay in place until it is done, as long as the store
/// lives. A Write never points into a copy of the store: the copy has its own bytes.
class Store {
 public:
  /// After this time without writes the last batch gets a witness.
  static constexpr Duration kWitnessAfter = milliseconds(50);

  /// REQUIRES: the ranges of StoreOptions.
  explicit Store(const StoreOptions& options);

  // ---- What happens -----------------------------------------------------------------------

  /// Begins to read the directory. Called once. `files`: all files in it whose names
  /// parse_file_name() knows.
  void open(std::span<const FoundFile> files, Output out);
  void on_done(Lane lane, u64 up_to, Output out);
  void on_refused(Lane lane, u64 sequence, DiskError error, Output out);
  /// False: recovery did not ask for this read, but the node did (read_payload, read_record).
  bool on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Output out);
  /// Called at the end of each step of the node. Writes the gathered changes, if nothing is in
  /// flight, and does what is due. `commit`: the commit index that the node knows; it never
  /// decreases.
  void flush(Instant now, LogIndex commit, Output out);
  /// The latest time for the next flush(); kNever if it only waits for the disk.
  [[nodiscard]] Instant deadline() const;
  /// Prepares a shutdown: can_append() turns false, and the end of the log is recorded as soon as
  /// it is durable. No effect if the store keeps no LOG_END.
  void close();
  [[nodiscard]] const LogEndWriter& log_end() const { return log_end_; }

  [[nodiscard]] StoreState state() const { return state_; }
  /// Why it refuses or failed, in one sentence: the file, the offset, the finding, the rule.
  [[nodiscard]] const std::string& reason() const { return reason_; }
  /// Where rot was found, and by which rule. Null unless the store refuses.
  [[nodiscard]] const Rot* rot() const { return rot_ ? &*rot_ : nullptr; }
  /// Whether it failed because of the disk, so that a restart may help, and not because of what the
  /// directory holds.
  [[nodiscard]] bool disk_failed() const { return disk_failed_; }

  /// What the directory held. REQUIRES: ready; forget_recovered() was not called.
  [[nodiscard]] const Recovered& recovered() const;
  /// Frees the entries in recovered(), once the node has copied them.
  void forget_recovered();

  // ---- Changes; REQUIRES of all: ready ------------------------------------------------------

  /// The number of the last change. Changes are numbered 1, 2, 3 …
  [[nodiscard]] u64 ticket() const { return ticket_; }
  /// Every change up to this one is durable, or a later durable one has undone it.
  [[nodiscard]] u64 durable_ticket() const;

  /// REQUIRES: index == last_index() + 1; payload.size() <= kBatchBytesMax; kind != 0. Copies
  /// `payload`. Returns the ticket. can_append() need not be true.
  u64 append(LogIndex index, Term term, u8 kind, WallTime time, Bytes payload);
  /// Entries from `from` on are gone. REQUIRES: 1 <= from; none of them is committed.
  u64 truncate(LogIndex from);
  /// REQUIRES: the term does not decrease, and within a term a vote does not change.
  u64 set_hard_state(Term term, NodeId vote);
  /// The directory has files with ids; the metadata say so from now on.
  void set_has_ids();
  /// From now on, the log needs a program that knows this format of the metadata. No effect if it
  /// does already.
  void need_format(u16 format);
  /// A value that the entry at `index` computed; `sub` numbers the values of one entry. It is
  /// written with the next batch, without an fsync or a ticket of its own: until it is durable it
  /// can be computed again. REQUIRES: index <= durable_index().
  void add_derived(LogIndex index, u32 sub, Bytes key, Bytes value);
  /// The bytes of the derived records that wait for a batch.
  [[nodiscard]] u64 derived_load() const { return writer_.gather().derived_load(); }

  /// Whether an entry of `bytes` would be written without a long wait. False when the disk is full
  /// or cannot keep up.
  [[nodiscard]] bool can_append(u64 bytes) const;

  // ---- Snapshots; REQUIRES of all: ready ----------------------------------------------------

  /// The node that the directory belongs to.
  [[nodiscard]] Identity identity() const {
    return {.cluster = options_.cluster, .node = options_.node};
  }
  /// The snapshot that counts; 0: there is none.
  [[nodiscard]] LogIndex snapshot() const { return counted_.snapshot; }
  /// How many snapshots have taken effect, including the one found at the start.
  [[nodiscard]] u64 snapshots() const { return snapshots_; }
  /// The files that count, and the snapshot that they hold.
  [[nodiscard]] const Manifest& counted() const { return counted_; }
  /// The same, or what will count soon.
  [[nodiscard]] const Manifest& manifest() const { return rotation_.manifest(); }
  /// How many segments the log takes, besides the one that is written.
  [[nodiscard]] std::size_t sealed_segments() const { return starts_.size() - 1; }
  [[nodiscard]] const NodeBounds& bounds() const { return options_.bounds; }
  [[nodiscard]] u64 entropy() const { return options_.entropy; }
  /// The usual size of a new segment.
  [[nodiscard]] u64 segment_bytes() const { return std::min(options_.segment_bytes, sizes_.most); }
  /// So many bytes of a snapshot or a merge are handled at once: 256 KiB with segments of 64 MiB.
  [[nodiscard]] u64 portion_bytes() const {
    return std::max(kBlockBytes, options_.segment_bytes / 256);
  }
  /// The next number for a new file.
  [[nodiscard]] u64 next_number() const { return rotation_.next_segment(); }
  /// A number for a new merged file or hint.
  u64 take_number() { return rotation_.take_number(); }
  /// `file` was made, and no manifest will list it: it is removed soon.
  void discard(FileId file) { rotation_.discard(file); }
  /// Until release_files(), no file of the snapshot is removed, even if it counts no more.
  void hold_files();
  void release_files() { rotation_.hold({}); }
  /// Whether a held file is obsolete, and would otherwise have been removed.
  [[nodiscard]] bool withholds_files() const { return rotation_.withholds(); }
  /// The bytes of the last `count` sealed segments. REQUIRES: count <= sealed_segments().
  [[nodiscard]] u64 bytes_of_sealed(std::size_t count) const;
  /// The bytes of the listed files, without the segments that are still written. Also of a survey.
  [[nodiscard]] u64 stored_bytes() const;
  /// Whether no other change of the manifest is under way.
  [[nodiscard]] bool can_edit() const { return edited_ == 0 && rotation_.can_edit(); }
  /// How many segments a snapshot up to `covered` would let leave the log, if so many sealed ones
  /// are kept.
  [[nodiscard]] std::size_t leaving_segments(LogIndex covered, std::size_t kept) const;
  /// Makes the snapshot count. All files are durable, and so is what they name. Segments that the
  /// snapshot covers leave the log then. REQUIRES: can_edit().
  void edit(const SnapshotEdit& snapshot, Output out);
  /// Replaces all that the directory holds by the snapshot of another node. Then the store is over,
  /// and a new one must open the directory. REQUIRES: at_rest().
  void install(const SnapshotEdit& snapshot, Output out);
  [[nodiscard]] bool at_rest() const;
  /// Whether install() has taken effect.
  [[nodiscard]] bool installed() const { return installing_ && edited_ == 0; }
  /// Makes the store write computed values soon, even if there is nothing else to write.
  void hurry() { hurries_ = writer_.gather().has_derived(); }
  /// Whether a merge has removed the record there, so that its key is elsewhere or gone.
  [[nodiscard]] bool was_merged(const RecordLocation& location) const;

  // ---- A full disk --------------------------------------------------------------------------

  void set_sizes(const SegmentSizes& sizes) {
    sizes_ = sizes;
    if (state_ == StoreState::ready) rotation_.set_headroom(sizes.headroom);
  }
  [[nodiscard]] const SegmentSizes& sizes() const { return sizes_; }
  /// Whether the disk has refused a file of the log, even a small one.
  [[nodiscard]] bool lacks_space() const { return rotation_.lacks_space(); }
  /// Tries again to create the refused file: there may be room now.
  void retry() { rotation_.retry(); }

  // ---- A damaged directory; REQUIRES of all: refusing ---------------------------------------

  /// Forgets the log, and reads the directory again. After that, the files of a snapshot can be
  /// made as in a store that is ready. REQUIRES: no disk operation is under way.
  void begin_survey(std::span<const FoundFile> files, Output out);
  [[nodiscard]] bool is_surveying() const { return surveying_; }
  /// Null until it is complete.
  [[nodiscard]] const Survey* survey() const { return survey_ ? &*survey_ : nullptr; }
  /// As install(). `term`: of the snapshot's last entry. REQUIRES: survey(); at_rest().
  void replace(const SnapshotEdit& snapshot, Term term, Output out);

  // ---- What is known ------------------------------------------------------------------------

  /// Programs that do not know this format of the metadata refuse the directory.
  [[nodiscard]] u16 format() const { return meta_.durable().format; }
  [[nodiscard]] u16 newest_format() const { return options_.meta_format; }
  /// Entries up to this one are no part of the log any more.
  [[nodiscard]] LogIndex floor() const { return entries_.floor(); }

  [[nodiscard]] LogIndex last_index() const { return entries_.last_index(); }
  /// The stamp that the entry was appended with. REQUIRES: 1 <= index <= last_index().
  [[nodiscard]] WallTime time_at(LogIndex index) const;
  /// The checksum of its payload. REQUIRES: the same.
  [[nodiscard]] u32 crc_at(LogIndex index) const { return entries_.at(index).crc; }
  /// Whether an entry of `bytes` has no room because the disk is too full for a new segment.
  [[nodiscard]] bool out_of_space(u64 bytes) const;
  /// Whether nothing was written for a while: the last batch is a witness.
  [[nodiscard]] bool is_quiet() const { return !writer_.unwitnessed(); }
  /// The last batch that this process has synced. No witness on the disk may say so yet.
  [[nodiscard]] BatchId synced() const;
  /// All entries of the log up to this one are durable.
  [[nodiscard]] LogIndex durable_index() const { return durable_index_; }
  /// Derived records that became durable by the last on_done; valid until the next.
  [[nodiscard]] std::span<const DerivedDurable> derived_durable() const;

  /// The payload, if it is in memory. Borrowed until the next call that is not const. An entry that
  /// is not durable is always in memory. REQUIRES: 1 <= index <= last_index().
  [[nodiscard]] std::optional<Bytes> payload(LogIndex index) const;
  /// Reads the payload from disk; check_payload checks the result. REQUIRES: index <= durable.
  DiskReadId read_payload(LogIndex index, Output out) const;
  /// Copies the payload from `read`, if those are the bytes that were written. REQUIRES: as
  /// read_payload; payload.size() is the entry's.
  std::expected<void, ReadFault> check_payload(LogIndex index, Bytes read,
                                               MutableBytes payload) const;
  /// Where the payload is. Do not pack() it: its length is exact, and pack() needs a rounded one.
  /// REQUIRES: as read_payload.
  [[nodiscard]] RecordLocation payload_location(LogIndex index) const;

  /// The location of the record that starts at `offset` in the payload and has `bytes`. REQUIRES:
  /// index <= durable_index(); offset is a multiple of 8.
  [[nodiscard]] RecordLocation record_location(LogIndex index, u32 offset, u32 bytes) const;
  DiskReadId read_record(const RecordLocation& location, Output out) const;
  /// Decodes the record in `read`, from which it is borrowed. A record of any other place is
  /// refused.
  [[nodiscard]] std::expected<RecordView, ReadFault> check_record(const RecordLocation& location,
                                                                  Bytes read) const;
  /// The bytes at `location` were durable and are damaged: the store writes no more and refuses.
  void refuse_rotten(const RecordLocation& location, Output out);
  void refuse_rotten(FileId file, u64 offset, Output out);
  /// The same for data that are wrong as a whole. `why` becomes the reason().
  void refuse_all(std::string_view rule, std::string why);
  /// The same for a directory whose data are about to be dropped (data_drop.hpp).
  void refuse_dropped();
  /// The record at `location` is damaged, and the store goes on. A repeated report has no effect.
  void report_rotten(const RecordLocation& location, Output out);
  /// If the log has this file, it is to leave the log soon. No further batch goes into it.
  void retire(u64 number);
  /// Whether the log still has such a file. REQUIRES: ready.
  [[nodiscard]] bool is_retiring() const { return starts_.front().segment <= retired_; }

  void check_invariants() const;

 private:
  void fail(std::string why, bool disk);
  void after_recovery(Output out);
  void begin_incarnation(Output out);
  void write_rehome(Output out);
  void after_batch(u64 up_to, Output out);
  void after_meta(Output out);
  void after_rehome(Output out);
  void become_ready(Output out);
  void make_next_segment(Output out);
  bool find_room(Output out);
  void cut(LogIndex commit, Output out);
  void witness(Instant now, LogIndex commit, Output out);
  void place_entries();
  void after_edit();
  void end_survey();
  void make_segment(u64 usual, u64 body_bytes, u64 base_index, unsigned missing_meta, Output out);
  [[nodiscard]] BatchContext context(LogIndex commit) const;
  [[nodiscard]] SegmentHeader next_header(u64 bytes) const;
  [[nodiscard]] bool stopped() const {
    if (state_ == StoreState::refusing) return !surveying_ && !survey_;
    return state_ == StoreState::failed;
  }

  StoreOptions options_;
  StoreState state_ = StoreState::opening;
  bool disk_failed_ = false;
  std::string reason_;
  std::optional<Rot> rot_;  // refusing: what was found
  Recovery recovery_;
  Recovered recovered_;
  MetaWriter meta_;
  Rotation rotation_;
  Writer writer_;
  LogEndWriter log_end_;
  EntryTable entries_;
  EntryCache cache_;
  u64 ticket_ = 0;
  LogIndex durable_index_;
  std::optional<Instant> witness_at_;
  std::vector<DerivedDurable> derived_durable_;
  bool hurries_ = false;              // see hurry()
  std::vector<SegmentStart> starts_;  // of the log's segments
  Manifest counted_;
  u64 snapshots_ = 0;
  u64 edited_ = 0;  // the manifest that edit() has begun to write; 0: none
  bool installing_ = false;
  std::vector<u64> was_merged_;  // the last files whose records were merged
  SegmentSizes sizes_;
  bool surveying_ = false;
  std::optional<Survey> survey_;
  RecordLocation reported_;  // last, by report_rotten()
  u64 retired_ = 0;          // the last segment that retire() has named
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), state_, disk_failed_, reason_, rot_, recovery_,
                recovered_, meta_, rotation_, writer_, log_end_, entries_, cache_, ticket_,
                durable_index_, witness_at_, derived_durable_, hurries_, starts_, counted_,
                snapshots_, edited_, installing_, was_merged_, sizes_, surveying_, survey_,
                reported_, retired_);
};

}  // namespace snowflk::bitcask

// Merging (Bitcask's compaction) reclaims space by copying live records out of mostly dead files.
//
// merge_choice.hpp selects the input files. A record is live if the keydir points to it, so a merge
// never interprets commands. Live records are copied to a new file, which is synced and read back
// before the keydir is updated. The input files are removed by the next snapshot; until then,
// recovery still uses them.
//
// Older hint formats omit the sizes of small records. A candidate file with such records is first
// read to learn their sizes, and then all files are measured again.
//
// The work is done in small increments. Readers never wait, because the old and the new location
// hold the same record.
#pragma once

#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/compaction/merge_choice.hpp"
#include "core/bitcask/compaction/snapshots.hpp"
#include "core/bitcask/io/file_writer.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(MergeStep, idle,
             measuring,  // sums the live bytes of each file
             marking,    // collects the records to copy
             sorting,    // sorts the collected records by location
             sizing,     // reads records of unknown size, instead of copying
             copying,
             checking,  // reads the new file back to verify it
             naming,    // looks up the keys of corrupt records
             moving     // points the keydir at the new file
);

class Merger {
 public:
  [[nodiscard]] MergeStep step() const { return step_; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }
  /// Looks for files that are worth merging; see MergePolicy. REQUIRES: step() is idle.
  void begin(const Records& records, const Store& store, bool merge_aggressively,
             u64 copy_bytes_max);
  /// Whether begin() is worth calling again, because many records have died or copying was
  /// postponed.
  [[nodiscard]] bool needs_remeasuring(const Records& records) const {
    return copying_postponed_ || records.dead_bytes() > remeasure_at_dead_bytes_;
  }
  /// Does a bounded amount of work. Returns true if it should be called again immediately.
  bool make_progress(Instant now, Records& records, Store& store, Output out);
  /// When the rate limiter allows the merge to resume; `kNever` if it is not throttled.
  [[nodiscard]] Instant deadline() const { return is_throttled_ ? throttled_until_ : kNever; }
  /// Handles a completed read. Returns `unrelated_read` if this object did not issue it.
  ReadStatus on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Records& records,
                     Store& store, Output out);
  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const RecordLocation& corrupt_location() const { return corrupt_record_location_; }
  /// Skips the corrupt record; its key will be marked as lost. REQUIRES: on_read()
  /// reported corruption.
  void skip_corrupt_record();

  /// Whether some keys point into a file that is not yet in ready(). A snapshot taken now would
  /// omit that file from the manifest, and recovery would delete it.
  [[nodiscard]] bool is_partly_relocated() const {
    return step_ == MergeStep::moving && next_relocation_ != 0;
  }
  /// The files that the next snapshot must add to and remove from the manifest.
  [[nodiscard]] const MergedFiles& ready() const { return merge_results_; }
  MergedFiles take_results();

  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_disk_error(u64 sequence, DiskError error) { return file_.on_disk_error(sequence, error); }

 private:
  struct Relocation {
    u64 from = 0;  // packed location in the input file
    u64 to = 0;    // new packed location; 0 if the record was not copied
    std::size_t key_at = 0;
    std::size_t key_bytes = 0;
    SNOWFLK_STATE(from, to, key_at, key_bytes);
  };

  [[nodiscard]] FileUsage* usage_of(u64 number);
  void measure_next_table(const Keydir& keys);
  void restart_measuring();
  void choose_inputs(const NodeBounds& bounds);
  void collect_live_records(const Keydir& keys, u64 records_max);
  bool sort(u64 moves_max);
  bool read_record_sizes(Instant now, const Store& store, Output out);
  bool throttle(Instant now, u64 bytes);
  void start_copying(Store& store, Output out);
  void advance_copy(Instant now, const Store& store, Output out);
  void issue_read(const Store& store, Output out);
  ReadStatus copy_live_records(Bytes bytes, const Records& records, Store& store, Output out);
  void save_key(Relocation& relocation, Bytes key);
  ReadStatus on_failed_read(const RecordLocation& location, ReadFault fault, Store& store,
                            Output out);
  ReadStatus verify_read_back(Bytes bytes, Store& store, Output out);
  void issue_read_back(Output out);
  void start_relocating();
  void find_corrupt_keys(const Keydir& keys);
  bool relocate_keys(Records& records, const NodeBounds& bounds);
  void finish(bool merge_output, const NodeBounds& bounds);
  void abort_merge(Store& store);

  MergeStep step_ = MergeStep::idle;
  MergePolicy merge_policy_;
  /// File usage is measured again once `Records::dead_bytes()` exceeds this.
  u64 remeasure_at_dead_bytes_ = UINT64_MAX;
  Instant throttled_until_{INT64_MIN};  // earliest time that the rate limit allows
  bool is_throttled_ = false;           // throttled until `throttled_until_`
  bool copying_postponed_ = false;
  bool is_sizing_pass_ = false;         // this pass only learns record sizes, and copies nothing
  std::vector<FileUsage> file_usages_;  // space usage per data file, ascending by file number
  std::size_t next_keydir_table_ = 0;
  std::vector<Relocation> relocations_;
  std::vector<std::byte> keys_;           // concatenated keys of `relocations_`
  std::size_t next_relocation_ = 0;       // next index into `relocations_`
  std::size_t read_relocations_end_ = 0;  // end of the `relocations_` covered by the current read
  DiskRead read_;
  bool reading_ = false;
  ReadRetries read_retry_state_;
  RecordLocation corrupt_record_location_;  // the corrupt record that on_read() last reported
  RecordLocation corrupt_record_mark_;      // what replaces it if it is skipped
  FileWriter file_;
  std::vector<std::byte> unwritten_output_;  // output bytes not yet written
  u32 written_crc_ = 0;                      // CRC of the bytes written
  u32 read_crc_ = 0;                         // CRC of the bytes read back
  MergedFiles merge_results_;
  SNOWFLK_STATE(step_, merge_policy_, remeasure_at_dead_bytes_, throttled_until_, is_throttled_,
                copying_postponed_, is_sizing_pass_, file_usages_, next_keydir_table_, relocations_,
                keys_, next_relocation_, read_relocations_end_, read_, reading_, read_retry_state_,
                corrupt_record_location_, corrupt_record_mark_, file_, unwritten_output_,
                written_crc_, read_crc_, merge_results_);
};

}  // namespace snowflk::bitcask

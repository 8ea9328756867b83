// Merges: copies the records that still count out of files that are mostly dead.
//
// merge_choice.hpp says which files are worth it. Their live records are those that the keydir
// names, so a merge knows records, never commands. They are copied into a new file, which is synced
// and read back before a key is pointed there. The old file is removed by the next snapshot; until
// then, a start uses it.
//
// Hints of earlier formats lack the sizes of small records. A file that may be worth merging is
// first read to learn those sizes, and then all files are measured again.
//
// All work goes in small pieces, and readers never wait: a record is the same in both places.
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
             measuring,  // how much of each file is live
             marking,    // which records are copied
             sorting,    // by their places
             sizing,     // reads them for their sizes instead
             copying,
             checking,  // reads the new file back
             naming,    // looks for the keys of damaged records
             moving     // points the keys there
);

/// A copyable value.
class Merges {
 public:
  [[nodiscard]] MergeStep step() const { return step_; }
  /// Whether the disk may still read from this object's write buffer.
  [[nodiscard]] bool busy() const { return file_.busy(); }
  /// Looks for files that are worth merging; see MergeRules. REQUIRES: step() is idle.
  void begin(const Records& records, const Store& store, bool thorough, u64 room);
  /// Whether another look is worth it: much has died since begin(), or copies were postponed.
  [[nodiscard]] bool is_outdated(const Records& records) const {
    return postponed_ || records.dead_bytes() > outdated_at_;
  }
  /// Does a bounded piece of the work. Returns whether there is more to do at once.
  bool go_on(Instant now, Records& records, Store& store, Output out);
  /// kNever: it waits for nothing but the disk.
  [[nodiscard]] Instant deadline() const { return pauses_ ? next_copy_ : kNever; }
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  ReadStatus on_read(DiskReadId id, std::expected<Bytes, DiskError> bytes, Records& records,
                     Store& store, Output out);
  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const RecordLocation& rotten() const { return rotten_; }
  /// Goes on without that record. Its key gets bitcask::kDamageMark. REQUIRES: on_read returned
  /// rot.
  void skip_rotten();

  /// Whether some keys point into a file that ready() does not have yet. A snapshot of these keys
  /// would not list that file, and the next start would remove it.
  [[nodiscard]] bool is_half_moved() const { return step_ == MergeStep::moving && next_ != 0; }
  /// What the next snapshot is to list and to remove.
  [[nodiscard]] const MergedFiles& ready() const { return ready_; }
  MergedFiles take_ready();

  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_refused(u64 sequence, DiskError error) { return file_.on_refused(sequence, error); }

 private:
  struct Move {
    u64 from = 0;  // packed locations
    u64 to = 0;    // 0: not copied
    std::size_t key_at = 0;
    std::size_t key_bytes = 0;
    SNOWFLK_STATE(from, to, key_at, key_bytes);
  };

  [[nodiscard]] FileUse* use_of(u64 number);
  void measure(const Keydir& keys);
  void measure_again();
  void choose(const NodeBounds& bounds);
  void mark(const Keydir& keys, u64 records_max);
  bool sort(u64 moves_max);
  bool size(Instant now, const Store& store, Output out);
  bool pauses(Instant now, u64 bytes);
  void start_copying(Store& store, Output out);
  void copy(Instant now, const Store& store, Output out);
  void ask(const Store& store, Output out);
  ReadStatus take(Bytes bytes, const Records& records, Store& store, Output out);
  void keep_key(Move& move, Bytes key);
  ReadStatus missed(const RecordLocation& location, ReadFault fault, Store& store, Output out);
  ReadStatus check(Bytes bytes, Store& store, Output out);
  void ask_back(Output out);
  void start_moving();
  void name(const Keydir& keys);
  bool move(Records& records, const NodeBounds& bounds);
  void finish(bool made, const NodeBounds& bounds);
  void give_up(Store& store);

  MergeStep step_ = MergeStep::idle;
  MergeRules rules_;
  u64 outdated_at_ = UINT64_MAX;  // the Records::dead_bytes() at which to look again
  Instant next_copy_{INT64_MIN};  // by the rate limit
  bool pauses_ = false;           // it waits for next_copy_
  bool postponed_ = false;
  bool sizes_ = false;         // The records stay where they are, and get their sizes.
  std::vector<FileUse> uses_;  // ascending by number
  std::size_t table_ = 0;      // the next one to visit
  std::vector<Move> moves_;
  std::vector<std::byte> keys_;  // of moves_
  std::size_t next_ = 0;         // the next of moves_
  std::size_t window_end_ = 0;   // of moves_: those that the read covers
  DiskRead read_;
  bool reading_ = false;
  ReadRetries tries_;
  RecordLocation rotten_;
  FileWriter file_;
  std::vector<std::byte> portion_;
  u32 written_crc_ = 0;  // of all bytes written
  u32 read_crc_ = 0;     // of all that were read back
  MergedFiles ready_;
  SNOWFLK_STATE(step_, rules_, outdated_at_, next_copy_, pauses_, postponed_, sizes_, uses_, table_,
                moves_, keys_, next_, window_end_, read_, reading_, tries_, rotten_, file_,
                portion_, written_crc_, read_crc_, ready_);
};

}  // namespace snowflk::bitcask

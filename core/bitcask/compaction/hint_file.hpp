// Writes a keydir to a new hint file incrementally, a few hash tables per step.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/io/file_writer.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

class HintFileWriter {
 public:
  struct Content {
    const Keydir& keys;
    /// The encoded snapshot state other than keys (snapshot_state.hpp); may be empty.
    Bytes state;
    /// The keys modified since the last snapshot, or null if `keys` cannot change during the write.
    /// Modified keys are left to the next hint file, because a snapshot transfer would send a value
    /// twice if both files listed it.
    const Keydir* changed = nullptr;
    const Keydir* expiries = nullptr;
    u64 headroom = 0;  // free space that must remain after the file is created
  };

  /// Returns an upper bound on the file size needed for `content`.
  static u64 max_file_size(const Content& content);

  [[nodiscard]] bool busy() const { return file_.busy(); }
  [[nodiscard]] bool lacks_space() const { return file_.step() == FileWriterState::full; }
  /// Abandons the file and schedules its removal. REQUIRES: !busy().
  void drop(Store& store);
  /// Resets the writer for a new hint file.
  void begin();
  /// Does a bounded amount of work. Returns true if it should be called again immediately.
  bool make_progress(Instant now, const Content& content, Store& store, Output out);
  [[nodiscard]] bool done() const { return file_.step() == FileWriterState::synced; }
  /// The manifest entry and the row count of the finished file. REQUIRES: done().
  [[nodiscard]] ManifestFile manifest_entry() const {
    return {.number = file_.file().number, .bytes = file_.size()};
  }
  [[nodiscard]] u64 rows() const { return written_row_count_; }

  /// When to retry after the disk was full; `kNever` if no retry is pending.
  [[nodiscard]] Instant deadline() const { return retry_at_; }
  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_disk_error(u64 sequence, DiskError error) { return file_.on_disk_error(sequence, error); }

 private:
  void create(const Content& content, Store& store, Output out);
  [[nodiscard]] bool has_unwritten_tables(const Content& content) const;
  void encode_next_table(const Content& content);

  FileWriter file_;
  HintEncoder encoder_{0};
  std::size_t next_keydir_table_ = 0;
  std::size_t next_expiry_table_ = 0;
  u64 written_row_count_ = 0;
  bool all_content_encoded_ = false;
  std::vector<std::byte> unwritten_output_;  // encoded bytes not yet written
  Instant retry_at_ = kNever;
  SNOWFLK_STATE(file_, encoder_, next_keydir_table_, next_expiry_table_, written_row_count_,
                all_content_encoded_, unwritten_output_, retry_at_);
};

}  // namespace snowflk::bitcask

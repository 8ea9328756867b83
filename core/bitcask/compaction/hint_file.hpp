// Writes the places of many keys into a new hint, table by table.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/io/file_writer.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class HintFile {
 public:
  struct Content {
    const Keydir& keys;
    /// The rest of the state (snapshot_state.hpp); empty: the hint has none.
    Bytes state;
    /// Set if keys may change while they are written: those that have changed so far. They are left
    /// to the next hint. If both hints had them, an install would send their values twice.
    const Keydir* changed = nullptr;
    const Keydir* deadlines = nullptr;
  };

  /// A file size that is enough for all rows and the state.
  static u64 bytes_for(const Content& content);

  [[nodiscard]] bool busy() const { return file_.busy(); }
  [[nodiscard]] bool lacks_space() const { return file_.step() == FileStep::full; }
  /// Gives the file up. REQUIRES: !busy().
  void drop(Store& store);
  /// Begins a new hint.
  void begin();
  /// Does a bounded piece of the work. Returns whether there is more to do at once.
  bool go_on(Instant now, const Content& content, Store& store, Output out);
  [[nodiscard]] bool done() const { return file_.step() == FileStep::synced; }
  /// REQUIRES of both: done().
  [[nodiscard]] ManifestFile listed() const {
    return {.number = file_.file().number, .bytes = file_.size()};
  }
  [[nodiscard]] u64 rows() const { return rows_; }

  /// When it tries again on a full disk; kNever: it waits for nothing but the disk.
  [[nodiscard]] Instant deadline() const { return retry_at_; }
  void on_done(u64 up_to, Output out) { file_.on_done(up_to, out); }
  bool on_refused(u64 sequence, DiskError error) { return file_.on_refused(sequence, error); }

 private:
  void create(const Content& content, Store& store, Output out);
  [[nodiscard]] bool has_tables(const Content& content) const;
  void add_table(const Content& content, u16 format);

  FileWriter file_;
  HintEncoder encoder_{0};
  std::size_t table_ = 0;  // the next one to write
  std::size_t deadline_table_ = 0;
  u64 rows_ = 0;
  bool ended_ = false;              // all is in the file, or in portion_
  std::vector<std::byte> portion_;  // to be written next
  Instant retry_at_ = kNever;
  SNOWFLK_STATE(file_, encoder_, table_, deadline_table_, rows_, ended_, portion_, retry_at_);
};

}  // namespace snowflk::bitcask

// Reads a snapshot's hints at a start, and gives them to the state machine.
#pragma once

#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/fetch.hpp"
#include "core/node/snapshot/snapshot_state.hpp"

namespace snowflk::node {

/// A copyable value.
class Restore {
 public:
  /// Begins to read the hints that the store's manifest lists. `files`: those of the directory.
  /// REQUIRES: the store is ready.
  void begin(const bitcask::Store& store, std::span<const bitcask::FoundFile> files,
             const Options& options, machine::Replica& replica, bitcask::Output out);
  [[nodiscard]] bool begun() const { return begun_; }
  /// Whether the state machine is as the snapshot has it. Without a snapshot, that is at once.
  [[nodiscard]] bool done() const { return begun_ && next_ == hints_.size(); }
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              machine::Replica& replica, bitcask::Output out);

  /// The file that is damaged. REQUIRES: on_read returned rot.
  [[nodiscard]] bitcask::FileId rotten() const { return read_.file; }
  /// Why the machine refuses a snapshot that is intact; empty: it does not. on_read returns failed
  /// then.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

  // REQUIRES of all: done(). Without a snapshot, all are zero or empty.
  /// Whether a hint was lost or damaged, so that its copy was read (hint_copies.hpp).
  [[nodiscard]] bool used_copy() const { return used_copy_; }
  [[nodiscard]] bool last_hint_lacks_rows() const { return !hints_.empty() && !has_rows_; }
  [[nodiscard]] LogIndex index() const { return index_; }
  [[nodiscard]] WallTime stamp() const { return stamp_; }
  [[nodiscard]] LogIndex version_since() const { return version_since_; }
  [[nodiscard]] u16 version() const { return version_; }
  [[nodiscard]] const std::vector<raft::TermRun>& terms() const { return terms_; }
  [[nodiscard]] const DirectoryTable& directories() const { return directories_; }
  [[nodiscard]] const std::optional<raft::Configured>& configured() const { return configured_; }

 private:
  struct Hint {
    u64 number = 0;
    u64 bytes = 0;
    bitcask::FileKind kind = bitcask::FileKind::hint;  // of the file that is read
    bool has_copy = false;                             // that was not tried yet
    SNOWFLK_STATE(number, bytes, kind, has_copy);
  };

  bool turn_to_copy(Hint& hint);
  bitcask::ReadStatus read_all_copies(bitcask::Output out);
  void ask(bitcask::Output out);
  void read_file(bitcask::Output out);
  bitcask::ReadStatus missed(bitcask::ReadFault fault, bitcask::Output out);
  [[nodiscard]] bool take(Bytes bytes, machine::Replica& replica);
  [[nodiscard]] bool take_state(Bytes bytes, machine::Replica& replica);

  bool begun_ = false;
  bool used_copy_ = false;
  bool has_rows_ = false;  // of the hint that is read
  u16 first_version_ = 0;
  std::vector<NodeId> founders_;
  std::string refusal_;
  u32 keys_ = 0;       // that the manifest counts
  u64 deadlines_ = 0;  // that the state counts
  LogIndex snapshot_;  // that the manifest names
  std::vector<Hint> hints_;
  std::size_t next_ = 0;  // the hint that is read
  bitcask::DiskRead read_;
  bitcask::ReadRetries tries_;
  bitcask::HintDecoder decoder_;
  LogIndex index_;
  WallTime stamp_;
  LogIndex version_since_;
  u16 version_ = 0;
  std::vector<raft::TermRun> terms_;
  DirectoryTable directories_;
  std::optional<raft::Configured> configured_;
  SNOWFLK_STATE(begun_, used_copy_, has_rows_, first_version_, founders_, refusal_, keys_,
                deadlines_, snapshot_, hints_, next_, read_, tries_, decoder_, index_, stamp_,
                version_since_, version_, terms_, directories_, configured_);
};

}  // namespace snowflk::node

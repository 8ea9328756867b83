// Restores the state machine from the snapshot's hint files at startup.
#pragma once

#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/replica.hpp"
#include "core/node/apply/value_loader.hpp"
#include "core/node/snapshot/snapshot_state.hpp"

namespace snowflk::node {

class Restore {
 public:
  /// Starts reading the hint files listed in the manifest. `files` is the directory listing.
  /// REQUIRES: the store is ready.
  void begin(const bitcask::Store& store, std::span<const bitcask::FoundFile> files,
             const Options& options, machine::Replica& replica, bitcask::Output out);
  [[nodiscard]] bool begun() const { return begun_; }
  /// Whether the restore has finished. True right after begin() if there is no snapshot.
  [[nodiscard]] bool done() const { return begun_ && next_ == hints_.size(); }
  /// Handles a completed disk read. Returns `not_mine` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              machine::Replica& replica, bitcask::Output out);

  /// The corrupt file. REQUIRES: on_read() reported corruption.
  [[nodiscard]] bitcask::FileId corrupt_location() const { return read_.file; }
  /// Why the state machine rejected an intact snapshot, in which case on_read() returns `failed`.
  /// Otherwise empty.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

  // The following accessors require done(). Without a snapshot, they return zero or empty values.
  /// Whether a hint file was missing or corrupt, so that its copy was read (hint_copies.hpp).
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
    bitcask::FileKind kind = bitcask::FileKind::hint;  // the original or its copy
    bool has_copy = false;                             // an untried copy exists
    SNOWFLK_STATE(number, bytes, kind, has_copy);
  };

  bool fall_back_to_copy(Hint& hint);
  bitcask::ReadStatus read_all_copies(bitcask::Output out);
  void read_next_range(bitcask::Output out);
  void read_file(bitcask::Output out);
  bitcask::ReadStatus on_failed_read(bitcask::ReadFault fault, bitcask::Output out);
  [[nodiscard]] bool decode_hint_bytes(Bytes bytes, machine::Replica& replica);
  [[nodiscard]] bool load_state(Bytes bytes, machine::Replica& replica);

  bool begun_ = false;
  bool used_copy_ = false;
  bool has_rows_ = false;  // the current hint file has at least one row
  u16 first_version_ = 0;
  std::vector<NodeId> founders_;
  std::string refusal_;
  u32 keys_ = 0;       // expected key count, from the manifest
  u64 deadlines_ = 0;  // expected number of keys with an expiry, from the snapshot state
  LogIndex snapshot_;  // expected snapshot index, from the manifest
  std::vector<Hint> hints_;
  std::size_t next_ = 0;  // index of the hint file being read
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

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
  [[nodiscard]] bool begun() const { return restore_started_; }
  /// Whether the restore has finished. True right after begin() if there is no snapshot.
  [[nodiscard]] bool done() const { return restore_started_ && current_hint_ == hints_.size(); }
  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              machine::Replica& replica, bitcask::Output out);

  /// The corrupt file. REQUIRES: on_read() reported corruption.
  [[nodiscard]] bitcask::FileId corrupt_location() const { return read_.file; }
  /// Why the state machine rejected an intact snapshot, in which case on_read() returns `failed`.
  /// Otherwise empty.
  [[nodiscard]] const std::string& refusal() const { return load_error_; }

  // The following accessors require done(). Without a snapshot, they return zero or empty values.
  /// Whether a hint file was missing or corrupt, so that its copy was read (hint_copies.hpp).
  [[nodiscard]] bool used_hint_copy() const { return used_hint_copy_; }
  [[nodiscard]] bool last_hint_has_no_keys() const {
    return !hints_.empty() && !current_hint_has_keys_;
  }
  [[nodiscard]] LogIndex index() const { return index_; }
  [[nodiscard]] WallTime stamp() const { return snapshot_timestamp_; }
  [[nodiscard]] LogIndex version_since() const { return version_activation_index_; }
  [[nodiscard]] u16 version() const { return version_; }
  [[nodiscard]] const std::vector<raft::TermRun>& terms() const { return terms_; }
  [[nodiscard]] const DirectoryTable& directories() const { return directories_; }
  [[nodiscard]] const std::optional<raft::Configured>& configured() const {
    return snapshot_configuration_;
  }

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

  bool restore_started_ = false;
  bool used_hint_copy_ = false;
  bool current_hint_has_keys_ = false;  // the current hint file lists at least one key
  u16 first_version_ = 0;
  std::vector<NodeId> initial_members_;
  std::string load_error_;
  u32 expected_key_count_ = 0;        // expected key count, from the manifest
  u64 expected_expiry_count_ = 0;     // number of keys with an expiry, from the snapshot state
  LogIndex expected_snapshot_index_;  // expected snapshot index, from the manifest
  std::vector<Hint> hints_;
  std::size_t current_hint_ = 0;  // index of the hint file being read
  bitcask::DiskRead read_;
  bitcask::ReadRetries read_retries_;
  bitcask::HintDecoder decoder_;
  LogIndex index_;
  WallTime snapshot_timestamp_;
  LogIndex version_activation_index_;
  u16 version_ = 0;
  std::vector<raft::TermRun> terms_;
  DirectoryTable directories_;
  std::optional<raft::Configured> snapshot_configuration_;
  SNOWFLK_STATE(restore_started_, used_hint_copy_, current_hint_has_keys_, first_version_,
                initial_members_, load_error_, expected_key_count_, expected_expiry_count_,
                expected_snapshot_index_, hints_, current_hint_, read_, read_retries_, decoder_,
                index_, snapshot_timestamp_, version_activation_index_, version_, terms_,
                directories_, snapshot_configuration_);
};

}  // namespace snowflk::node

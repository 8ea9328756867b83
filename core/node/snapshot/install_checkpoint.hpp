// Records how much of a leader's snapshot is durable here, so that the transfer can resume after a
// restart.
//
// A checkpoint is stored as the state section of a hint file that has no keys. The manifest lists
// neither that file nor the files that the checkpoint refers to.
//
//   checkpoint = 0 | sender | index | term | next_part | count of merged files | file*
//   file       = number | bytes        the merged files, then the hints. All fields are u64
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::node {

struct InstallCheckpoint {
  NodeId from{};
  LogIndex index{};  // the last entry that the snapshot includes
  Term term{};
  u64 next_part = 0;  // all earlier chunks are stored in the files below
  std::vector<bitcask::ManifestFile> merged{};
  std::vector<bitcask::ManifestFile> hints{};
  u64 file = 0;  // number of the hint file that holds the checkpoint, or 0; not encoded
  SNOWFLK_STATE(from, index, term, next_part, merged, hints, file);

  /// `merged` and `hints` together.
  [[nodiscard]] std::vector<bitcask::FoundFile> files() const;
};

std::vector<std::byte> encode_checkpoint(const InstallCheckpoint& checkpoint);
/// Returns nullopt if `bytes` is not a valid checkpoint. Safe on arbitrary input.
std::optional<InstallCheckpoint> decode_checkpoint(Bytes bytes);

/// At startup, finds the newest checkpoint among the files that the manifest does not list, and
/// removes the unlisted files that it does not refer to.
class CheckpointSearch {
 public:
  /// `unlisted` holds merged files and hint files, sorted.
  void begin(std::vector<bitcask::FoundFile> unlisted);
  [[nodiscard]] bool active() const { return !unlisted_files_.empty(); }
  /// Returns the checkpoint once it is found.
  std::optional<InstallCheckpoint> make_progress(bitcask::Store& store, bitcask::Output out);
  /// Handles a completed disk read. Returns false if another component issued it.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out) {
    return reader_.on_read(id, bytes, out);
  }

 private:
  bool read_next(bitcask::Output out);
  std::optional<InstallCheckpoint> validate_checkpoint();

  std::vector<bitcask::FoundFile> unlisted_files_;
  std::size_t candidate_file_index_ = 0;  // index of the file being read; counts down
  bitcask::RangeReader reader_;
  SNOWFLK_STATE(unlisted_files_, candidate_file_index_, reader_);
};

}  // namespace snowflk::node

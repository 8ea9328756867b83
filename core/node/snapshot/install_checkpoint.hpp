// How much of a leader's snapshot is durable here, so that an install goes on after a restart.
//
// A checkpoint is the state of a hint without rows. No manifest lists that hint, nor the files that
// it names.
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
  u64 next_part = 0;  // all before it are in these files
  std::vector<bitcask::ManifestFile> merged{};
  std::vector<bitcask::ManifestFile> hints{};
  u64 file = 0;  // the hint that holds the checkpoint; 0: none. Not written
  SNOWFLK_STATE(from, index, term, next_part, merged, hints, file);

  /// `merged` and `hints` together.
  [[nodiscard]] std::vector<bitcask::FoundFile> files() const;
};

std::vector<std::byte> encode_checkpoint(const InstallCheckpoint& checkpoint);
/// Any bytes are allowed.
std::optional<InstallCheckpoint> decode_checkpoint(Bytes bytes);

/// Looks for the newest checkpoint among the files that a start has found unlisted. Removes those
/// that it does not name. A copyable value.
class CheckpointSearch {
 public:
  /// `unlisted`: merged files and hints, ascending.
  void begin(std::vector<bitcask::FoundFile> unlisted);
  [[nodiscard]] bool active() const { return !unlisted_.empty(); }
  /// Returns the checkpoint once it is found.
  std::optional<InstallCheckpoint> go_on(bitcask::Store& store, bitcask::Output out);
  /// False: the read belongs to another part.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out) {
    return reader_.on_read(id, bytes, out);
  }

 private:
  bool read_next(bitcask::Output out);
  std::optional<InstallCheckpoint> claim();

  std::vector<bitcask::FoundFile> unlisted_;
  std::size_t at_ = 0;  // the one that is read; it counts down
  bitcask::RangeReader reader_;
  SNOWFLK_STATE(unlisted_, at_, reader_);
};

}  // namespace snowflk::node

// The files of a directory, as the finished operations have left them.
//
// The driver lists the directory once, at the start. With this, a node can open it again without
// the driver: after it has installed a snapshot, and after a repair.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/ring.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::bitcask {

/// A copyable value.
class Listing {
 public:
  void open(std::span<const FoundFile> files);
  /// To be called for each operation, in order.
  void issued(const DiskOp& op);
  void on_done(Lane lane, u64 up_to);
  void on_refused(Lane lane, u64 sequence);

  /// Whether all operations of `disk` have ended.
  [[nodiscard]] bool is_settled(const DiskRequests& disk) const {
    return ended_[0] == disk.issued(Lane::log) && ended_[1] == disk.issued(Lane::background);
  }
  [[nodiscard]] std::span<const FoundFile> files() const { return files_; }
  /// The size of all files except the reserve's probe, which exists only for a moment.
  [[nodiscard]] u64 bytes() const { return bytes_; }

 private:
  /// Only the background lane changes names.
  struct Change {
    u64 sequence = 0;
    std::optional<FileId> removed{};
    std::optional<FileId> added{};
    u64 size = 0;  // of a new file; a renamed one keeps its own
    SNOWFLK_STATE(sequence, removed, added, size);
  };
  void add(const FoundFile& found);
  /// Returns the size that the file had.
  u64 remove(FileId file);

  std::vector<FoundFile> files_;
  u64 bytes_ = 0;
  Ring<Change> changes_;  // under way
  std::array<u64, kLaneCount> ended_{};
  SNOWFLK_STATE(files_, bytes_, changes_, ended_);
};

}  // namespace snowflk::bitcask

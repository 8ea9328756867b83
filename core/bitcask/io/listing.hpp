// An in-memory directory listing, updated as disk operations complete.
//
// The driver lists the directory only once, at startup. This copy lets the node reopen its store by
// itself after a snapshot install or a repair.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/ring.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

class DirectoryListing {
 public:
  void open(std::span<const FoundFile> files);
  /// Records an issued disk operation. Call for each operation, in order.
  void issued(const DiskOp& op);
  void on_done(Lane lane, u64 up_to);
  void on_disk_error(Lane lane, u64 sequence);

  /// Whether every operation issued through `disk` has completed or failed.
  [[nodiscard]] bool has_no_pending_io(const DiskRequests& disk) const {
    return last_completed_per_lane_[0] == disk.issued(Lane::log) &&
           last_completed_per_lane_[1] == disk.issued(Lane::background);
  }
  [[nodiscard]] std::span<const FoundFile> files() const { return files_; }
  /// The total size of all files, excluding the short-lived free-space probe.
  [[nodiscard]] u64 bytes() const { return bytes_; }

 private:
  /// A pending create, rename or unlink. These are issued only on the background queue.
  struct PendingChange {
    u64 sequence = 0;
    std::optional<FileId> removed{};
    std::optional<FileId> added{};
    u64 size = 0;  // file size; set only for a create
    SNOWFLK_STATE(sequence, removed, added, size);
  };
  void add(const FoundFile& found);
  /// Removes `file` from the listing and returns its size, or 0 if it was not listed.
  u64 remove(FileId file);

  std::vector<FoundFile> files_;
  u64 bytes_ = 0;
  Ring<PendingChange> changes_;  // directory changes that have not completed yet
  std::array<u64, kLaneCount> last_completed_per_lane_{};
  SNOWFLK_STATE(files_, bytes_, changes_, last_completed_per_lane_);
};

}  // namespace snowflk::bitcask

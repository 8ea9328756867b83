// Reads, writes and syncs of regular files, with the disk's delays and errors.
#pragma once

#include <optional>
#include <span>

#include "sim/host/supervisor/calls/call_table.hpp"

namespace snowflk::supervisor {

/// The buffers of one read or write in a process.
class UserBuffers {
 public:
  UserBuffers(const Thread& thread, Address address, std::size_t size);
  /// From an array of iovec.
  static UserBuffers from_vector(const Thread& thread, Address array, u64 count);

  [[nodiscard]] u64 size() const { return size_; }
  /// Returns at most `size_max` bytes from `offset` on.
  [[nodiscard]] std::string read(u64 offset, u64 size_max) const;
  void write(u64 offset, std::string_view bytes) const;

 private:
  [[nodiscard]] std::span<const ByteRange> parts() const {
    return vector_.empty() ? std::span{&single_, 1} : std::span{vector_};
  }

  const Thread* thread_;
  ByteRange single_;  // unless there is a vector
  std::vector<ByteRange> vector_;
  u64 size_ = 0;
};

/// Returns false while the call must block because the disk is slow or stalled. `effect` names it
/// for crash triggers.
bool has_waited_for_disk(Thread& thread, const char* effect);
/// Throws ENOSPC if the disk is full.
void require_space(Hardware& hardware);

/// Without `offset`, these use and move the file's position.
Result read_disk_file(Thread& thread, DiskFile& file, const UserBuffers& buffers,
                      std::optional<u64> offset);
Result write_disk_file(Thread& thread, DiskFile& file, const UserBuffers& buffers,
                       std::optional<u64> offset, bool syncs = false);

/// Syncs the inodes, or the whole disk if there are none.
Result sync_inodes(Thread& thread, std::span<const InodePtr> inodes);

}  // namespace snowflk::supervisor

// Writes the PENDING file (core/bitcask/format/pending.hpp), through which a put survives the end
// of its process before it is in a batch.
#pragma once

#include <vector>

#include "core/bitcask/format/pending.hpp"
#include "real/disk/file_table.hpp"

namespace snowflk::real {

class PendingFile {
 public:
  /// `files` is borrowed for the life of this object.
  PendingFile(FileTable& files, bitcask::FileId file) : files_(files), file_(file) {}
  /// Leaves the file in place.
  ~PendingFile() { unmap(); }
  PendingFile(const PendingFile&) = delete;
  PendingFile& operator=(const PendingFile&) = delete;

  /// Drops all entries; the next ones follow `header`, whose seed is chosen here. Creates the file
  /// with `bytes` bytes if there is none. If that fails, so does append().
  void restart(const bitcask::PendingHeader& header, u64 bytes);
  /// Returns false if the file is full or cannot be written.
  [[nodiscard]] bool append(Bytes payload);
  /// Lets the entries apply to a log that ends as late as `last`.
  [[nodiscard]] std::optional<Failure> extend_to(LogIndex last);
  /// The last index at which the log may end.
  [[nodiscard]] LogIndex last() const { return header_.last; }

  /// Makes the entries durable, if the disk allows.
  void sync();
  void remove();

 private:
  void create(u64 bytes);
  void unmap();
  bool write(u64 offset, Bytes bytes);

  FileTable& files_;
  bitcask::FileId file_;
  u64 size_ = 0;  // 0: there is no file
  u64 end_ = 0;
  bitcask::PendingHeader header_;
  MutableBytes mapping_;  // empty: each entry takes a system call
  std::vector<std::byte> buffer_;
};

}  // namespace snowflk::real

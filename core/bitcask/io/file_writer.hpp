// Writes a new file sequentially, one chunk at a time, on the background disk queue.
//
// sync() makes both the data and the directory entry durable. Until the manifest lists the file, a
// restart deletes it, unless the checkpoint of a snapshot install refers to it.
#pragma once

#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(FileWriterState, closed,
             busy,    // an operation is in flight
             open,    // ready for the next write
             synced,  // the data and the file name are durable
             full     // creation failed for lack of disk space
);

class FileWriter {
 public:
  /// Creates and preallocates the file, provided that `headroom` bytes remain free. REQUIRES:
  /// !busy().
  void create(FileId file, u64 bytes, Output out, u64 headroom = 0);
  /// Appends `chunk`, taking its contents and leaving it empty. REQUIRES: step() is open; the
  /// bytes fit in the preallocated size.
  void write(std::vector<std::byte>& chunk, Output out);
  /// REQUIRES: step() is open.
  void sync(Output out);
  /// Renames the file and syncs the directory. REQUIRES: step() is synced.
  void rename(FileId to, Output out);
  /// Detaches from the file without deleting it. REQUIRES: !busy().
  void close() { step_ = FileWriterState::closed; }

  [[nodiscard]] FileWriterState step() const { return step_; }
  [[nodiscard]] bool busy() const { return step_ == FileWriterState::busy; }
  [[nodiscard]] FileId file() const { return file_; }
  [[nodiscard]] u64 size() const { return size_; }
  /// The file offset of the next write.
  [[nodiscard]] u64 position() const { return position_; }

  /// Handles the completion of background disk operations through sequence number `up_to`.
  void on_done(u64 up_to, Output out);
  /// Handles a failed disk operation. Returns true if it was this file's creation on a full disk.
  /// Any other failure belongs to another component or is fatal.
  bool on_disk_error(u64 sequence, DiskError error);

 private:
  FileWriterState step_ = FileWriterState::closed;
  FileWriterState state_after_operation_ = FileWriterState::closed;
  FileId file_;
  u64 size_ = 0;
  u64 position_ = 0;
  u64 create_operation_ = 0;            // sequence number of the Create
  u64 awaited_disk_operation_ = 0;      // sequence number of the last operation issued
  bool created_with_headroom_ = false;  // oversized to test for free space; must be recreated
  std::vector<std::byte> bytes_;        // buffer of the write in flight
  SNOWFLK_STATE(step_, state_after_operation_, file_, size_, position_, create_operation_,
                awaited_disk_operation_, created_with_headroom_, bytes_);
};

}  // namespace snowflk::bitcask

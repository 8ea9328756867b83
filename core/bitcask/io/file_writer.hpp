// Writes a new file from its start, a portion at a time, through the background lane.
//
// The file's name and its bytes are durable after sync(). Until a manifest lists the file, a start
// removes it, unless the checkpoint of an install names it.
#pragma once

#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

SNOWFLK_ENUM(FileStep, closed,
             busy,    // an operation is under way
             open,    // the next portion can be written
             synced,  // all is durable
             full     // the disk had no room for the file
);

/// A copyable value.
class FileWriter {
 public:
  /// Creates the file with its whole size, if the disk has `headroom` bytes more. REQUIRES: step()
  /// is not busy.
  void create(FileId file, u64 bytes, Output out, u64 headroom = 0);
  /// Writes `portion` after what was written before. Takes its bytes, and leaves it empty.
  /// REQUIRES: step() is open; the portion fits.
  void write(std::vector<std::byte>& portion, Output out);
  /// REQUIRES: step() is open.
  void sync(Output out);
  /// Gives the file another name, durably. REQUIRES: step() is synced.
  void rename(FileId to, Output out);
  /// Forgets the file. REQUIRES: step() is not busy.
  void close() { step_ = FileStep::closed; }

  [[nodiscard]] FileStep step() const { return step_; }
  [[nodiscard]] bool busy() const { return step_ == FileStep::busy; }
  [[nodiscard]] FileId file() const { return file_; }
  [[nodiscard]] u64 size() const { return size_; }
  /// Where the next portion begins.
  [[nodiscard]] u64 position() const { return position_; }

  /// The background lane is done up to `up_to`.
  void on_done(u64 up_to, Output out);
  /// Returns true if the disk had no room for the file. False: the operation belongs to another
  /// part, or its failure ends the incarnation.
  bool on_refused(u64 sequence, DiskError error);

 private:
  FileStep step_ = FileStep::closed;
  FileStep next_ = FileStep::closed;  // busy: what follows
  FileId file_;
  u64 size_ = 0;
  u64 position_ = 0;
  u64 created_by_ = 0;  // the operation
  u64 waits_for_ = 0;
  bool oversized_ = false;        // it was created with the headroom
  std::vector<std::byte> bytes_;  // of the portion that is written
  SNOWFLK_STATE(step_, next_, file_, size_, position_, created_by_, waits_for_, oversized_, bytes_);
};

}  // namespace snowflk::bitcask

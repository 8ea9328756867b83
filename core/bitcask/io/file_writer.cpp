#include "core/bitcask/io/file_writer.hpp"

#include <utility>

namespace snowflk::bitcask {

void FileWriter::create(FileId file, u64 bytes, Output out, u64 headroom) {
  SNOWFLK_ASSERT(step_ != FileWriterState::busy);
  file_ = file;
  size_ = bytes;
  position_ = 0;
  create_operation_ =
      out.disk.issue(Lane::background, Create{.file = file, .size = bytes + headroom});
  created_with_headroom_ = headroom != 0;
  awaited_disk_operation_ = create_operation_;
  step_ = FileWriterState::busy;
  state_after_operation_ = FileWriterState::open;
}

void FileWriter::write(std::vector<std::byte>& chunk, Output out) {
  SNOWFLK_ASSERT(step_ == FileWriterState::open);
  SNOWFLK_ASSERT(position_ + chunk.size() <= size_);
  bytes_.swap(chunk);
  chunk.clear();
  awaited_disk_operation_ =
      out.disk.issue(Lane::background, Write{.file = file_, .offset = position_, .bytes = bytes_});
  position_ += bytes_.size();
  step_ = FileWriterState::busy;
  state_after_operation_ = FileWriterState::open;
}

void FileWriter::sync(Output out) {
  SNOWFLK_ASSERT(step_ == FileWriterState::open);
  out.disk.issue(Lane::background, Sync{.file = file_});
  awaited_disk_operation_ = out.disk.issue(Lane::background, SyncDirectory{});
  step_ = FileWriterState::busy;
  state_after_operation_ = FileWriterState::synced;
}

void FileWriter::rename(FileId to, Output out) {
  SNOWFLK_ASSERT(step_ == FileWriterState::synced);
  out.disk.issue(Lane::background, Rename{.from = std::exchange(file_, to), .to = to});
  awaited_disk_operation_ = out.disk.issue(Lane::background, SyncDirectory{});
  step_ = FileWriterState::busy;
}

void FileWriter::on_done(u64 up_to, Output out) {
  if (step_ != FileWriterState::busy || up_to < awaited_disk_operation_) return;
  step_ = state_after_operation_;
  if (!created_with_headroom_) return;
  // Remove the oversized file first: the disk may not have space for both it and its replacement.
  out.disk.issue(Lane::background, Unlink{.file = file_});
  create(file_, size_, out);
}

bool FileWriter::on_disk_error(u64 sequence, DiskError error) {
  const bool out_of_space = step_ == FileWriterState::busy && sequence == create_operation_ &&
                            awaited_disk_operation_ == create_operation_ &&
                            error == DiskError::no_space;
  if (out_of_space) step_ = FileWriterState::full;
  return out_of_space;
}

}  // namespace snowflk::bitcask

#include "real/embedded/pending_file.hpp"

#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/statfs.h>

#include <algorithm>
#include <array>

#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

/// Whether writes to a preallocated file never need space. Through a memory map, the lack of it
/// would raise SIGBUS. XFS is not among these, because `cp` can make a file share its blocks.
bool keeps_preallocated_blocks(const Fd& file) {
  struct statfs filesystem{};
  if (::fstatfs(file.get(), &filesystem) != 0) return false;
  const auto type = static_cast<u32>(filesystem.f_type);
  return type == EXT4_SUPER_MAGIC || type == TMPFS_MAGIC;
}

}  // namespace

void PendingFile::create(u64 bytes) {
  if (files_.perform(bitcask::Create{.file = file_, .size = bytes})) return;
  size_ = bytes;
  header_.seed = static_cast<u32>(entropy());
  const auto file = files_.open(file_);
  if (!file || !keeps_preallocated_blocks(*file)) return;
  void* const address = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file->get(), 0);
  if (address != MAP_FAILED) mapping_ = {static_cast<std::byte*>(address), bytes};
}

void PendingFile::unmap() {
  if (!mapping_.empty()) ::munmap(mapping_.data(), mapping_.size());
  mapping_ = {};
}

bool PendingFile::write(u64 offset, Bytes bytes) {
  if (mapping_.empty()) {
    return !files_.perform(bitcask::Write{.file = file_, .offset = offset, .bytes = bytes});
  }
  std::ranges::copy(bytes, mapping_.subspan(offset).begin());
  return true;
}

void PendingFile::restart(const bitcask::PendingHeader& header, u64 bytes) {
  if (size_ == 0) create(bytes);
  const u32 seed = header_.seed + 1;
  header_ = header;
  header_.seed = seed;
  std::array<std::byte, bitcask::kPendingHeaderBytes> encoded{};
  bitcask::encode_pending_header(header_, encoded);
  end_ = size_ != 0 && write(0, encoded) ? encoded.size() : size_;
}

bool PendingFile::append(Bytes payload) {
  if (end_ + bitcask::kPendingEntryHeaderBytes + payload.size() > size_) return false;
  buffer_.resize(bitcask::kPendingEntryHeaderBytes);
  buffer_.insert(buffer_.end(), payload.begin(), payload.end());
  bitcask::seal_pending_entry(buffer_, header_.seed, end_);
  if (!write(end_, buffer_)) return false;
  end_ += buffer_.size();
  return true;
}

// Does not use the map, because a kill can interrupt a copy, and entries depend on this header.
std::optional<Failure> PendingFile::extend_to(LogIndex last) {
  bitcask::PendingHeader extended = header_;
  extended.last = last;
  std::array<std::byte, bitcask::kPendingHeaderBytes> encoded{};
  bitcask::encode_pending_header(extended, encoded);
  auto failure = files_.perform(bitcask::Write{.file = file_, .offset = 0, .bytes = encoded});
  if (!failure) header_ = extended;
  return failure;
}

void PendingFile::sync() {
  if (size_ == 0 || files_.perform(bitcask::Sync{.file = file_})) return;
  files_.perform(bitcask::SyncDirectory{});
}

void PendingFile::remove() {
  unmap();
  if (std::exchange(size_, 0) != 0) files_.perform(bitcask::Unlink{.file = file_});
}

}  // namespace snowflk::real

#include "core/bitcask/io/reserve.hpp"

#include <algorithm>
#include <utility>

#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kReserveBytesMin = 4 * kSegmentBytesMin;
constexpr u64 kReserveTargetBytesMin = 16 * kSegmentBytesMin;
constexpr Duration kSpaceProbeRetryDelay = milliseconds(100);
constexpr Duration kLowSpaceDuration = seconds(1);

}  // namespace

void Reserve::open(std::span<const FoundFile> files, u64 segment_bytes) {
  target_reserve_bytes_ = std::max(segment_bytes, kReserveTargetBytesMin);
  for (const FoundFile& found : files) {
    if (found.file.kind != FileKind::reserve) continue;
    const u64 bytes = found.file.number;
    const bool is_valid_size =
        bytes % kBlockBytes == 0 && bytes >= kReserveBytesMin && bytes <= kSegmentBytesMax;
    if (is_valid_size && bytes_ == 0) {
      bytes_ = bytes;
      released_ = found.size != bytes;
      disk_full_unconfirmed_ = released_;
    } else {
      stale_reserve_files_.push_back(found.file);
    }
  }
  schedule_attempt(Instant{0});
}

u64 Reserve::issue(const DiskAction& action, Output out) {
  operations_.push_back(out.disk.issue(Lane::background, action));
  return operations_.back();
}

void Reserve::schedule_attempt(Instant retry_at) {
  step_ = ReservePhase::waiting;
  retry_at_ = retry_at;
  attempted_reserve_bytes_ = released_ ? bytes_ : target_reserve_bytes_;
}

void Reserve::remove_stale_files(Output out) {
  for (const FileId file : stale_reserve_files_) issue(Unlink{.file = file}, out);
  stale_reserve_files_.clear();
}

bool Reserve::release(Output out) {
  remove_stale_files(out);  // A probe that a crash interrupted may hold all the free space.
  disk_full_unconfirmed_ = false;
  if (released_ || bytes_ == 0) return false;
  if (step_ == ReservePhase::allocating) {
    issue(Unlink{.file = {FileKind::reserve, attempted_reserve_bytes_}}, out);
  }
  issue(Create{.file = {FileKind::reserve, bytes_}, .size = 0}, out);
  released_ = true;
  schedule_attempt(Instant{0});
  return true;
}

/// Tests for free space by creating and removing a file of `bytes`. Returns the sequence number of
/// the create, which fails if the space is not available.
u64 Reserve::probe_free_space(u64 bytes, Output out) {
  const u64 create_sequence = issue(Create{.file = kSpaceProbeFile, .size = bytes}, out);
  issue(Unlink{.file = kSpaceProbeFile}, out);
  return create_sequence;
}

void Reserve::probe(Output out) {
  awaited_disk_operation_ =
      probe_free_space(released_ ? attempted_reserve_bytes_ + attempted_reserve_bytes_ / 4
                                 : 4 * attempted_reserve_bytes_,
                       out);
  step_ = ReservePhase::probing;
}

void Reserve::expire_space_probe(Instant now) {
  if (last_space_probe_.found_space_low && now >= last_space_probe_.expires_at) {
    last_space_probe_ = {};
  }
}

bool Reserve::is_space_probe_due(u64 directory_bytes_used) const {
  if (last_space_probe_.found_space_low || released_ || bytes_ == 0 || !operations_.empty()) {
    return false;
  }
  const u64 before = last_space_probe_.directory_bytes_used;
  return before == 0 ||
         std::max(directory_bytes_used, before) - std::min(directory_bytes_used, before) >= bytes_;
}

void Reserve::start_space_probe(Instant now, u64 directory_bytes_used, Output out) {
  last_space_probe_ = {.operation = probe_free_space(4 * bytes_, out),
                       .directory_bytes_used = directory_bytes_used,
                       .expires_at = now + kLowSpaceDuration};
}

bool Reserve::make_progress(Instant now, Output out) {
  if (step_ == ReservePhase::no_space) {
    attempted_reserve_bytes_ = align_up(attempted_reserve_bytes_ / 2, kBlockBytes);
    if (released_ || (bytes_ == 0 && attempted_reserve_bytes_ < kReserveBytesMin)) {
      schedule_attempt(now + kSpaceProbeRetryDelay);
      return released_;
    }
  } else if (now < deadline()) {
    return false;
  }
  remove_stale_files(out);
  step_ = ReservePhase::idle;
  if (released_ || attempted_reserve_bytes_ > bytes_) probe(out);
  return false;
}

void Reserve::on_done(u64 up_to, Output out) {
  std::erase_if(operations_, [&](u64 sequence) { return sequence <= up_to; });
  if (up_to < awaited_disk_operation_) return;
  if (step_ == ReservePhase::probing) {
    awaited_disk_operation_ = issue(Create{.file = {FileKind::reserve, attempted_reserve_bytes_},
                                           .size = attempted_reserve_bytes_},
                                    out);
    step_ = ReservePhase::allocating;
  } else if (step_ == ReservePhase::allocating) {
    if (bytes_ != 0 && bytes_ != attempted_reserve_bytes_) {
      issue(Unlink{.file = {FileKind::reserve, bytes_}}, out);
    }
    bytes_ = attempted_reserve_bytes_;
    disk_full_unconfirmed_ = false;
    step_ = ReservePhase::idle;
    if (std::exchange(released_, false)) {
      schedule_attempt(Instant{0});  // A larger reserve may fit now.
    }
  }
}

bool Reserve::on_disk_error(u64 sequence) {
  const bool attempt_in_flight =
      step_ == ReservePhase::probing || step_ == ReservePhase::allocating;
  if (attempt_in_flight && sequence == awaited_disk_operation_) step_ = ReservePhase::no_space;
  if (step_ == ReservePhase::no_space) disk_full_unconfirmed_ = false;
  if (sequence == last_space_probe_.operation) last_space_probe_.found_space_low = true;
  return std::erase(operations_, sequence) != 0;
}

}  // namespace snowflk::bitcask

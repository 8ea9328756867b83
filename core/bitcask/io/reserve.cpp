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
  wanted_ = std::max(segment_bytes, kReserveTargetBytesMin);
  for (const FoundFile& found : files) {
    if (found.file.kind != FileKind::reserve) continue;
    const u64 bytes = found.file.number;
    const bool is_valid_size =
        bytes % kBlockBytes == 0 && bytes >= kReserveBytesMin && bytes <= kSegmentBytesMax;
    if (is_valid_size && bytes_ == 0) {
      bytes_ = bytes;
      released_ = found.size != bytes;
      unverified_ = released_;
    } else {
      stale_.push_back(found.file);
    }
  }
  schedule_attempt(Instant{0});
}

u64 Reserve::issue(const DiskAction& action, Output out) {
  operations_.push_back(out.disk.issue(Lane::background, action));
  return operations_.back();
}

void Reserve::schedule_attempt(Instant until) {
  step_ = ReservePhase::waiting;
  retry_at_ = until;
  tried_ = released_ ? bytes_ : wanted_;
}

bool Reserve::release(Output out) {
  unverified_ = false;
  if (released_ || bytes_ == 0) return false;
  if (step_ == ReservePhase::allocating) issue(Unlink{.file = {FileKind::reserve, tried_}}, out);
  issue(Create{.file = {FileKind::reserve, bytes_}, .size = 0}, out);
  released_ = true;
  schedule_attempt(Instant{0});
  return true;
}

/// Tests for free space by creating and removing a file of `bytes`. Returns the sequence number of
/// the create, which fails if the space is not available.
u64 Reserve::probe_free_space(u64 bytes, Output out) {
  const u64 create_sequence = issue(Create{.file = kProbe, .size = bytes}, out);
  issue(Unlink{.file = kProbe}, out);
  return create_sequence;
}

void Reserve::probe(Output out) {
  waits_for_ = probe_free_space(released_ ? tried_ + tried_ / 4 : 4 * tried_, out);
  step_ = ReservePhase::probing;
}

void Reserve::monitor_free_space(Instant now, bool enabled, u64 used, Output out) {
  if (look_.tight && now >= look_.until) look_ = {};
  if (!enabled || look_.tight || released_ || bytes_ == 0 || !operations_.empty()) return;
  if (look_.used != 0 && std::max(used, look_.used) - std::min(used, look_.used) < bytes_) return;
  look_ = {.operation = probe_free_space(4 * bytes_, out),
           .used = used,
           .until = now + kLowSpaceDuration};
}

bool Reserve::make_progress(Instant now, Output out) {
  if (step_ == ReservePhase::refused) {
    tried_ = align_up(tried_ / 2, kBlockBytes);
    if (released_ || (bytes_ == 0 && tried_ < kReserveBytesMin)) {
      schedule_attempt(now + kSpaceProbeRetryDelay);
      return released_;
    }
  } else if (now < deadline()) {
    return false;
  }
  for (const FileId file : stale_) issue(Unlink{.file = file}, out);
  stale_.clear();
  step_ = ReservePhase::idle;
  if (released_ || tried_ > bytes_) probe(out);
  return false;
}

void Reserve::on_done(u64 up_to, Output out) {
  std::erase_if(operations_, [&](u64 sequence) { return sequence <= up_to; });
  if (up_to < waits_for_) return;
  if (step_ == ReservePhase::probing) {
    waits_for_ = issue(Create{.file = {FileKind::reserve, tried_}, .size = tried_}, out);
    step_ = ReservePhase::allocating;
  } else if (step_ == ReservePhase::allocating) {
    if (bytes_ != 0 && bytes_ != tried_) issue(Unlink{.file = {FileKind::reserve, bytes_}}, out);
    bytes_ = tried_;
    unverified_ = false;
    step_ = ReservePhase::idle;
    if (std::exchange(released_, false)) {
      schedule_attempt(Instant{0});  // A larger reserve may fit now.
    }
  }
}

bool Reserve::on_disk_error(u64 sequence) {
  const bool attempt_in_flight =
      step_ == ReservePhase::probing || step_ == ReservePhase::allocating;
  if (attempt_in_flight && sequence == waits_for_) step_ = ReservePhase::refused;
  if (step_ == ReservePhase::refused) unverified_ = false;
  if (sequence == look_.operation) look_.tight = true;
  return std::erase(operations_, sequence) != 0;
}

}  // namespace snowflk::bitcask

#include "core/bitcask/io/reserve.hpp"

#include <algorithm>
#include <utility>

#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u64 kReserveBytesMin = 4 * kSegmentBytesMin;
constexpr u64 kReserveWantedMin = 16 * kSegmentBytesMin;
constexpr Duration kProbePause = milliseconds(100);
constexpr Duration kTightFor = seconds(1);

}  // namespace

void Reserve::open(std::span<const FoundFile> files, u64 segment_bytes) {
  wanted_ = std::max(segment_bytes, kReserveWantedMin);
  for (const FoundFile& found : files) {
    if (found.file.kind != FileKind::reserve) continue;
    const u64 bytes = found.file.number;
    const bool can_be =
        bytes % kBlockBytes == 0 && bytes >= kReserveBytesMin && bytes <= kSegmentBytesMax;
    if (can_be && bytes_ == 0) {
      bytes_ = bytes;
      released_ = found.size != bytes;
      unverified_ = released_;
    } else {
      stale_.push_back(found.file);
    }
  }
  wait(Instant{0});
}

u64 Reserve::issue(const DiskAction& action, Output out) {
  operations_.push_back(out.disk.issue(Lane::background, action));
  return operations_.back();
}

void Reserve::wait(Instant until) {
  step_ = Step::waiting;
  retry_at_ = until;
  tried_ = released_ ? bytes_ : wanted_;
}

bool Reserve::release(Output out) {
  unverified_ = false;
  if (released_ || bytes_ == 0) return false;
  if (step_ == Step::taking) issue(Unlink{.file = {FileKind::reserve, tried_}}, out);
  issue(Create{.file = {FileKind::reserve, bytes_}, .size = 0}, out);
  released_ = true;
  wait(Instant{0});
  return true;
}

/// Probes for `bytes` of free space. Returns the sequence number of the operation that would fail.
u64 Reserve::try_room(u64 bytes, Output out) {
  const u64 created_by = issue(Create{.file = kProbe, .size = bytes}, out);
  issue(Unlink{.file = kProbe}, out);
  return created_by;
}

void Reserve::probe(Output out) {
  waits_for_ = try_room(released_ ? tried_ + tried_ / 4 : 4 * tried_, out);
  step_ = Step::probing;
}

void Reserve::look_ahead(Instant now, bool wanted, u64 used, Output out) {
  if (look_.tight && now >= look_.until) look_ = {};
  if (!wanted || look_.tight || released_ || bytes_ == 0 || !operations_.empty()) return;
  if (look_.used != 0 && std::max(used, look_.used) - std::min(used, look_.used) < bytes_) return;
  look_ = {.operation = try_room(4 * bytes_, out), .used = used, .until = now + kTightFor};
}

bool Reserve::go_on(Instant now, Output out) {
  if (step_ == Step::refused) {
    tried_ = align_up(tried_ / 2, kBlockBytes);
    if (released_ || (bytes_ == 0 && tried_ < kReserveBytesMin)) {
      wait(now + kProbePause);
      return released_;
    }
  } else if (now < deadline()) {
    return false;
  }
  for (const FileId file : stale_) issue(Unlink{.file = file}, out);
  stale_.clear();
  step_ = Step::idle;
  if (released_ || tried_ > bytes_) probe(out);
  return false;
}

void Reserve::on_done(u64 up_to, Output out) {
  std::erase_if(operations_, [&](u64 sequence) { return sequence <= up_to; });
  if (up_to < waits_for_) return;
  if (step_ == Step::probing) {
    waits_for_ = issue(Create{.file = {FileKind::reserve, tried_}, .size = tried_}, out);
    step_ = Step::taking;
  } else if (step_ == Step::taking) {
    if (bytes_ != 0 && bytes_ != tried_) issue(Unlink{.file = {FileKind::reserve, bytes_}}, out);
    bytes_ = tried_;
    unverified_ = false;
    step_ = Step::idle;
    if (std::exchange(released_, false)) wait(Instant{0});  // A larger reserve may fit now.
  }
}

bool Reserve::on_refused(u64 sequence) {
  const bool tries = step_ == Step::probing || step_ == Step::taking;
  if (tries && sequence == waits_for_) step_ = Step::refused;
  if (step_ == Step::refused) unverified_ = false;
  if (sequence == look_.operation) look_.tight = true;
  return std::erase(operations_, sequence) != 0;
}

}  // namespace snowflk::bitcask

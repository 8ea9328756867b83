// The simulated disk's read path, and manual scheduling of disk operations by scripts.
#include <algorithm>

#include "core/trace/digest.hpp"
#include "sim/engine/disk/disk.hpp"

namespace snowflk::sim {

using bitcask::DiskError;
using bitcask::Lane;

void Disk::issue(const bitcask::DiskRead& read, Schedule& schedule, u32 incarnation,
                 EventId cause) {
  const u64 slot = reads_.take();
  reads_[slot].read_request = read;
  const HeldRead issued{.slot = slot, .incarnation = incarnation, .cause = cause};
  if (reads_are_held_) {
    held_reads_.push_back(issued);
    return;
  }
  Duration length = geometric(latency_prng_, options_.read_mean);
  if (chance_ppm(latency_prng_, options_.slow_read_ppm)) {
    length = length + latency_prng_.between(Duration{0}, options_.slow_read_delay_max);
  }
  schedule.push(
      done(issued, std::max({schedule.now(), stalled_until_, reads_stalled_until_}) + length));
}

ScheduledEvent Disk::done(const HeldRead& read, VirtualTime at) const {
  return ScheduledEvent{.at = at,
                        .cause = read.cause,
                        .argument = read.slot,
                        .node = node_.value,
                        .incarnation = read.incarnation,
                        .kind = EventKind::read_done};
}

// The data is read at completion time, so it reflects every write completed before the read was
// issued. A short read returns at least one byte, because zero would mean end of file.
Disk::Read Disk::finish_read(u64 slot) {
  PendingRead& pending_read = reads_[slot];
  Read read{.read_request = pending_read.read_request, .bytes = std::unexpected(DiskError::io)};
  counters_.reads += 1;
  // Avoid Disk::find(), which would copy a shared file.
  const auto name = cached_directory_.find(pending_read.read_request.file);
  const Content* content =
      name == cached_directory_.end() ? nullptr : inodes_.at(name->second).content.get();
  const auto failure = take_scripted_read_fault(pending_read.read_request);
  if (failure && failure->bytes == 0) {
    counters_.scripted_errors += 1;
    fault_injected_ = true;
  } else if (content == nullptr || chance_ppm(error_prng_, options_.read_error_ppm)) {
    // Reading a deleted file is not a disk fault.
    if (content != nullptr) counters_.read_errors += 1;
  } else {
    pending_read.bytes.clear();
    content->append_to(pending_read.bytes, pending_read.read_request.offset,
                       pending_read.read_request.length);
    u64 length = pending_read.bytes.size();
    if (!sector_faults_.empty() &&
        !apply_sector_faults(pending_read.read_request.file, pending_read.read_request.offset,
                             pending_read.bytes)) {
      reads_.free_slot(slot);
      return read;
    }
    if (length > 1 && chance_ppm(error_prng_, options_.short_ppm)) {
      counters_.short_reads += 1;
      length = 1 + error_prng_.below(length - 1);
    }
    if (failure && failure->bytes < length) {
      counters_.short_reads += 1;
      length = failure->bytes;
    }
    read.bytes = Bytes{pending_read.bytes}.first(length);
  }
  reads_.free_slot(slot);
  return read;
}

std::optional<Disk::FailingRead> Disk::take_scripted_read_fault(const bitcask::DiskRead& read) {
  const auto scripted =
      std::ranges::find_if(scripted_read_failures_, [&](const FailingRead& failure) {
        return !failure.file || (*failure.file == read.file && failure.offset == read.offset);
      });
  if (scripted != scripted_read_failures_.end()) {
    const FailingRead failure = *scripted;
    *scripted = {.file = read.file, .offset = read.offset, .bytes = 0, .times = failure.times - 1};
    if (scripted->times == 0) scripted_read_failures_.erase(scripted);
    return failure;
  }
  if (!take_scripted_failure(DiskActionKind::read)) return std::nullopt;
  return FailingRead{.file = read.file, .offset = read.offset};
}

u64 Disk::peek(bitcask::FileId file, u64 offset, MutableBytes out) const {
  const auto name = cached_directory_.find(file);
  return name == cached_directory_.end() ? 0 : inodes_.at(name->second).content->read(offset, out);
}

std::vector<std::byte> Disk::bytes_without_faults(bitcask::FileId file) const {
  std::vector<std::byte> bytes;
  if (!has(file)) return bytes;
  const Content& content = *inodes_.at(cached_directory_.at(file)).content;
  content.append_to(bytes, 0, content.size());
  return bytes;
}

std::vector<std::byte> Disk::bytes_at(bitcask::FileId file, u64 offset, u64 length) const {
  std::vector<std::byte> bytes(length);
  bytes.resize(peek(file, offset, bytes));
  return bytes;
}

void Disk::hold(Lane lane, bool held, Schedule& schedule, u32 incarnation) {
  lane_of(lane).held = held;
  if (!held) start(lane, schedule, incarnation);
}

void Disk::finish_held_operation(Lane lane, std::optional<DiskError> error, Schedule& schedule,
                                 u32 incarnation) {
  SNOWFLK_ASSERT(next_held_operation(lane) != nullptr);
  LaneState& state = lane_of(lane);
  state.completed_by_script = true;
  state.scripted_error = error;
  state.executing = true;
  schedule.push_immediate(ScheduledEvent{.at = schedule.now(),
                                         .cause = state.queue.front().cause,
                                         .argument = static_cast<u64>(lane),
                                         .node = node_.value,
                                         .incarnation = incarnation,
                                         .kind = EventKind::disk_done});
}

void Disk::hold_reads(bool held, Schedule& schedule) {
  reads_are_held_ = held;
  if (held) return;
  const VirtualTime at = std::max(schedule.now(), stalled_until_);
  for (const HeldRead& read : held_reads_) schedule.push(done(read, at));
  held_reads_.clear();
}

bool Disk::finish_held_read(std::optional<bitcask::FileId> file, u64 offset, u64 matches_to_skip,
                            Schedule& schedule) {
  const auto held_read = std::ranges::find_if(held_reads_, [&](const HeldRead& read) {
    const bitcask::DiskRead& read_request = reads_[read.slot].read_request;
    if (file && (read_request.file != *file || read_request.offset != offset)) return false;
    if (matches_to_skip == 0) return true;
    matches_to_skip -= 1;
    return false;
  });
  if (held_read == held_reads_.end()) return false;
  schedule.push_immediate(done(*held_read, schedule.now()));
  held_reads_.erase(held_read);
  return true;
}

const DiskTask* Disk::next_held_operation(Lane lane) const {
  const LaneState& state = lanes_[static_cast<unsigned>(lane)];
  return state.held && !state.executing && !state.queue.empty() ? &state.queue.front() : nullptr;
}

std::span<const DiskTask> Disk::tasks(Lane lane) const {
  return lanes_[static_cast<unsigned>(lane)].queue;
}

void Disk::put(bitcask::FileId file, Bytes bytes) {
  last_inode_ += 1;
  const auto content = std::make_shared<Content>(bytes.size());
  content->write(0, bytes, writeback_prng_, 0);
  content->sync();
  inodes_.try_emplace(last_inode_, Inode{.content = content});
  set_directory_entry(cached_directory_, file, last_inode_);
  set_directory_entry(durable_directory_, file, last_inode_);
}

}  // namespace snowflk::sim

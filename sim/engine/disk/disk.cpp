#include "sim/engine/disk/disk.hpp"

#include <algorithm>
#include <utility>

namespace snowflk::sim {

using bitcask::DiskError;
using bitcask::Lane;

Disk::Disk(const Disk& other) = default;
Disk::Disk(Disk&& other) noexcept = default;
Disk& Disk::operator=(const Disk& other) = default;
Disk& Disk::operator=(Disk&& other) noexcept = default;
Disk::~Disk() = default;

Disk::Disk(u64 seed, NodeId node, const DiskOptions& options)
    : options_(options),
      node_(node),
      latency_prng_(stream_of(seed, node.value, Stream::disk_latency)),
      error_prng_(stream_of(seed, node.value, Stream::disk_error)),
      crash_prng_(stream_of(seed, node.value, Stream::disk_crash)),
      writeback_prng_(stream_of(seed, node.value, Stream::disk_writeback)) {}

// ---- Lanes ----------------------------------------------------------------------------------

void Disk::issue(const bitcask::DiskOp& op, Schedule& schedule, u32 incarnation, EventId cause) {
  LaneState& lane = lane_of(op.lane);
  SNOWFLK_ASSERT(lane.queue.empty() || lane.queue.back().sequence + 1 == op.sequence);
  DiskTask& task = lane.queue.emplace_back();
  task.sequence = op.sequence;
  task.cause = cause;
  const auto copy_data = [&](const bitcask::Write& write) {
    task.offset = write.offset;
    if (!lane.spare_buffers.empty()) {
      task.bytes = std::move(lane.spare_buffers.back());
      lane.spare_buffers.pop_back();
    }
    task.bytes.assign(write.bytes.begin(), write.bytes.end());
  };
  std::visit(Overloaded{[&](const bitcask::Create& create) {
                          task.action = DiskActionKind::create;
                          task.file = create.file;
                          task.size = create.size;
                        },
                        [&](const bitcask::Write& write) {
                          task.action = DiskActionKind::write;
                          task.file = write.file;
                          copy_data(write);
                        },
                        [&](const bitcask::Sync& sync) {
                          task.action = DiskActionKind::sync;
                          task.file = sync.file;
                          if (!sync.receipt) return;
                          task.to = sync.receipt->file;
                          copy_data(*sync.receipt);
                        },
                        [&](const bitcask::SyncDirectory&) {
                          task.action = DiskActionKind::sync_directory;
                          task.file = {};
                        },
                        [&](const bitcask::Rename& rename) {
                          task.action = DiskActionKind::rename;
                          task.file = rename.from;
                          task.to = rename.to;
                        },
                        [&](const bitcask::Unlink& unlink) {
                          task.action = DiskActionKind::unlink;
                          task.file = unlink.file;
                        }},
             op.action);
  start(op.lane, schedule, incarnation);
}

void Disk::start(Lane lane, Schedule& schedule, u32 incarnation) {
  LaneState& state = lane_of(lane);
  if (state.executing) return;
  if (state.held) return;
  if (state.queue.empty()) return;
  const VirtualTime from = std::max(schedule.now(), stalled_until_);
  draw_write_chunk(state.queue.front());
  Duration length = duration_of(state.queue.front());
  if (lane == Lane::background) {
    length = length + geometric(latency_prng_, options_.background_delay);
  }
  schedule_front_task(lane, schedule, incarnation, from + length);
}

void Disk::schedule_front_task(Lane lane, Schedule& schedule, u32 incarnation, VirtualTime at) {
  LaneState& state = lane_of(lane);
  state.executing = true;
  schedule.push(ScheduledEvent{.at = at,
                               .cause = state.queue.front().cause,
                               .argument = static_cast<u64>(lane),
                               .node = node_.value,
                               .incarnation = incarnation,
                               .kind = EventKind::disk_done});
}

Duration Disk::duration_of(const DiskTask& task) {
  constexpr i64 kBytesPerNanosecond = 1;  // 1 GB/s, typical of a fast disk
  switch (task.action) {
    case DiskActionKind::create:
    case DiskActionKind::rename:
    case DiskActionKind::unlink: return geometric(latency_prng_, options_.write_mean);
    case DiskActionKind::read: break;  // reads do not use the lanes
    case DiskActionKind::sync:
    case DiskActionKind::sync_directory: return geometric(latency_prng_, options_.sync_mean);
    case DiskActionKind::write: {
      Duration length = geometric(latency_prng_, options_.write_mean);
      length.value += static_cast<i64>(task.chunk_bytes_in_flight) / kBytesPerNanosecond;
      return length;
    }
  }
  SNOWFLK_ASSERT(false);  // Every action has a duration.
}

// Chooses how much of a write the next call transfers. After a short write the driver submits the
// rest in another call; meanwhile the other lane proceeds, and a crash leaves only the first part.
// Like a torn write, a short write always ends on a sector boundary.
void Disk::draw_write_chunk(DiskTask& task) {
  if (task.action != DiskActionKind::write) return;
  counters_.largest_write = std::max<u64>(counters_.largest_write, task.bytes.size());
  const u64 left = task.bytes.size() - task.done;
  task.chunk_bytes_in_flight = left;
  if (left == 0) return;
  const u64 offset_in_sector = (task.offset + task.done) % kSectorBytes;
  const u64 inner_boundaries = (offset_in_sector + left - 1) / kSectorBytes;
  if (inner_boundaries == 0 || !chance_ppm(error_prng_, options_.short_ppm)) return;
  counters_.short_writes += 1;
  task.chunk_bytes_in_flight =
      (1 + error_prng_.below(inner_boundaries)) * kSectorBytes - offset_in_sector;
}

bool Disk::would_complete_operation(Lane lane, VirtualTime now) const {
  const LaneState& state = lanes_[static_cast<unsigned>(lane)];
  SNOWFLK_ASSERT(state.executing);
  if (is_stalled(state, now)) return false;
  const DiskTask& task = state.queue.front();
  if (state.completed_by_script || task.action != DiskActionKind::write) return true;
  return task.done + task.chunk_bytes_in_flight == task.bytes.size();
}

std::optional<DiskOpFinished> Disk::finish(Lane lane, Schedule& schedule, u32 incarnation) {
  LaneState& state = lane_of(lane);
  SNOWFLK_ASSERT(state.executing);
  SNOWFLK_ASSERT(!state.queue.empty());
  if (is_stalled(state, schedule.now())) {
    // Poll rather than wait out the lane's stall, because healing the faults may end it early.
    constexpr Duration kLaneStallPoll = milliseconds(20);
    const VirtualTime next_poll = std::min(state.stalled_until, schedule.now() + kLaneStallPoll);
    schedule_front_task(lane, schedule, incarnation, std::max(stalled_until_, next_poll));
    return std::nullopt;
  }
  DiskTask& task = state.queue.front();
  if (!would_complete_operation(lane, schedule.now())) {
    write_part(task, task.chunk_bytes_in_flight);
    draw_write_chunk(task);
    schedule_front_task(lane, schedule, incarnation, schedule.now() + duration_of(task));
    return std::nullopt;
  }
  std::optional<DiskError> error = state.scripted_error;
  if (take_scripted_failure(task.action)) error = DiskError::io;
  if (error) {
    counters_.scripted_errors += 1;
    if (task.action == DiskActionKind::unlink) counters_.failed_unlinks += 1;
    fail(task);
  } else {
    error = execute(task);
  }
  const DiskOpFinished finished{.lane = lane,
                                .sequence = task.sequence,
                                .action = task.action,
                                .file = task.file,
                                .refused = error.has_value(),
                                .error = error.value_or(DiskError::io)};
  if (error) {
    for (DiskTask& later : state.queue) {  // A sync of this file loses its receipt.
      if (later.action == DiskActionKind::sync && later.file == finished.file) later.bytes.clear();
    }
  }
  pop_front_task(state);
  last_completion_at_ = schedule.now();
  start(lane, schedule, incarnation);
  return finished;
}

void Disk::note_external_failure(DiskActionKind action) {
  if (take_scripted_failure(action)) {
    counters_.scripted_errors += 1;
  } else if (action == DiskActionKind::read) {
    counters_.read_errors += 1;
  } else {
    (action == DiskActionKind::sync ? counters_.sync_errors : counters_.write_errors) += 1;
  }
}

bool Disk::take_scripted_failure(DiskActionKind action) {
  const auto scripted = std::ranges::find(scripted_failures_, action);
  if (scripted == scripted_failures_.end()) return false;
  scripted_failures_.erase(scripted);
  return true;
}

void Disk::pop_front_task(LaneState& lane) {
  lane.executing = false;
  lane.completed_by_script = false;
  lane.scripted_error.reset();
  if (DiskTask& task = lane.queue.front(); !task.bytes.empty()) {
    task.bytes.clear();  // keeps copies of the world cheap
    lane.spare_buffers.push_back(std::move(task.bytes));
  }
  lane.queue.erase(lane.queue.begin());
}

// ---- What an operation does -----------------------------------------------------------------

std::optional<DiskError> Disk::execute(DiskTask& task) {
  switch (task.action) {
    case DiskActionKind::create: return create(task);
    case DiskActionKind::write: return write(task);
    case DiskActionKind::sync: return sync(task);
    case DiskActionKind::sync_directory: sync_directory(unsynced_directory_changes_.size()); break;
    case DiskActionKind::rename: rename(task); break;
    case DiskActionKind::unlink: return unlink(task);
    case DiskActionKind::read: break;
  }
  return std::nullopt;
}

std::optional<DiskError> Disk::create(const DiskTask& task) {
  const bool over_capacity =
      options_.capacity_bytes != 0 && used_bytes() + task.size > options_.capacity_bytes;
  if (full_ || over_capacity) {
    counters_.no_space += 1;
    return DiskError::no_space;
  }
  last_inode_ += 1;
  inodes_.try_emplace(last_inode_, Inode{.content = std::make_shared<Content>(task.size)});
  stage_directory_change(
      {.kind = DirectoryChange::Kind::link, .name = task.file, .to = {}, .inode = last_inode_});
  return std::nullopt;
}

std::optional<DiskError> Disk::write(DiskTask& task) {
  SNOWFLK_ASSERT(find(task.file) != nullptr);  // the core writes only to existing files
  counters_.writes += 1;
  if (chance_ppm(error_prng_, options_.write_error_ppm)) {
    counters_.write_errors += 1;
    fail(task);
    return DiskError::io;
  }
  counters_.bytes_written += task.bytes.size();
  write_part(task, task.bytes.size() - task.done);
  return std::nullopt;
}

// Writes the next `bytes` bytes of a task to the cache.
void Disk::write_part(DiskTask& task, u64 bytes) {
  Content* content = find(task.file);
  if (content == nullptr || bytes == 0) return;
  const Bytes part = Bytes{task.bytes}.subspan(task.done, bytes);
  // The core writes past the end of a file only to repair truncated metadata.
  if (task.file.kind == bitcask::FileKind::meta && fault_injected_) {
    content->extend_to(task.offset + task.done + bytes);
  }
  if (task.done == 0 && !bitcask::uses_shared_file_numbers(task.file.kind)) {
    content->save_previous_version();
  }
  counters_.writebacks +=
      content->write(task.offset + task.done, part, writeback_prng_, options_.writeback_ppm);
  if (!sector_faults_.empty()) {
    sector_faults_.clear_overwritten(cached_directory_.at(task.file), task.offset + task.done,
                                     bytes);
  }
  task.done += bytes;
}

std::optional<DiskError> Disk::sync(DiskTask& task) {
  // Raft-only nodes have no files, so a sync is just a delay.
  if (last_inode_ == 0) return std::nullopt;
  Content* content = find(task.file);
  SNOWFLK_ASSERT(content != nullptr);
  counters_.syncs += 1;
  if (chance_ppm(error_prng_, options_.sync_error_ppm)) {
    counters_.sync_errors += 1;
    fail(task);
    return DiskError::io;
  }
  if (ignores_syncs_ || chance_ppm(error_prng_, options_.lying_sync_ppm)) {
    counters_.ignored_syncs += 1;
  } else {
    content->sync();
  }
  write_receipt(task);
  return std::nullopt;
}

// A receipt takes no time and draws no fault. A power loss may still lose or garble it.
void Disk::write_receipt(const DiskTask& task) {
  Content* const content = task.bytes.empty() ? nullptr : find(task.to);
  if (content == nullptr || task.offset + task.bytes.size() > content->size()) return;
  content->write(task.offset, task.bytes, writeback_prng_, 0);
}

void Disk::rename(const DiskTask& task) {
  const auto found = cached_directory_.find(task.file);
  SNOWFLK_ASSERT(found != cached_directory_.end());
  stage_directory_change({.kind = DirectoryChange::Kind::rename,
                          .name = task.file,
                          .to = task.to,
                          .inode = found->second});
}

std::optional<DiskError> Disk::unlink(const DiskTask& task) {
  if (!cached_directory_.contains(task.file)) return DiskError::io;  // unlink(2) fails too
  stage_directory_change(
      {.kind = DirectoryChange::Kind::unlink, .name = task.file, .to = {}, .inode = 0});
  return std::nullopt;
}

// Applies the side effects of a failed operation. A write may be partially applied, and a sync
// marks the unwritten pages clean. Directory changes are atomic, so they have none.
void Disk::fail(DiskTask& task) {
  if (task.action == DiskActionKind::write) write_random_prefix(task);
  if (task.action != DiskActionKind::sync) return;
  if (Content* content = find(task.file)) content->fail_sync(crash_prng_);
}

void Disk::write_random_prefix(DiskTask& task) {
  const u64 length = crash_prng_.below(task.bytes.size() + 1);
  const u64 whole_sector_bytes = length / kSectorBytes * kSectorBytes;
  if (whole_sector_bytes > task.done) write_part(task, whole_sector_bytes - task.done);
}

void Disk::execute_partly(DiskTask& task) {
  switch (task.action) {
    case DiskActionKind::write: {
      // The write may be meant for a larger file whose creation failed for lack of space. Skip it
      // if it does not fit in the old file of that name.
      const Content* content = find(task.file);
      if (content == nullptr || task.offset + task.bytes.size() <= content->size()) {
        write_random_prefix(task);
      }
      return;
    }
    case DiskActionKind::sync:
      if (Content* content = find(task.file)) content->sync_partly(crash_prng_);
      return;
    case DiskActionKind::sync_directory:
      sync_directory(crash_prng_.below(unsynced_directory_changes_.size() + 1));
      return;
    case DiskActionKind::create:
    case DiskActionKind::rename:
    case DiskActionKind::unlink:
      if (crash_prng_.chance({1, 2})) static_cast<void>(execute(task));
      return;
    case DiskActionKind::read: return;
  }
}

// ---- Directory entries ----------------------------------------------------------------------

void Disk::apply(const DirectoryChange& change, Directory& directory) {
  const auto old = directory.find(change.name);
  switch (change.kind) {
    case DirectoryChange::Kind::link:
      set_directory_entry(directory, change.name, change.inode);
      return;
    case DirectoryChange::Kind::rename: {
      const bool source_name_matches = old != directory.end() && old->second == change.inode;
      set_directory_entry(directory, change.to, change.inode);
      if (!source_name_matches) return;
      directory.erase(change.name);
      unref_inode(change.inode);
      return;
    }
    case DirectoryChange::Kind::unlink: {
      if (old == directory.end()) return;
      const u64 inode = old->second;
      directory.erase(old);
      unref_inode(inode);
      return;
    }
  }
}

void Disk::set_directory_entry(Directory& directory, bitcask::FileId name, u64 inode) {
  ref_inode(inode);
  const auto [entry, inserted] = directory.try_emplace(name, inode);
  if (inserted) return;
  const u64 replaced = std::exchange(entry->second, inode);
  unref_inode(replaced);
}

void Disk::ref_inode(u64 inode) { inodes_.at(inode).inode_ref_count += 1; }

void Disk::unref_inode(u64 inode) {
  const auto found = inodes_.find(inode);
  SNOWFLK_ASSERT(found != inodes_.end());
  SNOWFLK_ASSERT(found->second.inode_ref_count > 0);
  found->second.inode_ref_count -= 1;
  if (found->second.inode_ref_count == 0) inodes_.erase(found);
}

// An unsynced directory change holds a reference to its inode, since it may survive a crash.
void Disk::stage_directory_change(const DirectoryChange& change) {
  if (change.inode != 0) ref_inode(change.inode);
  unsynced_directory_changes_.push_back(change);
  apply(change, cached_directory_);
}

// Makes the first `changes` unsynced changes durable.
void Disk::sync_directory(std::size_t changes) {
  for (std::size_t i = 0; i < changes; ++i) {
    apply(unsynced_directory_changes_[i], durable_directory_);
  }
  for (std::size_t i = 0; i < changes; ++i) {
    if (unsynced_directory_changes_[i].inode != 0) {
      unref_inode(unsynced_directory_changes_[i].inode);
    }
  }
  unsynced_directory_changes_.erase(
      unsynced_directory_changes_.begin(),
      unsynced_directory_changes_.begin() + static_cast<std::ptrdiff_t>(changes));
}

// Copy-on-write: all modifications of file contents must go through here.
Content& Disk::mutable_content(Inode& inode) {
  if (inode.content.use_count() != 1) inode.content = std::make_shared<Content>(*inode.content);
  return *inode.content;
}

Content* Disk::find(bitcask::FileId file) {
  const auto found = cached_directory_.find(file);
  if (found == cached_directory_.end()) return nullptr;
  return &mutable_content(inodes_.at(found->second));
}

}  // namespace snowflk::sim

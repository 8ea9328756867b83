#include "sim/host/supervisor/calls/disk_io.hpp"

#include <sys/uio.h>

#include <algorithm>
#include <climits>

namespace snowflk::supervisor {
namespace {

constexpr u64 kTransferBytesMax = 0x7fff'f000;  // as in Linux
constexpr u64 kChunkBytes = 1 << 20;

// The phases of a call that writes and syncs. The sync takes effect between its two phases, so
// that a crash may find it done or not, and a concurrent write may be covered or not.
constexpr u32 kWritePhase = 0;
constexpr u32 kPhaseBeforeSync = 1;
constexpr u32 kPhaseAfterSync = 2;

bool is_stalled(Thread& thread) {
  Hardware& hardware = thread.machine().hardware;
  if (hardware.conditions.is_disk_stalled) {
    hardware.condition_waiters.add(thread.shared_from_this());
  }
  return hardware.conditions.is_disk_stalled;
}

bool injects_error(Hardware& hardware, sim::DiskActionKind action, bool is_scripted, u32 ppm,
                   const Inode& inode) {
  if (!is_scripted && !sim::chance_ppm(hardware.disk_errors, ppm)) return false;
  hardware.report(
      Report::Kind::disk_error,
      "gets EIO from a " + std::string{name_of(action)} + " of " + short_path(inode.path()),
      static_cast<u64>(action));
  return true;
}

void apply_sync(Machine& machine, std::span<const InodePtr> inodes) {
  auto& conditions = machine.hardware.conditions;
  if (inodes.empty()) machine.files.sync_all();
  for (const InodePtr& inode : inodes) {
    if (injects_error(machine.hardware, sim::DiskActionKind::sync,
                      std::exchange(conditions.fails_next_sync, false), conditions.sync_error_ppm,
                      *inode)) {
      if (inode->data) inode->data->abandon_unsynced_data();
      fail(EIO);
    }
    machine.files.sync(inode);
  }
}

}  // namespace

UserBuffers::UserBuffers(const Thread& thread, Address address, std::size_t size)
    : thread_(&thread), size_(std::min(size, kTransferBytesMax)) {
  single_ = {address, address + size_};
}

UserBuffers UserBuffers::from_vector(const Thread& thread, Address array, u64 count) {
  require(count <= IOV_MAX, EINVAL);
  UserBuffers buffers{thread, 0, 0};
  for (const auto& [address, size] : thread.load_array<std::array<u64, 2>>(array, count)) {
    require(size <= INT64_MAX, EINVAL);
    const u64 taken = std::min(size, kTransferBytesMax - buffers.size_);
    buffers.vector_.push_back({address, address + taken});
    buffers.size_ += taken;
  }
  return buffers;
}

std::string UserBuffers::read(u64 offset, u64 size_max) const {
  std::string bytes;
  for (const ByteRange part : parts()) {
    const u64 skipped = std::min(offset, part.end - part.begin);
    offset -= skipped;
    std::string more = thread_->tracee.read(
        part.begin + skipped, std::min(part.end - part.begin - skipped, size_max - bytes.size()));
    if (bytes.empty()) bytes.swap(more);  // Most calls have one part, which needs no copy.
    bytes += more;
  }
  return bytes;
}

void UserBuffers::write(u64 offset, std::string_view bytes) const {
  for (const ByteRange part : parts()) {
    const u64 skipped = std::min(offset, part.end - part.begin);
    const std::string_view written = bytes.substr(0, part.end - part.begin - skipped);
    offset -= skipped;
    thread_->tracee.write(part.begin + skipped, written);
    bytes.remove_prefix(written.size());
  }
}

// Computing takes no time, so these delays are what lets one thread overtake another.
bool has_waited_for_disk(Thread& thread, const char* effect) {
  Hardware& hardware = thread.machine().hardware;
  const auto latency = [&] {
    hardware.report_effect(Report::Kind::before_effect, effect);
    const i64 factor = hardware.disk_latency.chance({1, 16}) ? 50 : 1;
    return microseconds(1) +
           sim::geometric(hardware.disk_latency, hardware.conditions.write_mean * factor);
  };
  if (!has_spent(thread, kWritePhase, latency) || is_stalled(thread)) return false;
  hardware.report_effect(Report::Kind::after_effect, effect);
  return true;
}

void require_space(Hardware& hardware) { require(!hardware.conditions.is_disk_full, ENOSPC); }

Result read_disk_file(Thread& thread, DiskFile& file, const UserBuffers& buffers,
                      std::optional<u64> offset) {
  Inode& inode = *file.inode;
  Machine& machine = thread.machine();
  require(!inode.is_directory(), EISDIR);
  if (inode.data && inode.links != 0 &&
      injects_error(machine.hardware, sim::DiskActionKind::read, false,
                    machine.hardware.conditions.read_error_ppm, inode)) {
    return -EIO;
  }
  const u64 start = offset.value_or(file.position);
  const u64 size = std::min(buffers.size(), inode.size() - std::min(start, inode.size()));
  for (u64 done = 0; done < size; done += kChunkBytes) {
    buffers.write(done, machine.files.contents_of(inode).read(start + done,
                                                              std::min(kChunkBytes, size - done)));
  }
  if (size != 0 && !inode.is_outside()) machine.files.activity.has_read = true;
  if (!offset) file.position += size;
  return static_cast<Result>(size);
}

Result write_disk_file(Thread& thread, DiskFile& file, const UserBuffers& buffers,
                       std::optional<u64> offset, bool syncs) {
  Inode& inode = *file.inode;
  Machine& machine = thread.machine();
  auto& conditions = machine.hardware.conditions;
  if (buffers.size() == 0) return 0;
  if (thread.call.progress == 0) {
    if (!has_waited_for_disk(thread, "write")) return kBlocked;
    const u64 start = (file.flags & O_APPEND) != 0 ? inode.size() : offset.value_or(file.position);
    if (inode.data->needs_space(start + buffers.size())) require_space(machine.hardware);
    if (injects_error(machine.hardware, sim::DiskActionKind::write,
                      std::exchange(conditions.fails_next_write, false), conditions.write_error_ppm,
                      inode)) {
      return -EIO;
    }
    for (u64 done = 0; done < buffers.size(); done += kChunkBytes) {
      const std::string bytes = buffers.read(done, kChunkBytes);
      machine.hardware.timeline.digest.add(hash64(as_bytes(bytes), 0));
      machine.files.write(inode, start + done, bytes);
    }
    if (!offset) file.position = start + buffers.size();
    thread.call.progress = buffers.size();
  }
  if ((syncs || (file.flags & O_DSYNC) != 0) && sync_inodes(thread, {&file.inode, 1}) == kBlocked) {
    return kBlocked;
  }
  return static_cast<Result>(thread.call.progress);
}

Result sync_inodes(Thread& thread, std::span<const InodePtr> inodes) {
  Hardware& hardware = thread.machine().hardware;
  const auto half_latency = [&] {
    return microseconds(1) +
           sim::geometric(hardware.disk_latency, hardware.conditions.sync_mean / 2);
  };
  const auto begin = [&] {
    hardware.report_effect(Report::Kind::before_effect, "sync");
    return half_latency();
  };
  const auto apply = [&] {
    apply_sync(thread.machine(), inodes);
    hardware.report_effect(Report::Kind::after_effect, "sync");
    return half_latency();
  };
  thread.call.phase = std::max(thread.call.phase, 2 * kPhaseBeforeSync);
  const bool is_done = has_spent(thread, kPhaseBeforeSync, begin) && !is_stalled(thread) &&
                       has_spent(thread, kPhaseAfterSync, apply);
  return is_done ? 0 : kBlocked;
}

}  // namespace snowflk::supervisor

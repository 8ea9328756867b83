// System V shared memory. PostgreSQL uses it to see whether an earlier instance still runs.
#include <sys/mman.h>
#include <sys/shm.h>

#include "sim/host/supervisor/calls/call_table.hpp"

namespace snowflk::supervisor {
namespace {

u64 count_attachments(const Machine& machine, const MemorySegment& segment) {
  u64 count = 0;
  for (const auto& [id, process] : machine.processes) {
    if (!process->memory || process->borrows_memory) continue;
    count += static_cast<u64>(
        std::ranges::count(process->memory->shared_mappings, segment.inode, &SharedMapping::inode));
  }
  return count;
}

MemorySegment& segment_with_id(Machine& machine, int id) {
  std::erase_if(machine.segments, [&](const auto& entry) {
    return entry.second.is_removed && count_attachments(machine, entry.second) == 0;
  });
  require(machine.segments.contains(id), EINVAL);
  return machine.segments[id];
}

Result sys_shmget(Thread& thread, int key, u64 size, int flags) {
  Machine& machine = thread.machine();
  for (const auto& [id, segment] : machine.segments) {
    if (key == IPC_PRIVATE || segment.key != key) continue;
    require((flags & IPC_CREAT) == 0 || (flags & IPC_EXCL) == 0, EEXIST);
    require(size <= segment.inode->size(), EINVAL);
    return id;
  }
  require(key == IPC_PRIVATE || (flags & IPC_CREAT) != 0, ENOENT);
  require(size != 0, EINVAL);
  require(size <= kMemoryBytes && (flags & SHM_HUGETLB) == 0, ENOMEM);
  const InodePtr inode =
      machine.files.make_inode(S_IFREG | (static_cast<mode_t>(flags) & 0777), "/SYSV");
  inode->data->resize(size);
  machine.segments[++machine.last_segment_id] = {key, inode, thread.process->id};
  return machine.last_segment_id;
}

Result sys_shmat(Thread& thread, int id, Address address, int flags) {
  const InodePtr inode = segment_with_id(thread.machine(), id).inode;
  if ((flags & SHM_RND) != 0) address &= ~(kPageBytes - 1);
  const bool is_writable = (flags & SHM_RDONLY) == 0;
  const u64 size = align_up(inode->size(), kPageBytes);
  const u64 protection = is_writable ? PROT_READ | PROT_WRITE : PROT_READ;
  const u64 placement = address == 0               ? 0
                        : (flags & SHM_REMAP) != 0 ? MAP_FIXED
                                                   : MAP_FIXED_NOREPLACE;
  const Result result =
      thread.tracee.map_file({SYS_mmap, {address, size, protection, MAP_SHARED | placement}},
                             inode->data->cache(), is_writable);
  if (result < 0) return result == -EEXIST ? -EINVAL : result;
  const auto begin = static_cast<Address>(result);
  thread.process->memory->shared_mappings.push_back({{begin, begin + size}, inode});
  return result;
}

Result sys_shmdt(Thread& thread, Address address) {
  auto& mappings = thread.process->memory->shared_mappings;
  const auto found = std::ranges::find_if(mappings, [&](const SharedMapping& mapping) {
    return mapping.addresses.begin == address && mapping.inode->name == "/SYSV";
  });
  require(found != mappings.end(), EINVAL);
  const u64 size = found->addresses.end - address;
  mappings.erase(found);
  return thread.tracee.inject({SYS_munmap, {address, size}});
}

Result sys_shmctl(Thread& thread, int id, int command, Address buffer) {
  MemorySegment& segment = segment_with_id(thread.machine(), id);
  if (command == IPC_RMID) {
    segment.key = IPC_PRIVATE;
    segment.is_removed = true;
    return 0;
  }
  if (command != IPC_STAT) throw Limit{"shmctl() is simulated only for IPC_STAT and IPC_RMID"};
  shmid_ds status{};
  status.shm_perm.__key = segment.key;
  status.shm_perm.uid = status.shm_perm.gid = status.shm_perm.cuid = status.shm_perm.cgid = kUserId;
  status.shm_perm.mode = (segment.inode->mode & 0777) | (segment.is_removed ? SHM_DEST : 0);
  status.shm_segsz = segment.inode->size();
  status.shm_cpid = segment.creator;
  status.shm_nattch = count_attachments(thread.machine(), segment);
  thread.store(buffer, status);
  return 0;
}

}  // namespace

std::span<const CallSpec> segment_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_shmget>(SYS_shmget, "shmget"), handled_by<sys_shmat>(SYS_shmat, "shmat"),
      handled_by<sys_shmdt>(SYS_shmdt, "shmdt"), handled_by<sys_shmctl>(SYS_shmctl, "shmctl")};
  return kCalls;
}

}  // namespace snowflk::supervisor

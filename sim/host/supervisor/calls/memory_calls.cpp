// The calls on memory that the real kernel cannot handle alone.
#include <sys/mman.h>

#include "sim/host/supervisor/calls/disk_io.hpp"

namespace snowflk::supervisor {
namespace {

Result sys_mmap(Thread& thread, Address /*hint*/, u64 size, int protection, int flags,
                int descriptor) {
  SystemCall call = thread.tracee.call();
  const bool is_shared = (flags & MAP_SHARED) != 0;
  InodePtr inode;
  Result result = 0;
  if ((flags & MAP_ANONYMOUS) != 0 || file_of(thread, descriptor)->type == S_IFCHR) {  // /dev/zero
    call.args[3] |= MAP_ANONYMOUS;
    inode = std::make_shared<Inode>();  // It only identifies the memory.
    result = thread.tracee.inject(call);
  } else {
    auto& file = held_file<DiskFile>(thread, descriptor, ENODEV);
    const bool may_write = is_shared && file.is_writable();
    require(file.is_readable() && (may_write || !is_shared || (protection & PROT_WRITE) == 0),
            EACCES);
    require(S_ISREG(file.type), ENODEV);
    inode = file.inode;
    result = thread.tracee.map_file(call, thread.machine().files.contents_of(*inode), may_write);
    if (may_write && (protection & PROT_WRITE) != 0) inode->data->note_writable_mapping();
  }
  if (result < 0 || !is_shared) return result;
  const ByteRange addresses{static_cast<Address>(result),
                            static_cast<Address>(result) + align_up(size, kPageBytes)};
  auto& mappings = thread.process->memory->shared_mappings;
  std::erase_if(mappings, [&](const SharedMapping& old) {
    return addresses.begin <= old.addresses.begin && old.addresses.end <= addresses.end;
  });
  mappings.push_back({addresses, std::move(inode), sixth_argument(thread)});
  return result;
}

// The supervisor does not see mremap() and mprotect(), so a range that it does not know may belong
// to any mapped file, and any of them may be writable.
Result sys_msync(Thread& thread, Address begin, u64 size, int flags) {
  // The real call only checks the arguments, since the real files are in memory.
  const Result checked_result =
      thread.call.attempts == 0 ? thread.tracee.inject(thread.tracee.call()) : 0;
  if (checked_result != 0 || (flags & MS_SYNC) == 0) return checked_result;
  std::vector<InodePtr> all;
  std::vector<InodePtr> overlapping;
  for (const SharedMapping& mapping : thread.process->memory->shared_mappings) {
    if (!mapping.inode->data) continue;
    all.push_back(mapping.inode);
    if (begin < mapping.addresses.end && mapping.addresses.begin < begin + size) {
      overlapping.push_back(mapping.inode);
    }
  }
  const std::vector<InodePtr>& inodes = overlapping.empty() ? all : overlapping;
  for (const InodePtr& inode : inodes) inode->data->note_writable_mapping();
  return inodes.empty() ? 0 : sync_inodes(thread, inodes);
}

/// The kernel's heap lies at a random address, so this one is an ordinary mapping.
Result sys_brk(Thread& thread, Address wanted) {
  Address& end = thread.process->memory->heap_end;
  if (wanted < cpu::kHeapAddress || wanted > cpu::kHeapAddress + 16 * kMemoryBytes) {
    return static_cast<Result>(end);
  }
  const Address old_top = align_up(end, kPageBytes);
  const Address new_top = align_up(wanted, kPageBytes);
  constexpr u64 kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
  const SystemCall change =
      new_top > old_top
          ? SystemCall{SYS_mmap,
                       {old_top, new_top - old_top, PROT_READ | PROT_WRITE, kFlags, UINT64_MAX}}
          : SystemCall{SYS_munmap, {new_top, old_top - new_top}};
  if (new_top == old_top || thread.tracee.inject(change) >= 0) end = wanted;
  return static_cast<Result>(end);
}

}  // namespace

std::span<const CallSpec> memory_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_mmap>(SYS_mmap, "mmap"),     handled_by<sys_msync>(SYS_msync, "msync"),
      handled_by<sys_brk>(SYS_brk, "brk"),        answered_with<0>(SYS_mlock, "mlock"),
      answered_with<0>(SYS_mlock2, "mlock"),      answered_with<0>(SYS_munlock, "munlock"),
      answered_with<0>(SYS_mlockall, "mlockall"), answered_with<0>(SYS_munlockall, "munlockall")};
  return kCalls;
}

}  // namespace snowflk::supervisor

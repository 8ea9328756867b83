#include "sim/host/supervisor/nodes/loading.hpp"

#include <linux/futex.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include <algorithm>

#include "sim/host/supervisor/processes/descriptors.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/streams/event_counter.hpp"

namespace snowflk::supervisor {

bool is_loading_call(const Thread& thread) {
  constexpr auto kAlways = std::to_array<i64>({SYS_newfstatat,
                                               SYS_fstat,
                                               SYS_statfs,
                                               SYS_faccessat,
                                               cpu::kFaccessat2,
                                               SYS_readlinkat,
                                               SYS_getcwd,
                                               SYS_chdir,
                                               SYS_close,
                                               SYS_lseek,
                                               SYS_getdents64,
                                               SYS_dup,
                                               SYS_dup2,
                                               SYS_dup3,
                                               SYS_brk,
                                               SYS_execve,
                                               SYS_getpid,
                                               SYS_getppid,
                                               SYS_gettid,
                                               SYS_getpgid,
                                               SYS_getuid,
                                               SYS_geteuid,
                                               SYS_getgid,
                                               SYS_getegid,
                                               SYS_prlimit64,
                                               SYS_getrlimit,
                                               SYS_uname,
                                               SYS_sysinfo,
                                               SYS_getrandom,
                                               SYS_rt_sigaction,
                                               SYS_umask,
                                               SYS_fadvise64,
                                               SYS_set_tid_address,
                                               SYS_set_robust_list,
                                               SYS_clock_gettime,
                                               SYS_clock_getres,
                                               SYS_sigaltstack,
                                               SYS_eventfd2,
                                               SYS_timer_create,
                                               SYS_sched_getaffinity});
  const SystemCall call = cpu::without_legacy(thread.tracee.call());
  const auto argument = [&](std::size_t index) { return static_cast<int>(call.args[index]); };
  switch (call.number) {
    case SYS_openat: return (argument(2) & (O_ACCMODE | O_CREAT)) == O_RDONLY;
    case SYS_read:
    case SYS_pread64: {
      const FilePtr file = find_file(*thread.process, argument(0));
      return file && !file->is_pollable;
    }
    case SYS_mmap: return (argument(3) & MAP_SHARED) == 0 || (argument(2) & PROT_WRITE) == 0;
    case SYS_fcntl: return argument(1) <= F_SETFL || argument(1) == F_DUPFD_CLOEXEC;
    case SYS_ioctl: return argument(1) == TCGETS || argument(1) == FIOCLEX;
    case SYS_prctl: return argument(0) == PR_SET_THP_DISABLE;
    case SYS_futex: return (argument(1) & FUTEX_CMD_MASK) == FUTEX_WAKE;
    default: return std::ranges::count(kAlways, call.number) != 0;
  }
}

void fork_image(Thread& image, Machine& machine, std::map<const File*, FilePtr> files) {
  const auto own_inode = [&](const InodePtr& inode) {
    // Others are copies of generated files, which never change.
    return inode->links == 0
               ? inode
               : machine.files.resolve(machine.files.root(), inode->path()).existing();
  };
  auto attributes = static_cast<const ProcessAttributes&>(*image.process);
  attributes.directory = own_inode(attributes.directory);
  attributes.memory = std::make_shared<Memory>(*attributes.memory);
  for (Descriptor& descriptor : attributes.descriptors) {
    if (!descriptor.file) continue;
    FilePtr& copy = files[descriptor.file.get()];
    if (const auto* const file = dynamic_cast<const DiskFile*>(descriptor.file.get())) {
      if (!copy) copy = std::make_shared<DiskFile>(own_inode(file->inode), file->flags);
      static_cast<DiskFile&>(*copy).position = file->position;
    } else if (const auto* const counter = dynamic_cast<EventCounter*>(descriptor.file.get())) {
      if (!copy) copy = counter->copy();
    } else if (!copy) {
      copy = machine.files.resolve(machine.files.root(), descriptor.file->describe())
                 .existing()
                 ->open_device(descriptor.file->flags);
    }
    copy->flags = descriptor.file->flags;
    copy->number = descriptor.file->number;
    descriptor.file = copy;
  }
  Process& process = add_first_process(machine, attributes);
  process.limits = attributes.limits;
  for (const auto& [id, timer] : image.process->timers) {
    process.timers[id] = image.process->timer_factories.at(id)(process);
  }
  image.tracee.undo_call();
  Thread& thread = add_thread(process, image.tracee.clone(0, 0, 0));
  thread.tracee.registers() = image.tracee.registers();
  thread.name = image.name;
  thread.exit_futex = image.exit_futex;
  thread.robust_list = image.robust_list;
  thread.cpu_time = process.cpu_time = image.cpu_time;
  const Machine& origin = image.machine();
  machine.last_file_number = origin.last_file_number;
  machine.last_clock_reading = origin.last_clock_reading;
}

}  // namespace snowflk::supervisor

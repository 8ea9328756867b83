// Calls that concern the whole process: its identity, memory, randomness and other programs.
#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/sysinfo.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

/// The kernel executes these calls. They do not block, and they change nothing outside the process.
constexpr auto kForwardedCalls = std::to_array<long>({SYS_access,
                                                      SYS_arch_prctl,
                                                      SYS_brk,
                                                      SYS_capget,
                                                      SYS_chdir,
                                                      SYS_faccessat,
                                                      SYS_fadvise64,
                                                      SYS_fchdir,
                                                      SYS_fdatasync,
                                                      SYS_fstat,
                                                      SYS_fstatfs,
                                                      SYS_fsync,
                                                      SYS_getcwd,
                                                      SYS_getdents64,
                                                      SYS_getegid,
                                                      SYS_geteuid,
                                                      SYS_getgid,
                                                      SYS_getgroups,
                                                      SYS_getpeername,
                                                      SYS_getresgid,
                                                      SYS_getresuid,
                                                      SYS_getrlimit,
                                                      SYS_getsockname,
                                                      SYS_getsockopt,
                                                      SYS_getuid,
                                                      SYS_lseek,
                                                      SYS_lstat,
                                                      SYS_madvise,
                                                      SYS_membarrier,
                                                      SYS_mincore,
                                                      SYS_mprotect,
                                                      SYS_mremap,
                                                      SYS_munmap,
                                                      SYS_newfstatat,
                                                      SYS_pread64,
                                                      SYS_prlimit64,
                                                      SYS_readlink,
                                                      SYS_readlinkat,
                                                      SYS_rseq,
                                                      SYS_rt_sigpending,
                                                      SYS_sched_get_priority_max,
                                                      SYS_sched_get_priority_min,
                                                      SYS_set_robust_list,
                                                      SYS_setrlimit,
                                                      SYS_setsockopt,
                                                      SYS_stat,
                                                      SYS_statfs,
                                                      SYS_statx,
                                                      SYS_umask,
                                                      SYS_uname});

/// These calls do nothing, and return 0.
constexpr auto kIgnoredCalls = std::to_array<long>(
    {SYS_getpriority, SYS_sched_getscheduler, SYS_sched_setaffinity, SYS_sched_setparam,
     SYS_sched_setscheduler, SYS_setpgid, SYS_setpriority, SYS_setsid});

/// These calls fail as on an older kernel, so that libraries fall back to calls that we emulate. So
/// do all calls that were added after rseq(2), such as clone3(2) and those of io_uring.
constexpr auto kMissingCalls =
    std::to_array<long>({SYS_copy_file_range, SYS_get_mempolicy, SYS_getcpu, SYS_mbind,
                         SYS_memfd_create, SYS_pkey_alloc, SYS_sendfile, SYS_splice});

long report_machine(struct sysinfo& machine) {
  machine = {};
  machine.totalram = machine.freeram = 4UL << 30;
  machine.mem_unit = 1;
  return 0;
}

[[noreturn]] void refuse_child_process() {
  refuse(
      {"starts a child process. If the command is a launcher such as `cargo run` or `npm start`, "
       "give the program that it would run"});
}

long execute_program(const SystemCall& call) {
  if (is_node()) refuse_child_process();
  check_program(call.pointer<char>(0));
  return call.forward();
}

}  // namespace

void check_program(const char* path) {
  const long file = call_kernel(SYS_open, path, O_RDONLY);
  const auto read_at = [&](auto& value, std::size_t offset) {
    return call_kernel(SYS_pread64, file, &value, sizeof value, offset) == sizeof value;
  };
  Elf64_Ehdr header{};
  const bool is_elf =
      read_at(header, 0) && std::equal(ELFMAG, &ELFMAG[SELFMAG], &header.e_ident[0]);
  bool is_dynamic = false;
  bool is_go = false;
  Elf64_Phdr segment{};
  for (std::size_t index = 0; is_elf && index < header.e_phnum &&
                              read_at(segment, header.e_phoff + index * sizeof segment);
       ++index) {
    is_dynamic = is_dynamic || segment.p_type == PT_INTERP;
    std::array<char, 4096> start{};
    if (segment.p_type != PT_NOTE || !read_at(start, segment.p_offset)) continue;
    const std::string_view notes{start.data(), std::min(start.size(), segment.p_filesz)};
    is_go = is_go || notes.contains(std::string_view{"\4\0\0\0Go\0\0", 8});
  }
  call_kernel(SYS_close, file);
  if (is_go) refuse({"runs ", path, ", a native Go program; ", kGoBuildAdvice});
  if (is_elf && !is_dynamic) {
    refuse({"runs ", path,
            ", which is linked statically; link it dynamically with glibc. If it is "
            "written in Go, ",
            kGoBuildAdvice});
  }
}

CallResult emulate_process_call(const SystemCall& call) {
  switch (call.number) {
    case SYS_getpid:
    case SYS_getpgrp: return process_id();
    case SYS_getppid: return process_id() - 1;
    case SYS_sysinfo: return report_machine(*call.pointer<struct sysinfo>(0));
    case SYS_getrandom:
      fill_with_random_bytes({call.pointer<std::byte>(0), call.size(1)});
      return call.arguments[1];
    case SYS_mmap:
      if ((call.integer(3) & MAP_SHARED) != 0 && (call.integer(2) & PROT_WRITE) != 0) enter_run();
      note_progress();
      return call.forward();
    case SYS_clone:
    case SYS_fork:
    case SYS_vfork: refuse_child_process();
    case SYS_wait4:
    case SYS_waitid: return -ECHILD;
    case SYS_execve: return execute_program(call);
    case SYS_exit_group: return call.forward();
    default: break;
  }
  const auto is_among = [&](const auto& calls) {
    return std::ranges::count(calls, call.number) != 0;
  };
  if (is_among(kForwardedCalls)) return call.forward();
  if (is_among(kIgnoredCalls)) return 0;
  if (is_among(kMissingCalls) || call.number > SYS_rseq) return -ENOSYS;
  return std::nullopt;
}

}  // namespace snowflk::maelstrom::preload

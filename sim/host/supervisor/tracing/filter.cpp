#include "sim/host/supervisor/tracing/filter.hpp"

#include <linux/seccomp.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <initializer_list>

#include "sim/host/supervisor/tracing/x86_64.hpp"

namespace snowflk::supervisor {
namespace {

// Older headers lack these.
constexpr u32 kReturnNotification = 0x7fc0'0000;
constexpr u32 kAllowSpeculation = 1U << 2;
constexpr u32 kNewListener = 1U << 3;
constexpr u32 kWaitKillably = 1U << 5;  // since Linux 5.19

constexpr std::size_t kNumberOffset = offsetof(seccomp_data, nr);
constexpr std::size_t kCallerOffset = offsetof(seccomp_data, instruction_pointer);
constexpr std::size_t argument_offset(std::size_t index) {
  return offsetof(seccomp_data, args) + index * sizeof(u64);
}

class FilterBuilder {
 public:
  void load(std::size_t offset) { add(BPF_LD | BPF_W | BPF_ABS, static_cast<u32>(offset)); }
  void finish_with(u32 action) { add(BPF_RET | BPF_K, action); }
  void mask(u32 bits) { add(BPF_ALU | BPF_AND | BPF_K, bits); }
  void skip_unless_equal(u32 value, u8 count) { add(BPF_JMP | BPF_JEQ | BPF_K, value, 0, count); }
  void skip_if_equal(u32 value, u8 count) { add(BPF_JMP | BPF_JEQ | BPF_K, value, count, 0); }

  void if_any_of(std::initializer_list<u32> values, u32 action) {
    for (const u32 value : values) {
      skip_unless_equal(value, 1);
      finish_with(action);
    }
  }

  /// REQUIRES: the call's number is loaded.
  void if_null(u32 call, std::size_t argument, u32 action, u32 otherwise) {
    skip_unless_equal(call, 6);
    load(argument_offset(argument));
    skip_unless_equal(0, 3);
    load(argument_offset(argument) + 4);
    skip_unless_equal(0, 1);
    finish_with(action);
    finish_with(otherwise);
  }

  std::vector<sock_filter> code;

 private:
  void add(u16 operation, u32 value, u8 if_true = 0, u8 if_false = 0) {
    code.push_back({operation, if_true, if_false, value});
  }
};

std::vector<sock_filter> build_filter(u32 default_action) {
  FilterBuilder filter;
  filter.load(offsetof(seccomp_data, arch));
  filter.skip_if_equal(cpu::kAuditArchitecture, 1);
  filter.finish_with(SECCOMP_RET_ERRNO | ENOSYS);

  filter.load(kNumberOffset);
  filter.if_any_of({kInjectionEnd}, SECCOMP_RET_TRACE);
  filter.if_any_of({SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_madvise, SYS_munmap, SYS_mprotect,
                    SYS_mremap, SYS_mincore, SYS_arch_prctl},
                   SECCOMP_RET_ALLOW);

  filter.load(kCallerOffset + 4);
  filter.skip_unless_equal(0, 4);
  filter.load(kCallerOffset);
  filter.mask(~0xfffU);
  filter.if_any_of({kInjectorAddress}, SECCOMP_RET_ALLOW);

  // Programs do without these calls in older kernels and in containers. A container's own filter
  // hides them from the supervisor, so they must take no part in a run anywhere.
  filter.load(kNumberOffset);
  filter.if_any_of(
      {cpu::kClone3, cpu::kIoUringSetup, cpu::kPidfdOpen, cpu::kOpenat2, cpu::kFchmodat2, SYS_rseq,
       SYS_statx, SYS_membarrier, SYS_pkey_alloc, SYS_get_mempolicy, SYS_set_mempolicy, SYS_mbind,
       SYS_sched_getattr, SYS_execveat},
      SECCOMP_RET_ERRNO | ENOSYS);
  filter.if_any_of({SYS_personality, SYS_capget, SYS_setgroups, SYS_perf_event_open, SYS_unshare,
                    SYS_chroot, SYS_mount, SYS_clock_settime, SYS_settimeofday},
                   SECCOMP_RET_ERRNO | EPERM);

  filter.if_any_of({SYS_clone, SYS_fork, SYS_vfork, SYS_execve, SYS_exit, SYS_rt_sigsuspend,
                    SYS_msync, SYS_shmat, SYS_shmdt},
                   SECCOMP_RET_TRACE);
  // A call with a temporary signal mask may have to become rt_sigsuspend().
  filter.if_null(SYS_epoll_pwait, 4, default_action, SECCOMP_RET_TRACE);
  filter.if_null(cpu::kEpollPwait2, 4, default_action, SECCOMP_RET_TRACE);
  filter.if_null(SYS_ppoll, 3, default_action, SECCOMP_RET_TRACE);
  filter.if_null(SYS_pselect6, 5, default_action, SECCOMP_RET_TRACE);
  filter.if_null(SYS_sigaltstack, 0, SECCOMP_RET_ALLOW, default_action);
  filter.if_null(SYS_rt_sigaction, 1, SECCOMP_RET_ALLOW, default_action);
  filter.skip_if_equal(SYS_mmap, 1);
  filter.finish_with(default_action);
  filter.load(argument_offset(3));
  filter.mask(MAP_ANONYMOUS | MAP_SHARED);
  filter.if_any_of({MAP_ANONYMOUS}, SECCOMP_RET_ALLOW);
  filter.finish_with(SECCOMP_RET_TRACE);
  return filter.code;
}

Result install_filter(std::vector<sock_filter>& code, u32 flags) {
  const sock_fprog program{static_cast<u16>(code.size()), code.data()};
  const Result result = ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
  return result < 0 ? -errno : result;
}

}  // namespace

Filter::Filter()
    : with_notifications_(build_filter(kReturnNotification)),
      without_notifications_(build_filter(SECCOMP_RET_TRACE)) {}

// Notifications are missing in older kernels, and under another listener, as in WSL 2.
Result Filter::install() {
  const Result listener =
      install_filter(with_notifications_, kAllowSpeculation | kNewListener | kWaitKillably);
  return listener >= 0 ? listener : install_filter(without_notifications_, kAllowSpeculation);
}

}  // namespace snowflk::supervisor

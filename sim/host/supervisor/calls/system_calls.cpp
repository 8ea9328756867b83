// Calls that describe the machine and its one unprivileged user, and those that its kernel lacks.
#include <sched.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/calls/dispatch.hpp"

namespace snowflk::supervisor {
namespace {

Result sys_getrandom(Thread& thread, Address buffer, u64 size, u32 flags) {
  require(flags < 8, EINVAL);
  const std::string bytes = thread.machine().hardware.random_bytes(std::min<u64>(size, 32 << 20));
  thread.tracee.write(buffer, bytes);
  return std::ssize(bytes);
}

Result sys_uname(Thread& thread, Address buffer) {
  utsname names{"Linux", "", "5.10.0", "#1 snowflk", "", "(none)"};
  sim::server::machine_name(thread.machine().hardware.id)
      .copy(&names.nodename[0], sizeof names.nodename - 1);
  cpu::kName.copy(&names.machine[0], sizeof names.machine - 1);
  thread.store(buffer, names);
  return 0;
}

Result sys_sysinfo(Thread& thread, Address buffer) {
  struct sysinfo information = {};
  information.uptime = timespec_of(read_clock(thread.machine(), false).value).tv_sec;
  information.totalram = kMemoryBytes;
  information.freeram = kMemoryBytes / 2;
  information.mem_unit = 1;
  thread.store(buffer, information);
  return 0;
}

Result sys_sched_getaffinity(Thread& thread, int /*id*/, u64 size, Address mask) {
  require(size >= sizeof(u64) && size % sizeof(u64) == 0, EINVAL);
  thread.store(mask, (u64{1} << kCoreCount) - 1);
  return sizeof(u64);
}

Result store_zeros(Thread& thread, Address first, Address second) {
  thread.store_unless_null(first, 0);
  thread.store_unless_null(second, 0);
  return 0;
}

Result sys_sched_getparam(Thread& thread, int /*id*/, Address priority) {
  return store_zeros(thread, priority, 0);
}

Result sys_sched_setscheduler(Thread& /*thread*/, int /*id*/, int policy) {
  return policy == SCHED_FIFO || policy == SCHED_RR ? -EPERM : 0;
}

Result sys_sched_get_priority_max(Thread& /*thread*/, int policy) {
  return policy == SCHED_FIFO || policy == SCHED_RR ? 99 : 0;
}
Result sys_sched_get_priority_min(Thread& /*thread*/, int policy) {
  return policy == SCHED_FIFO || policy == SCHED_RR ? 1 : 0;
}

Result get_ids(Thread& thread, Address real, Address effective, Address saved) {
  for (const Address address : {real, effective, saved}) thread.store(address, kUserId);
  return 0;
}

template <std::size_t kCount>
Result set_ids(Thread& thread) {
  const auto ids = std::span{thread.tracee.call().args}.first<kCount>();
  const auto is_own = [](u64 id) {
    return static_cast<u32>(id) == kUserId || static_cast<u32>(id) == UINT32_MAX;
  };
  return std::ranges::all_of(ids, is_own) ? 0 : -EPERM;
}

template <int kError>
Result refuse_call(Thread& thread) {
  thread.machine().hardware.refuse(std::string{current_call_name(thread)}, kError);
}

Result stop_at_call(Thread& thread) {
  throw Limit{std::string{current_call_name(thread)} + " is not simulated"};
}

}  // namespace

std::span<const CallSpec> system_calls() {
  constexpr Result kDefaultPriority = 20;
  static constexpr std::array kCalls{
      handled_by<sys_getrandom>(SYS_getrandom, "getrandom"),
      handled_by<sys_uname>(SYS_uname, "uname"), handled_by<sys_sysinfo>(SYS_sysinfo, "sysinfo"),
      handled_by<sys_sched_getaffinity>(SYS_sched_getaffinity, "sched_getaffinity"),
      handled_by<store_zeros>(SYS_getcpu, "getcpu"),
      handled_by<sys_sched_getparam>(SYS_sched_getparam, "sched_getparam"),
      handled_by<sys_sched_setscheduler>(SYS_sched_setscheduler, "sched_setscheduler"),
      handled_by<sys_sched_get_priority_max>(SYS_sched_get_priority_max, "sched_get_priority_max"),
      handled_by<sys_sched_get_priority_min>(SYS_sched_get_priority_min, "sched_get_priority_min"),
      answered_with<0>(SYS_sched_setaffinity, "sched_setaffinity"),
      answered_with<0>(SYS_sched_setparam, "sched_setparam"),
      answered_with<SCHED_OTHER>(SYS_sched_getscheduler, "sched_getscheduler"),
      answered_with<kDefaultPriority>(SYS_getpriority, "getpriority"),
      answered_with<0>(SYS_setpriority, "setpriority"),
      answered_with<0>(SYS_ioprio_get, "ioprio_get"),
      answered_with<0>(SYS_ioprio_set, "ioprio_set"), answered_with<kUserId>(SYS_getuid, "getuid"),
      answered_with<kUserId>(SYS_geteuid, "geteuid"), answered_with<kUserId>(SYS_getgid, "getgid"),
      answered_with<kUserId>(SYS_getegid, "getegid"), answered_with<0>(SYS_getgroups, "getgroups"),
      handled_by<get_ids>(SYS_getresuid, "getresuid"),
      handled_by<get_ids>(SYS_getresgid, "getresgid"), handled_by<set_ids<1>>(SYS_setuid, "setuid"),
      handled_by<set_ids<1>>(SYS_setgid, "setgid"),
      handled_by<set_ids<2>>(SYS_setreuid, "setreuid"),
      handled_by<set_ids<2>>(SYS_setregid, "setregid"),
      handled_by<set_ids<3>>(SYS_setresuid, "setresuid"),
      handled_by<set_ids<3>>(SYS_setresgid, "setresgid"),
      // A program may need these, so a failure mentions them.
      handled_by<refuse_call<ENOSYS>>(SYS_io_setup, "asynchronous I/O"),
      handled_by<refuse_call<ENOSYS>>(SYS_inotify_init, "inotify"),
      handled_by<refuse_call<ENOSYS>>(SYS_inotify_init1, "inotify"),
      handled_by<refuse_call<EPERM>>(SYS_ptrace, "ptrace"),
      handled_by<refuse_call<EPERM>>(SYS_adjtimex, "adjtimex"),
      handled_by<refuse_call<EPERM>>(SYS_clock_adjtime, "adjtimex"),
      handled_by<stop_at_call>(SYS_semget, "a System V semaphore"),
      handled_by<stop_at_call>(SYS_msgget, "a System V message queue"),
      handled_by<stop_at_call>(SYS_mq_open, "a POSIX message queue")};
  return kCalls;
}

}  // namespace snowflk::supervisor

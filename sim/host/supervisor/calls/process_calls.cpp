// Calls that create, replace, end and await threads and processes.
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <fmt/format.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

/// A real vfork() would block the parent in the kernel, where nothing could be scheduled around it.
Result await_return_of_memory(Thread& thread) {
  const auto id = static_cast<int>(thread.call.progress);
  const auto child = thread.machine().processes.find(id);
  if (child == thread.machine().processes.end() || !child->second->borrows_memory) return id;
  thread.process->child_waiters.add(thread.shared_from_this());
  return kBlocked;
}

Result sys_clone(Thread& thread, u64 flags, Address stack, Address parent_word, Address child_word,
                 Address tls) {
  constexpr u64 kThreadFlags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD;
  constexpr u64 kOtherFlags = CSIGNAL | CLONE_SYSVSEM | CLONE_SETTLS | CLONE_PARENT_SETTID |
                              CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_DETACHED |
                              CLONE_UNTRACED | CLONE_IO;
  constexpr u64 kProcessDescriptorFlag = 0x1000;
  if (thread.call.attempts != 0) return await_return_of_memory(thread);
  require((flags & kProcessDescriptorFlag) == 0, EINVAL);
  const u64 sharing = flags & ~kOtherFlags;
  if (sharing != kThreadFlags && (sharing & ~u64{CLONE_VM | CLONE_VFORK}) != 0) {
    throw Limit{fmt::format("clone() with the flags {:#x} is not simulated", flags)};
  }
  std::vector<Tracee>& spares = thread.process->spare_threads;
  const bool uses_spare = sharing == kThreadFlags && !spares.empty();
  Tracee tracee = uses_spare ? thread.tracee.clone_into(spares.back(), flags, stack, tls)
                             : thread.tracee.clone(flags, stack, tls);
  if (uses_spare) spares.pop_back();
  Process* process = thread.process;
  if (sharing != kThreadFlags) {
    process = &add_process(thread.machine(), *thread.process);
    process->parent = thread.process->weak_from_this();
    process->borrows_memory = (flags & CLONE_VFORK) != 0;
    if ((flags & CLONE_VM) == 0) process->memory = std::make_shared<Memory>(*process->memory);
  }
  Thread& child = add_thread(*process, std::move(tracee));
  child.name = thread.name;
  if ((flags & CLONE_PARENT_SETTID) != 0) thread.store(parent_word, child.id);
  if ((flags & CLONE_CHILD_SETTID) != 0) child.store(child_word, child.id);
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.exit_futex = child_word;
  thread.call.progress = static_cast<u64>(child.id);
  return await_return_of_memory(thread);
}

std::vector<std::string> load_text_array(const Thread& thread, Address array) {
  constexpr std::size_t kTextBytesMax = 128 << 10;
  constexpr std::size_t kTotalBytesMax = 2 << 20;
  std::vector<std::string> texts;
  std::size_t total = 0;
  for (Address text = 0; array != 0 && (text = thread.load<Address>(array)) != 0;
       array += sizeof text) {
    total += texts.emplace_back(thread.load_text(text, kTextBytesMax, E2BIG)).size() + sizeof text;
    require(total <= kTotalBytesMax, E2BIG);
  }
  return texts;
}

Result sys_execve(Thread& thread, Address path, Address arguments, Address environment) {
  execute_program(*thread.process, thread.load_text(path), load_text_array(thread, arguments),
                  load_text_array(thread, environment), thread.tracee.signal_masks());
  thread.process->threads[0]->pending_signals = thread.pending_signals;
  return 0;
}

Result sys_exit(Thread& thread, int code) {
  end_thread(thread, code);
  return 0;
}

Result sys_exit_group(Thread& thread, int code) {
  end_process(*thread.process, W_EXITCODE(code & 255, 0));
  return 0;
}

/// `wanted` is as in waitpid(). Returns the child's id, or 0 after WNOHANG.
Result await_child(Thread& thread, int wanted, int options, int& wait_status) {
  auto& processes = thread.machine().processes;
  const int group = wanted == 0 ? thread.process->group : -wanted;
  bool has_candidate = false;
  for (const auto& [id, child] : processes) {
    const bool matches = wanted > 0 ? id == wanted : wanted == -1 || child->group == group;
    if (!matches || child->parent.lock().get() != thread.process) continue;
    has_candidate = true;
    if (!child->wait_status) continue;
    wait_status = *child->wait_status;
    const int found = id;
    if ((options & WNOWAIT) == 0) processes.erase(found);
    return found;
  }
  if (!has_candidate) return -ECHILD;
  thread.process->child_waiters.add(thread.shared_from_this());
  const Result result = wait_until(
      thread,
      deadline_after(thread, (options & WNOHANG) != 0 ? std::optional{Duration{}} : std::nullopt),
      kRestartable);
  return result == -ETIMEDOUT ? 0 : result;
}

Result sys_wait4(Thread& thread, int wanted, Address status, int options, Address usage) {
  constexpr u32 kOptions = WNOHANG | WUNTRACED | WCONTINUED | __WNOTHREAD | __WCLONE | __WALL;
  require((static_cast<u32>(options) & ~kOptions) == 0, EINVAL);
  int wait_status = 0;
  const Result id = await_child(thread, wanted, options, wait_status);
  if (id <= 0) return id;
  thread.store_unless_null(status, wait_status);
  thread.store_unless_null(usage, rusage{});
  return id;
}

Result sys_waitid(Thread& thread, int kind, int id, Address information, int options,
                  Address usage) {
  require((kind == P_ALL || kind == P_PID || kind == P_PGID) && (options & WEXITED) != 0, EINVAL);
  int status = 0;
  const Result child = await_child(thread,
                                   kind == P_ALL   ? -1
                                   : kind == P_PID ? id
                                                   : -id,
                                   options, status);
  if (child < 0) return child;
  thread.store_unless_null(
      information, child == 0 ? siginfo_t{} : make_child_signal(static_cast<int>(child), status));
  thread.store_unless_null(usage, rusage{});
  return 0;
}

// ---- Ids ------------------------------------------------------------------------------------

Process& process_with_id(Thread& thread, int id) {
  if (id == 0) return *thread.process;
  const auto found = thread.machine().processes.find(id);
  require(found != thread.machine().processes.end(), ESRCH);
  return *found->second;
}

Result sys_getpid(Thread& thread) { return thread.process->id; }
Result sys_gettid(Thread& thread) { return thread.id; }
Result sys_getpgid(Thread& thread, int id) { return process_with_id(thread, id).group; }
Result sys_getsid(Thread& thread, int id) { return process_with_id(thread, id).session; }

Result sys_getppid(Thread& thread) {
  const ProcessPtr parent = thread.process->parent.lock();
  return parent ? parent->id : 1;
}

Result sys_set_tid_address(Thread& thread, Address address) {
  thread.exit_futex = address;
  return thread.id;
}

Result sys_set_robust_list(Thread& thread, Address head) {
  thread.robust_list = head;
  return 0;
}

Result sys_setpgid(Thread& thread, int id, int group) {
  require(group >= 0, EINVAL);
  Process& process = process_with_id(thread, id);
  require(&process == thread.process || process.parent.lock().get() == thread.process, ESRCH);
  const auto is_in_group = [&](const auto& entry) {
    return entry.second->group == group && entry.second->session == process.session;
  };
  require(process.session != process.id &&
              (group == 0 || group == process.id ||
               std::ranges::any_of(thread.machine().processes, is_in_group)),
          EPERM);
  process.group = group == 0 ? process.id : group;
  return 0;
}

Result sys_setsid(Thread& thread) {
  Process& process = *thread.process;
  require(process.group != process.id, EPERM);
  return process.session = process.group = process.id;
}

Result sys_prlimit64(Thread& thread, int id, u32 resource, Address wanted, Address old) {
  require(resource < RLIM_NLIMITS, EINVAL);
  rlimit& limit = process_with_id(thread, id).limits[resource];
  const rlimit next = wanted == 0 ? limit : thread.load<rlimit>(wanted);
  require(next.rlim_cur <= next.rlim_max, EINVAL);
  require(next.rlim_max <= limit.rlim_max, EPERM);
  thread.store_unless_null(old, std::exchange(limit, next));
  return 0;
}

Result sys_getrlimit(Thread& thread, u32 resource, Address limit) {
  return sys_prlimit64(thread, 0, resource, 0, limit);
}
Result sys_setrlimit(Thread& thread, u32 resource, Address limit) {
  return sys_prlimit64(thread, 0, resource, limit, 0);
}

Result sys_prctl(Thread& thread, int option, u64 argument) {
  constexpr std::size_t kNameBytes = 16;
  switch (option) {
    case PR_SET_NAME: {
      const std::string name = thread.tracee.try_read(argument, kNameBytes - 1);
      thread.name = name.substr(0, name.find('\0'));
      return 0;
    }
    case PR_GET_NAME:
      thread.tracee.write(argument,
                          thread.name + std::string(kNameBytes - thread.name.size(), '\0'));
      return 0;
    case PR_SET_PDEATHSIG:
      require(argument < NSIG, EINVAL);
      thread.process->parent_death_signal = static_cast<int>(argument);
      return 0;
    case PR_GET_DUMPABLE: return 1;
    case PR_SET_DUMPABLE:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_TIMERSLACK:
    case PR_SET_THP_DISABLE: return 0;
    default: return -EINVAL;  // as a kernel without that option
  }
}

}  // namespace

std::span<const CallSpec> process_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_clone>(SYS_clone, "vfork"),
      handled_by<sys_execve>(SYS_execve, "exec"),
      handled_by<sys_exit>(SYS_exit, "exit"),
      handled_by<sys_exit_group>(SYS_exit_group, "exit"),
      handled_by<sys_wait4>(SYS_wait4, "wait"),
      handled_by<sys_waitid>(SYS_waitid, "wait"),
      handled_by<sys_getpid>(SYS_getpid, "getpid"),
      handled_by<sys_gettid>(SYS_gettid, "gettid"),
      handled_by<sys_getppid>(SYS_getppid, "getppid"),
      handled_by<sys_getpgid>(SYS_getpgid, "getpgid"),
      handled_by<sys_getsid>(SYS_getsid, "getsid"),
      handled_by<sys_set_tid_address>(SYS_set_tid_address, "set_tid_address"),
      handled_by<sys_setpgid>(SYS_setpgid, "setpgid"),
      handled_by<sys_setsid>(SYS_setsid, "setsid"),
      handled_by<sys_prlimit64>(SYS_prlimit64, "prlimit"),
      handled_by<sys_getrlimit>(SYS_getrlimit, "getrlimit"),
      handled_by<sys_setrlimit>(SYS_setrlimit, "setrlimit"),
      handled_by<sys_set_robust_list>(SYS_set_robust_list, "set_robust_list"),
      handled_by<sys_prctl>(SYS_prctl, "prctl")};
  return kCalls;
}

}  // namespace snowflk::supervisor

// Threads and futexes. The C library builds its mutexes, conditions and joins from these calls.
#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cerrno>
#include <string_view>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"
#include "sim/host/maelstrom/preload/thread_report.hpp"

namespace snowflk::maelstrom::preload {
namespace {

long wait_on_futex(const SystemCall& call, Time deadline) {
  const int* const futex = call.pointer<int>(0);
  if (*futex != call.integer(2)) return -EAGAIN;
  check_for_mutex_cycle();
  const WaitResult result =
      wait_for({.kind = Wait::Kind::futex, .deadline = deadline, .futex = futex});
  return result == WaitResult::woken ? 0 : result == WaitResult::timed_out ? -ETIMEDOUT : -EINTR;
}

long emulate_futex(const SystemCall& call) {
  const timespec* const timeout = call.pointer<timespec>(3);
  const clockid_t clock =
      (call.integer(1) & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  switch (call.integer(1) & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: return wait_on_futex(call, deadline_after(timeout));
    case FUTEX_WAIT_BITSET: return wait_on_futex(call, deadline_at(clock, timeout));
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: {
      const int woken = wake_futex(call.pointer<int>(0), call.integer(2));
      maybe_switch();
      return woken;
    }
    default: refuse({"uses a futex operation other than wait and wake"});
  }
}

long create_thread(const SystemCall& call) {
  enter_run();
  Thread& thread = add_thread();
  const long flags = call.arguments[0];
  if ((flags & CLONE_PARENT_SETTID) != 0) *call.pointer<int>(2) = thread.id;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) thread.exit_futex = call.pointer<int>(3);
  // The new thread continues in the C library's clone(), which needs no register but the stack.
  greg_t* const stack = call.pointer<greg_t>(1) - 1;
  *stack = call.context->uc_mcontext.gregs[REG_RIP];
  if (snowflk_clone(flags & ~CLONE_PARENT_SETTID, to_argument(stack), 0, call.arguments[3],
                    call.arguments[4], &thread) < 0) {
    refuse({"needs more threads than this machine allows"});
  }
  const int id = thread.id;
  maybe_switch();
  return id;
}

/// Every machine appears to have two cores, because programs size their thread pools by that.
long report_two_cores(std::span<unsigned char> mask) {
  std::ranges::fill(mask, 0);
  mask[0] = 0b11;
  return sizeof(long);
}

}  // namespace

void snowflk_enter_thread(void* thread) {
  intercept_system_calls();
  wait_for_turn(*static_cast<Thread*>(thread));
}

CallResult emulate_thread_call(const SystemCall& call) {
  switch (call.number) {
    case SYS_futex: return emulate_futex(call);
    case SYS_clone:
      return (call.arguments[0] & CLONE_THREAD) != 0 ? CallResult{create_thread(call)}
                                                     : std::nullopt;
    case SYS_exit:
      enter_run();
      remove_current_thread();
      return call.forward();
    case SYS_sched_yield:
      note_polling(Polling::yield);
      wait_for({});
      return 0;
    case SYS_gettid: return current_thread().id;
    case SYS_sched_getaffinity:
      return report_two_cores({call.pointer<unsigned char>(2), call.size(1)});
    case SYS_sched_getparam: return *call.pointer<int>(1) = 0;
    case SYS_prctl:
      if (call.integer(0) != PR_SET_NAME) return call.forward();
      current_thread().name = {};
      std::string_view{call.pointer<char>(1)}.copy(current_thread().name.data(),
                                                   sizeof Thread::name - 1);
      return 0;
    default: return std::nullopt;
  }
}

}  // namespace snowflk::maelstrom::preload

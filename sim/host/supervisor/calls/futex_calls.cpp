// The call on which all locks and condition variables are built.
#include <linux/futex.h>

#include <fmt/format.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/processes/futexes.hpp"

namespace snowflk::supervisor {
namespace {

Result wait_on_futex(Thread& thread, Address address, int operation, u32 expected,
                     Address timeout) {
  if (thread.call.attempts == 0) {
    const bool has_bits = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
    const std::optional<Duration> time = load_timeout(thread, timeout);
    thread.call.futex_bits = has_bits ? static_cast<u32>(sixth_argument(thread)) : UINT32_MAX;
    require(thread.call.futex_bits != 0, EINVAL);
    if (thread.load<u32>(address) != expected) return -EAGAIN;
    if (has_bits && time) {
      thread.call.deadline =
          Deadline{Instant{time->value}, (operation & FUTEX_CLOCK_REALTIME) != 0};
    }
    deadline_after(thread, time);
    enqueue_on_futex(thread,
                     futex_key(*thread.process, address, (operation & FUTEX_PRIVATE_FLAG) != 0));
  }
  if (!thread.call.futex) return 0;
  const Result result =
      wait_until(thread, *thread.call.deadline, timeout == 0 ? kRestartable : -EINTR);
  if (result != kBlocked) leave_futex(thread);
  return result;
}

Result sys_futex(Thread& thread, Address address, int operation, int value, u64 fourth,
                 Address other) {
  Machine& machine = thread.machine();
  const auto key = [&](Address at) {
    return futex_key(*thread.process, at, (operation & FUTEX_PRIVATE_FLAG) != 0);
  };
  const auto last = static_cast<u32>(sixth_argument(thread));
  require(address % sizeof(u32) == 0, EINVAL);
  switch (const int command = operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      return wait_on_futex(thread, address, operation, static_cast<u32>(value), fourth);
    case FUTEX_WAKE: return wake_futex(machine, key(address), std::max(value, 1));
    case FUTEX_WAKE_BITSET:
      return last == 0 ? -EINVAL : wake_futex(machine, key(address), std::max(value, 1), last);
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: {
      if (command == FUTEX_CMP_REQUEUE && thread.load<u32>(address) != last) return -EAGAIN;
      const Result woken = wake_futex(machine, key(address), value);
      const auto moved =
          take_futex_waiters(machine, key(address), static_cast<int>(fourth), UINT32_MAX);
      for (const ThreadPtr& waiter : moved) enqueue_on_futex(*waiter, key(other));
      return woken + std::ssize(moved);
    }
    // C libraries test for these, and then do without locks that inherit priorities.
    case FUTEX_LOCK_PI:
    case FUTEX_UNLOCK_PI: machine.hardware.refuse("a priority-inheriting lock", ENOSYS);
    default: throw Limit{fmt::format("futex operation {} is not simulated", command)};
  }
}

}  // namespace

std::span<const CallSpec> futex_calls() {
  static constexpr std::array kCalls{handled_by<sys_futex>(SYS_futex, "futex")};
  return kCalls;
}

}  // namespace snowflk::supervisor

// The queues of threads that wait on futexes.
#pragma once

#include <climits>
#include <ranges>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

inline FutexKey futex_key(const Process& process, Address address, bool is_private) {
  for (const SharedMapping& mapping : process.memory->shared_mappings | std::views::reverse) {
    if (is_private || address < mapping.addresses.begin || address >= mapping.addresses.end) {
      continue;
    }
    return {mapping.inode.get(), address - mapping.addresses.begin + mapping.offset};
  }
  return {process.memory.get(), address};
}

inline void enqueue_on_futex(Thread& thread, FutexKey key) {
  thread.call.futex = key;
  thread.machine().futex_waiters[key].push_back(thread.weak_from_this());
}

/// Returns false if the thread has already been woken.
inline bool leave_futex(Thread& thread) {
  if (!thread.call.futex) return false;
  auto& queues = thread.machine().futex_waiters;
  const auto queue = queues.find(*std::exchange(thread.call.futex, {}));
  queue->second.remove_if([&](const auto& waiter) { return waiter.lock().get() == &thread; });
  if (queue->second.empty()) queues.erase(queue);
  return true;
}

/// Removes the first `count` waiters that share one of `bits`.
inline std::vector<ThreadPtr> take_futex_waiters(Machine& machine, FutexKey key, int count,
                                                 u32 bits) {
  std::vector<ThreadPtr> taken;
  const auto queue = machine.futex_waiters.find(key);
  if (queue == machine.futex_waiters.end()) return taken;
  for (const auto& entry : queue->second) {
    if (std::ssize(taken) >= count) break;
    if (ThreadPtr waiter = entry.lock(); (waiter->call.futex_bits & bits) != 0) {
      taken.push_back(std::move(waiter));
    }
  }
  for (const ThreadPtr& waiter : taken) leave_futex(*waiter);
  return taken;
}

/// Null unless the thread waits for a mutex of glibc, which records its owner.
inline const Thread* owner_of_wanted_mutex(const Thread& thread) {
  constexpr int kContended = 2;
  const auto& arguments = thread.tracee.call().args;
  if (!thread.call.futex || static_cast<int>(arguments[2]) != kContended) return nullptr;
  const auto [state, count, owner, users] =
      value_from<std::array<int, 4>>(thread.tracee.try_read(arguments[0], 4 * sizeof(int)));
  const auto found = std::ranges::find(thread.process->threads, owner, &Thread::id);
  const bool is_mutex = state == kContended && count >= 0 && users > 0 && users < 1000;
  return is_mutex && found != thread.process->threads.end() ? found->get() : nullptr;
}

inline Result wake_futex(Machine& machine, FutexKey key, int count = INT_MAX,
                         u32 bits = UINT32_MAX) {
  const std::vector<ThreadPtr> woken = take_futex_waiters(machine, key, count, bits);
  for (const ThreadPtr& waiter : woken) waiter->on_change(0);
  return std::ssize(woken);
}

}  // namespace snowflk::supervisor

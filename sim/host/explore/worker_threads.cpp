#include "sim/host/explore/worker_threads.hpp"

#include <atomic>
#include <mutex>
#include <thread>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/host/base/crash_guard.hpp"

namespace snowflk::host {

namespace {

struct RunningWorkUnit {
  AbortableCall abortable;
  std::string assertion;
};

RunningWorkUnit& running_work_unit() {
  thread_local RunningWorkUnit instance;
  return instance;
}

void abandon_work_unit(const AssertInfo& info) {
  if (!running_work_unit().abortable.is_running()) return;
  running_work_unit().assertion = fmt::format("{} ({}:{})", info.expression, info.file, info.line);
  running_work_unit().abortable.abandon();
}

}  // namespace

sim::exhaustive::Workers worker_threads(u32 jobs) {
  return [jobs](u32 work_units, const std::function<void(u32)>& work) {
    std::atomic<u64> next = 0;
    std::mutex mutex;
    std::vector<sim::exhaustive::FailedWorkUnit> failed;
    const auto work_until_done = [&] {
      for (u64 claimed_index = next++; claimed_index < work_units; claimed_index = next++) {
        const auto work_unit = static_cast<u32>(claimed_index);
        if (running_work_unit().abortable.run([&] { work(work_unit); })) continue;
        next = work_units;  // All earlier work units have started; start no more.
        const std::lock_guard lock{mutex};
        failed.push_back({.work_unit = work_unit, .assertion = running_work_unit().assertion});
      }
    };
    const AssertHandler previous_handler = set_assert_handler(abandon_work_unit);
    std::vector<std::jthread> threads;
    for (u32 job = 0; job < jobs; ++job) threads.emplace_back(work_until_done);
    for (std::jthread& thread : threads) thread.join();
    set_assert_handler(previous_handler);
    return failed;
  };
}

}  // namespace snowflk::host

#include "real/embedded/background_task.hpp"

#include <pthread.h>
#include <signal.h>

#include <atomic>
#include <map>
#include <mutex>
#include <thread>

namespace snowflk::real {
namespace {

/// The threads of all background tasks in the process. Erasing an entry joins its thread.
struct TaskThreads {
  std::mutex mutex;
  std::map<const BackgroundTask*, std::jthread> threads_by_task;
  std::atomic<u64> forks = 0;
};

TaskThreads& task_threads() {
  static auto* const kThreads = new TaskThreads;  // Leaked, so that it outlives global stores.
  return *kThreads;
}

/// Installs a fork handler that joins all task threads. Returns false if that failed.
bool install_fork_handler() {
  const auto before_fork = [] {
    task_threads().mutex.lock();
    task_threads().threads_by_task.clear();
    task_threads().forks += 1;
  };
  const auto after_fork = [] { task_threads().mutex.unlock(); };
  static const bool kInstalled = ::pthread_atfork(before_fork, after_fork, after_fork) == 0;
  return kInstalled;
}

bool start_thread(const BackgroundTask* task, std::packaged_task<void()>& work) {
  const std::lock_guard lock{task_threads().mutex};
  std::jthread& thread = task_threads().threads_by_task[task];
  sigset_t all_signals{};
  sigset_t old_mask{};
  ::sigfillset(&all_signals);
  ::pthread_sigmask(SIG_SETMASK, &all_signals, &old_mask);  // The thread inherits the mask.
  bool started = true;
  try {
    thread = std::jthread{std::ref(work)};
  } catch (const std::exception&) {
    started = false;
  }
  ::pthread_sigmask(SIG_SETMASK, &old_mask, nullptr);
  return started;
}

}  // namespace

u64 fork_count() { return install_fork_handler() ? task_threads().forks.load() : 0; }

BackgroundTask::BackgroundTask(std::function<void()> work)
    : work_(std::move(work)), done_(work_.get_future()) {
  if (install_fork_handler() && start_thread(this, work_)) {
    // On a shared core, the thread would not start until the caller blocks.
    std::this_thread::yield();
  } else {
    work_();
  }
}

BackgroundTask::~BackgroundTask() {
  done_.wait();  // Wait before taking the lock, which other stores may need.
  const std::lock_guard lock{task_threads().mutex};
  task_threads().threads_by_task.erase(this);
}

bool BackgroundTask::is_done() const {
  return done_.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
}

}  // namespace snowflk::real

#include "real/embedded/errand.hpp"

#include <pthread.h>
#include <signal.h>

#include <atomic>
#include <map>
#include <mutex>
#include <thread>

namespace snowflk::real {
namespace {

/// The threads of all errands in the process. To erase one is to join it.
struct ErrandThreads {
  std::mutex mutex;
  std::map<const Errand*, std::jthread> all;
  std::atomic<u64> forks = 0;
};

ErrandThreads& errand_threads() {
  static auto* const kThreads = new ErrandThreads;  // It stays, for stores that are globals.
  return *kThreads;
}

/// Makes each fork() join the threads first. Returns whether it does.
bool forks_wait() {
  const auto before = [] {
    errand_threads().mutex.lock();
    errand_threads().all.clear();
    errand_threads().forks += 1;
  };
  const auto after = [] { errand_threads().mutex.unlock(); };
  static const bool kWait = ::pthread_atfork(before, after, after) == 0;
  return kWait;
}

bool start_thread(const Errand* errand, std::packaged_task<void()>& work) {
  const std::lock_guard lock{errand_threads().mutex};
  std::jthread& thread = errand_threads().all[errand];
  sigset_t all{};
  sigset_t before{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);  // The thread inherits the mask.
  bool started = true;
  try {
    thread = std::jthread{std::ref(work)};
  } catch (const std::exception&) {
    started = false;
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return started;
}

}  // namespace

u64 fork_count() { return forks_wait() ? errand_threads().forks.load() : 0; }

Errand::Errand(std::function<void()> work) : work_(std::move(work)), done_(work_.get_future()) {
  if (forks_wait() && start_thread(this, work_)) {
    std::this_thread::yield();  // On the same core, the thread would wait until the caller does.
  } else {
    work_();
  }
}

Errand::~Errand() {
  done_.wait();  // Other stores need the lock meanwhile.
  const std::lock_guard lock{errand_threads().mutex};
  errand_threads().all.erase(this);
}

bool Errand::is_done() const {
  return done_.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
}

}  // namespace snowflk::real

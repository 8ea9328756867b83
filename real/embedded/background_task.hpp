// Runs a blocking disk operation on a background thread for the embedded store.
//
// The thread must not disturb the host program: it exits when its work is done and blocks all
// signals. fork() joins it first, so that the child can keep using the store.
#pragma once

#include <functional>
#include <future>

#include "core/base/types.hpp"

namespace snowflk::real {

/// Counts the fork() calls since first use, in both the parent and the child.
u64 fork_count();

class BackgroundTask {
 public:
  /// Starts `work` on a new thread, or runs it inline if no thread can be created.
  explicit BackgroundTask(std::function<void()> work);
  /// Waits for the work.
  ~BackgroundTask();
  BackgroundTask(const BackgroundTask&) = delete;
  BackgroundTask& operator=(const BackgroundTask&) = delete;

  [[nodiscard]] bool is_done() const;
  /// Waits for the work, and rethrows its exception if any.
  void wait() const { done_.get(); }

 private:
  std::packaged_task<void()> work_;
  std::shared_future<void> done_;
};

}  // namespace snowflk::real

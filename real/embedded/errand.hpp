// Waits for the disk on a thread, while the store's caller goes on.
//
// The thread is a guest in another program. It ends with its work, takes no signal, and fork()
// waits for it, so that the child can go on with the store.
#pragma once

#include <functional>
#include <future>

#include "core/base/types.hpp"

namespace snowflk::real {

/// A number that grows with each later fork(), in both processes.
u64 fork_count();

class Errand {
 public:
  /// Begins `work`. If no thread can be had, it does the work at once.
  explicit Errand(std::function<void()> work);
  /// Waits for the work.
  ~Errand();
  Errand(const Errand&) = delete;
  Errand& operator=(const Errand&) = delete;

  [[nodiscard]] bool is_done() const;
  /// Waits for the work, and throws what it has thrown.
  void wait() const { done_.get(); }

 private:
  std::packaged_task<void()> work_;
  std::shared_future<void> done_;
};

}  // namespace snowflk::real

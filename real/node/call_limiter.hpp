// Backpressure for snowflk::Node: limits pending calls, and blocks callers at the limit.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "snowflk/node.hpp"

namespace snowflk::real {

class CallLimiter {
 public:
  explicit CallLimiter(const NodeConfig& config)
      : limit_(config.pending_max), timeout_(config.patience) {}

  /// Waits for a free slot, or throws Unavailable on timeout. The callback thread frees slots and
  /// could deadlock, so it never waits and may use up to twice the limit instead.
  void acquire_slot(bool is_callback) {
    std::unique_lock lock{mutex_};
    const auto has_capacity = [&] { return is_closed_ || pending_ < limit_; };
    if (is_callback ? pending_ / 2 >= limit_
                    : !slot_freed_.wait_for(lock, timeout_, has_capacity)) {
      throw Unavailable{"BUSY the node has too many pending calls (pending_max)"};
    }
    pending_ += 1;
  }
  void release_slot() {
    const std::lock_guard lock{mutex_};
    pending_ -= 1;
    slot_freed_.notify_one();
  }
  /// Wakes all waiters. Later calls do not block.
  void close() {
    const std::lock_guard lock{mutex_};
    is_closed_ = true;
    slot_freed_.notify_all();
  }

 private:
  std::size_t limit_;
  std::chrono::milliseconds timeout_;
  std::mutex mutex_;
  std::condition_variable slot_freed_;
  std::size_t pending_ = 0;
  bool is_closed_ = false;
};

}  // namespace snowflk::real

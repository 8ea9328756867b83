// Lets threads, epoll instances and timers wait for a change of some object.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/types.hpp"
#include "sim/base/cloned.hpp"

namespace snowflk::supervisor {

class Waiter : public sim::Polymorphic {
 public:
  /// `events` are poll(2) events that may have become true. Returns true to stay in the queue.
  /// Spurious calls must be harmless.
  virtual bool on_change(u32 events) = 0;
};

class WaitQueue {
 public:
  void add(const std::shared_ptr<Waiter>& waiter) {
    std::erase_if(waiters_, [&](const auto& other) {
      return other.expired() || !(other.owner_before(waiter) || waiter.owner_before(other));
    });
    waiters_.push_back(waiter);
  }

  void notify(u32 events = UINT32_MAX) {
    if (waiters_.empty()) return;
    auto notified = std::exchange(waiters_, {});  // A waiter may add another.
    std::erase_if(notified, [events](const auto& entry) {
      const auto waiter = entry.lock();
      return !waiter || !waiter->on_change(events);
    });
    notified.insert(notified.end(), waiters_.begin(), waiters_.end());
    waiters_ = std::move(notified);
  }

 private:
  std::vector<std::weak_ptr<Waiter>> waiters_;
};

}  // namespace snowflk::supervisor

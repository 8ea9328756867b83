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
    for (auto& entry : std::exchange(waiters_, {})) {
      const auto waiter = entry.lock();
      if (waiter && waiter->on_change(events)) waiters_.push_back(std::move(entry));
    }
  }

 private:
  std::vector<std::weak_ptr<Waiter>> waiters_;
};

}  // namespace snowflk::supervisor

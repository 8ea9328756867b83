// What a signal handler needs to report that a user's code has crashed or hangs.
#pragma once

#include <string>
#include <utility>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// Incremented at the start and end of each node step, so it is odd during a step.
inline volatile u64& step_progress_counter() {
  static volatile u64 counter = 0;
  return counter;
}

/// Marks a user callback as running for the lifetime of this object.
class UserHook {
 public:
  struct RunningCallback {
    const char* volatile place = nullptr;  // null if no callback is running
    volatile u64 callbacks_started = 0;    // number of callbacks started
  };
  static RunningCallback& running() {
    static RunningCallback instance;
    return instance;
  }

  /// The argument describes the call, as in "check(), after the command: add 5".
  explicit UserHook(std::string place) : call_description_(std::move(place)) {
    begin(call_description_.c_str());
  }
  /// Overload for a string literal, which avoids the copy.
  explicit UserHook(const char* place) { begin(place); }
  UserHook(const UserHook&) = delete;
  UserHook& operator=(const UserHook&) = delete;
  ~UserHook() { running().place = nullptr; }

 private:
  static void begin(const char* place) {
    running().callbacks_started = running().callbacks_started + 1;
    running().place = place;
  }

  std::string call_description_;
};

}  // namespace snowflk::sim

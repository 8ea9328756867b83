// Lets a signal handler report which user callback, such as check(), was running.
#pragma once

#include <string>
#include <utility>

#include "core/base/types.hpp"

namespace snowflk::sim {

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

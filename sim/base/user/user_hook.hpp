// Lets a signal handler say in which function of a user's the simulator is, such as check().
#pragma once

#include <string>
#include <utility>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// The function runs as long as this object lives.
class UserHook {
 public:
  struct Running {
    const char* volatile place = nullptr;  // null: none runs
    volatile u64 begun = 0;                // how many have begun
  };
  static Running& running() {
    static Running only;
    return only;
  }

  /// `place`: "check(), after the command: add 5"
  explicit UserHook(std::string place) : place_(std::move(place)) { begin(place_.c_str()); }
  /// For a literal, which is not copied.
  explicit UserHook(const char* place) { begin(place); }
  UserHook(const UserHook&) = delete;
  UserHook& operator=(const UserHook&) = delete;
  ~UserHook() { running().place = nullptr; }

 private:
  static void begin(const char* place) {
    running().begun = running().begun + 1;
    running().place = place;
  }

  std::string place_;
};

}  // namespace snowflk::sim

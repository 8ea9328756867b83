// Which run this thread works on, so that a failed assertion can say how to repeat it.
#pragma once

#include <string>

#include "sim/host/base/output.hpp"

namespace snowflk::host {

/// Sets this thread's value of type T while the object lives. A thread has one at a time.
template <class T>
class Current {
 public:
  explicit Current(T current) { value() = std::move(current); }
  Current(const Current&) = delete;
  Current& operator=(const Current&) = delete;
  ~Current() { value() = T{}; }

  static T& value() {
    thread_local T current{};
    return current;
  }
};

/// The command that repeats this thread's run; empty if it is in none.
using CurrentRun = Current<std::string>;

/// The output of this thread's story, so that a failed assertion can print what is still in its
/// buffer.
using CurrentStory = Current<Output*>;

}  // namespace snowflk::host

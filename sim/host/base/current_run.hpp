// Thread-local context of the current run, so that a failed assertion can print how to reproduce
// it.
#pragma once

#include <functional>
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

/// The command that reproduces this thread's current run; empty between runs.
using CurrentReproCommand = Current<std::string>;

/// Flushes this thread's buffered event log. The assertion handler calls it before aborting.
using CurrentEventLogOutput = Current<std::function<void()>>;

}  // namespace snowflk::host

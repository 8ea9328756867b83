// Runs the code of the command for a caller of snowflk/testing.hpp. That code sets signal handlers,
// prints and may crash, so it gets a process of its own.
#pragma once

#include <functional>
#include <string>

#include "sim/host/testing/test_call.hpp"

namespace snowflk::host {

/// Returns what `work` returns in a child process that runs the user's code of `call`. If
/// that process does not finish, the verdict is "environment".
SimResult run_in_child(const TestCall& call, const std::function<SimResult(const Target&)>& work);

/// A result with nothing else in it.
SimResult result_of(std::string verdict, std::string sentence);

/// While it lives, it takes in the standard error of this process and of its children.
class StderrCapture {
 public:
  StderrCapture();
  StderrCapture(const StderrCapture&) = delete;
  StderrCapture& operator=(const StderrCapture&) = delete;
  ~StderrCapture();
  /// The last lines so far, without the name of the command before them and the last end of line.
  [[nodiscard]] std::string last_lines() const;

 private:
  int before_;
  int file_;
};

}  // namespace snowflk::host

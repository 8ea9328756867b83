// Runs the simulator in a child process for callers of snowflk/testing.hpp, because it installs
// signal handlers, prints, and may crash.
#pragma once

#include <functional>
#include <string>

#include "sim/host/testing/test_call.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::host {

/// Runs `work` in a child process, with the user code of `call` as its target, and returns its
/// result. If the child dies or cannot start, the verdict is "environment".
SimResult run_in_child(const TestCall& call, const std::function<SimResult(const Target&)>& work);

/// A result with only a verdict and a message.
SimResult make_sim_result(std::string verdict, std::string sentence);

/// Captures the standard error of this process and its children during its lifetime.
class StderrCapture {
 public:
  StderrCapture();
  StderrCapture(const StderrCapture&) = delete;
  StderrCapture& operator=(const StderrCapture&) = delete;
  ~StderrCapture();
  /// The last few captured lines, without the program name prefix and the final newline.
  [[nodiscard]] std::string last_lines() const;

 private:
  int saved_stderr_;
  int file_;
};

// Forwards failed assertions of test frameworks from a child process to the caller. This is the
// library's side of snowflk/frameworks/hooks.hpp.

/// In a child process: from now on, a failed assertion ends the run.
void intercept_assertions();

/// In the caller: if `result` is a failed assertion, fails the framework's current test. A test
/// that fails at the same line again, as it does while RapidCheck shrinks, gets no second report.
void report_assertion(const SimResult& result);

/// Whether a macro such as SKIP or RC_PRE ended the run of `result`.
bool is_skipped(const SimResult& result);
/// In the caller: if is_skipped(result), executes the same macro, which throws.
void repeat_skip(const SimResult& result);

/// Whether the program links a test framework without snowflk's adapter for it. Assertions that
/// fail in a child process would then go unreported.
bool has_framework_without_adapter();

}  // namespace snowflk::host

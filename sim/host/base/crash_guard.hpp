// Keeps the process alive when a call crashes or hangs.
#pragma once

#include <csetjmp>
#include <functional>

namespace snowflk::host {

/// Jumps out of a crashed or hung call with siglongjmp, keeping the process alive. No destructors
/// run.
///
/// Prefer a worker process (sim/base/workers.hpp). This is for callers that still need their
/// in-memory results: the story of a run, its timeline, or the states of the exhaustive search.
// NOLINTBEGIN(cert-err52-cpp, modernize-avoid-setjmp-longjmp): a handler cannot throw through C.
class AbortableCall {
 public:
  /// Returns false if `call` was abandoned.
  bool run(const std::function<void()>& call) {
    if (sigsetjmp(jump_buffer_, 0) != 0) return false;
    is_running_ = true;
    call();
    is_running_ = false;
    return true;
  }

  [[nodiscard]] bool is_running() const { return is_running_; }

  /// For a signal or assertion handler. REQUIRES: this thread is inside run().
  [[noreturn]] void abandon() {
    is_running_ = false;
    siglongjmp(jump_buffer_, 1);
  }

 private:
  volatile bool is_running_ = false;
  sigjmp_buf jump_buffer_{};
};
// NOLINTEND(cert-err52-cpp, modernize-avoid-setjmp-longjmp)

/// Turns a crash in a user's C++ class into a violation, so that the run's story and report can be
/// completed.
///
/// The crash may have corrupted memory, so only a process that displays a single run does this. A
/// worker that has more seeds to run dies instead.
class CrashGuard {
 public:
  /// Enables crash recovery for the lifetime of the object.
  CrashGuard();
  ~CrashGuard();
  CrashGuard(const CrashGuard&) = delete;
  CrashGuard& operator=(const CrashGuard&) = delete;

  /// Jumps out of the guarded call from a signal handler; returns only if there is no such call.
  /// SIGVTALRM means that the call hangs.
  static void abandon(int signal);
};

}  // namespace snowflk::host

// Jumps out of a crashed or hung call with siglongjmp, keeping the process alive. No destructors
// run.
//
// Prefer a worker process (sim/base/workers.hpp). This is for callers that still need their
// in-memory results: the story of a run, its timeline, or the states of the exhaustive search.
#pragma once

#include <csetjmp>
#include <functional>

namespace snowflk::host {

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

}  // namespace snowflk::host

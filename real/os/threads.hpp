// Starts threads with asynchronous signals blocked.
#pragma once

#include <signal.h>

#include <system_error>
#include <thread>
#include <utility>

#include "real/os/fd.hpp"

namespace snowflk::real {

/// Blocks asynchronous signals for this object's lifetime, so that new threads inherit the mask. On
/// those threads, a write beyond `ulimit -f` returns an error instead of raising SIGXFSZ.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t set;
    ::sigfillset(&set);
    for (const int unblocked_signal :
         {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS, SIGPROF}) {
      ::sigdelset(&set, unblocked_signal);
    }
    ::pthread_sigmask(SIG_BLOCK, &set, &old_mask_);
  }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;
  ~BlockedSignals() { ::pthread_sigmask(SIG_SETMASK, &old_mask_, nullptr); }

 private:
  sigset_t old_mask_{};
};

template <class Work>
Result<void> start_thread(std::thread& thread, Work work) {
  const BlockedSignals blocked_signals;
  try {
    thread = std::thread{std::move(work)};
  } catch (const std::system_error& error) {
    return fail_errno("start a thread", error.code().value());
  }
  return {};
}

}  // namespace snowflk::real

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
    for (const int own : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS, SIGPROF}) {
      ::sigdelset(&set, own);
    }
    ::pthread_sigmask(SIG_BLOCK, &set, &before_);
  }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;
  ~BlockedSignals() { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_{};
};

template <class Work>
Result<void> start_thread(std::thread& thread, Work work) {
  const BlockedSignals blocked;
  try {
    thread = std::thread{std::move(work)};
  } catch (const std::system_error& error) {
    return fail_errno("start a thread", error.code().value());
  }
  return {};
}

}  // namespace snowflk::real

#include "sim/host/base/crash_guard.hpp"

#include <csignal>
#include <cstring>

#include "sim/base/user/node_failure.hpp"
#include "sim/host/os/linux.hpp"

namespace snowflk::host {
namespace {

struct GuardedCall {
  AbortableCall abortable;
  volatile int signal = 0;
};

GuardedCall& guarded_call() {
  thread_local GuardedCall instance;
  return instance;
}

sim::Violation violation_for_signal(int signal) {
  if (signal == SIGABRT) return sim::fatal("fails an assertion or aborts");
  if (signal != SIGVTALRM) {
    return sim::fatal("crashes with " + os::signal_name(signal));
  }
  sim::Violation hang = sim::fatal("hangs");
  hang.rule = sim::kHangRule;
  return hang;
}

std::optional<sim::Violation> run_with_crash_recovery(const std::function<void()>& call) {
  if (guarded_call().abortable.run(call)) return std::nullopt;
  return violation_for_signal(guarded_call().signal);
}

}  // namespace

CrashGuard::CrashGuard() { sim::call_guard() = run_with_crash_recovery; }
CrashGuard::~CrashGuard() { sim::call_guard() = nullptr; }

void CrashGuard::abandon(int signal) {
  if (!guarded_call().abortable.is_running()) return;
  guarded_call().signal = signal;
  sigset_t blocked;
  ::sigemptyset(&blocked);
  ::sigaddset(&blocked, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &blocked, nullptr);
  guarded_call().abortable.abandon();
}

}  // namespace snowflk::host

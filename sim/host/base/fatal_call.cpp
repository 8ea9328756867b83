#include "sim/host/base/fatal_call.hpp"

#include <csignal>
#include <cstring>

#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/escape.hpp"

namespace snowflk::host {
namespace {

struct GuardedCall {
  Escape escape;
  volatile int signal = 0;
};

GuardedCall& guarded_call() {
  thread_local GuardedCall only;
  return only;
}

sim::Violation death_by(int signal) {
  if (signal == SIGABRT) return sim::fatal("fails an assertion or aborts");
  if (signal != SIGVTALRM) {
    return sim::fatal(std::string{"crashes with SIG"} + ::sigabbrev_np(signal));
  }
  sim::Violation endless = sim::fatal("hangs");
  endless.rule = sim::kHangs;
  return endless;
}

std::optional<sim::Violation> survive(const std::function<void()>& call) {
  if (guarded_call().escape.run(call)) return std::nullopt;
  return death_by(guarded_call().signal);
}

}  // namespace

FatalCall::FatalCall() { sim::call_guard() = survive; }
FatalCall::~FatalCall() { sim::call_guard() = nullptr; }

void FatalCall::abandon(int signal) {
  if (!guarded_call().escape.is_running()) return;
  guarded_call().signal = signal;
  sigset_t blocked;
  ::sigemptyset(&blocked);
  ::sigaddset(&blocked, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &blocked, nullptr);
  guarded_call().escape.abandon();
}

}  // namespace snowflk::host

#include "tools/cli/base/fatal_call.hpp"

#include <csetjmp>
#include <csignal>
#include <cstring>
#include <utility>

#include "sim/protocol/node_failure.hpp"

namespace snowflk::tools {
namespace {

struct Escape {
  volatile bool is_open = false;
  volatile int signal = 0;
  sigjmp_buf place{};
};

Escape& the_escape() {
  thread_local Escape only;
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

// NOLINTBEGIN(cert-err52-cpp, modernize-avoid-setjmp-longjmp): a handler cannot throw through C.
std::optional<sim::Violation> survive(const std::function<void()>& call) {
  if (sigsetjmp(the_escape().place, 0) != 0) return death_by(the_escape().signal);
  the_escape().is_open = true;
  call();
  the_escape().is_open = false;
  return std::nullopt;
}

}  // namespace

FatalCall::FatalCall() { sim::call_guard() = survive; }
FatalCall::~FatalCall() { sim::call_guard() = nullptr; }

void FatalCall::leave(int signal) {
  Escape& escape = the_escape();
  if (!escape.is_open) return;
  escape.is_open = false;
  escape.signal = signal;
  sigset_t blocked;
  ::sigemptyset(&blocked);
  ::sigaddset(&blocked, signal);
  ::pthread_sigmask(SIG_UNBLOCK, &blocked, nullptr);
  siglongjmp(escape.place, 1);
}
// NOLINTEND(cert-err52-cpp, modernize-avoid-setjmp-longjmp)

}  // namespace snowflk::tools

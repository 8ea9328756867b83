#include "sim/host/base/stop_signals.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "tests/catch.hpp"

namespace snowflk::host::cli {
namespace {

/// The status of a child process that does `work`. Signal handlers belong to a whole process.
template <typename Work>
int status_of(Work work) {
  const pid_t child = ::fork();
  if (child == 0) {
    work();
    ::_exit(7);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  return status;
}

void expect_end(int status) {
  REQUIRE(WIFEXITED(status));
  CHECK(WEXITSTATUS(status) == 7);
}

TEST_CASE("two signals at once are one request, even if the work ends between them") {
  for (const int signal : {SIGINT, SIGTERM}) {
    CAPTURE(signal);
    expect_end(status_of([&] {
      {
        const StopSignals signals;
        std::raise(signal);
        std::raise(signal);
        if (!StopSignals::was_requested()) ::_exit(1);
      }
      std::raise(signal);
    }));
  }
}

TEST_CASE("a second signal two seconds later terminates the process") {
  const int status = status_of([] {
    const StopSignals signals;
    std::raise(SIGINT);
    ::sleep(2);
    std::raise(SIGINT);
  });
  REQUIRE(WIFSIGNALED(status));
  CHECK(WTERMSIG(status) == SIGINT);
}

TEST_CASE("without a request the signal handlers are restored") {
  const int status = status_of([] {
    {
      const StopSignals signals;
    }
    if (StopSignals::was_requested()) ::_exit(1);
    std::raise(SIGTERM);
  });
  REQUIRE(WIFSIGNALED(status));
  CHECK(WTERMSIG(status) == SIGTERM);
}

}  // namespace
}  // namespace snowflk::host::cli

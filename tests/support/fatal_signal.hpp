// For tests of code that must abort.
#pragma once

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "core/base/assert.hpp"
#include "tests/catch.hpp"

namespace snowflk {

/// Runs `body` in a child process. Returns the signal that killed it, or 0 if it exited.
template <typename Body>
int terminating_signal(Body body) {
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    std::signal(SIGABRT, SIG_DFL);
    set_assert_handler(nullptr);
    body();
    ::_exit(0);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

}  // namespace snowflk

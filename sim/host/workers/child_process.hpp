// What a child process does first, so that it never outlives its parent.
#pragma once

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

namespace snowflk::sim {

/// Call in a child to have it killed when `parent` exits for any reason. The setting survives exec.
/// `parent` is the result of getpid() before the fork.
inline void exit_with_parent(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(2);  // The parent ended before prctl.
}

}  // namespace snowflk::sim

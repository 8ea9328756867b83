// What a child process does first, so that it never outlives its parent.
#pragma once

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

namespace snowflk::sim {

/// Called in a child process: it is killed when `parent` exits, in whatever way. This holds for the
/// program that takes its place, too. `parent` is what getpid() returned before the fork.
inline void exit_with_parent(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(2);  // The parent ended before prctl.
}

}  // namespace snowflk::sim

// Turns a crash in a user's C++ class into a violation, so that the run's story and report can be
// completed.
//
// The crash may have corrupted memory, so only a process that displays a single run does this. A
// worker that has more seeds to run dies instead.
#pragma once

namespace snowflk::host {

class CrashGuard {
 public:
  /// Enables crash recovery for the lifetime of the object.
  CrashGuard();
  ~CrashGuard();
  CrashGuard(const CrashGuard&) = delete;
  CrashGuard& operator=(const CrashGuard&) = delete;

  /// Jumps out of the guarded call from a signal handler; returns only if there is no such call.
  /// SIGVTALRM means that the call hangs.
  static void abandon(int signal);
};

}  // namespace snowflk::host

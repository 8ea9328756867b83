// Lets a run outlive a call in which a user's class crashes, so that its story and report end.
//
// Such a call may have damaged any memory. So only a process that shows one run does this. A worker
// that has further seeds to run dies instead.
#pragma once

namespace snowflk::host {

class FatalCall {
 public:
  /// While the object lives, runs outlive such a call.
  FatalCall();
  ~FatalCall();
  FatalCall(const FatalCall&) = delete;
  FatalCall& operator=(const FatalCall&) = delete;

  /// For a signal handler. It returns only if no call can be left. SIGVTALRM means an endless call.
  static void abandon(int signal);
};

}  // namespace snowflk::host

// Graceful shutdown: termination signals set a flag that long-running work polls.
#pragma once

namespace snowflk::host {

/// While this object exists, the first signal only sets the flag. A SIGINT, SIGTERM or SIGQUIT at
/// least a second later kills the process; an earlier one is treated as a duplicate.
///
/// After a stop request the handler stays installed, because the duplicate may arrive when the work
/// has already stopped.
class StopSignals {
 public:
  StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;
  ~StopSignals();
  [[nodiscard]] static bool was_requested();
  /// Whether the grace period after a stop request has expired. Callers then abandon their
  /// remaining runs, so that the command exits within two seconds.
  [[nodiscard]] static bool grace_period_expired();
  /// Makes the grace period unlimited, for output that the user explicitly requested. A second stop
  /// request still kills the process.
  static void disable_grace_period_limit();
};

/// For commands that have nothing to finish: from now on, unless a StopSignals exists, a signal
/// terminates the process at once, with Exit::unfinished.
void exit_on_signals();

}  // namespace snowflk::host

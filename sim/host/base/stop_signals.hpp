// Termination signals as a request to stop, which long work checks now and then.
#pragma once

namespace snowflk::host {

/// While this object exists, the first signal is only noted. A SIGINT, SIGTERM or SIGQUIT that
/// comes a second later or more terminates the process at once; one that comes sooner is taken for
/// the same request.
///
/// After a request the handler stays until the process ends, because the second of two signals may
/// come when the work has already stopped.
class StopSignals {
 public:
  StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;
  ~StopSignals();
  [[nodiscard]] static bool asked();
  /// A command ends within two seconds after the request. So the runs that it needs for its result
  /// are given up once this is true.
  [[nodiscard]] static bool time_is_up();
  /// From now on the time is never up: the user has asked for work that may take longer. A second
  /// request still terminates the process.
  static void lift_time_limit();
};

/// For commands that have nothing to finish: from now on, unless a StopSignals exists, a signal
/// terminates the process at once, with Exit::unfinished.
void exit_on_signals();

}  // namespace snowflk::host

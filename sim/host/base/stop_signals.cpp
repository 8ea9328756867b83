#include "sim/host/base/stop_signals.hpp"

#include <time.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {
namespace {

constexpr int kSignals[] = {SIGTERM, SIGINT};
/// These are left alone if they are ignored, as under nohup, or if a user's program handles them.
/// Batch schedulers send the last three before they kill a job.
constexpr int kOptionalSignals[] = {SIGHUP, SIGQUIT, SIGXCPU, SIGUSR1, SIGUSR2};
constexpr int kDuplicateSignalWindowMs = 1000;
constexpr int kGracePeriodMs = 1500;

struct StopState {
  /// now_ms() at the first signal, or 0 if none has arrived.
  volatile std::sig_atomic_t requested_at_ms = 0;
  int instances = 0;  // the number of live StopSignals objects
  bool has_time_limit = true;
  /// Whether a signal exits with Exit::unfinished while no StopSignals object exists.
  bool exits_on_unhandled_signal = false;
};

StopState& stop_state() {
  static constinit StopState state;
  return state;
}

/// The time since the first call, so that it fits into a sig_atomic_t for weeks.
std::sig_atomic_t now_ms() {
  static const auto kStart = std::chrono::steady_clock::now();
  const auto elapsed = std::chrono::steady_clock::now() - kStart;
  return static_cast<std::sig_atomic_t>(elapsed / std::chrono::milliseconds{1} + 1);
}

/// A terminal or a scheduler may send one signal twice, to the process and to its group. Only a
/// signal that comes later is a second request.
void on_stop_signal(int signal) {
  if (stop_state().requested_at_ms == 0) stop_state().requested_at_ms = now_ms();
  if (now_ms() - stop_state().requested_at_ms < kDuplicateSignalWindowMs) return;
  // Other signals, such as SIGXCPU, repeat automatically and must not interrupt a checkpoint.
  if (signal != SIGINT && signal != SIGTERM && signal != SIGQUIT) return;
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void exit_immediately(int /*signal*/) {
  constexpr std::string_view kLine = "snowflk: stopped: by a signal\n";
  const ssize_t written = ::write(STDERR_FILENO, kLine.data(), kLine.size());
  static_cast<void>(written);  // Nothing can be done if it fails.
  ::_exit(static_cast<int>(Exit::unfinished));
}

void install_stop_handler(void (*handler)(int)) {
  struct sigaction action = {};
  action.sa_handler = handler;
  for (const int signal : kSignals) ::sigaction(signal, &action, nullptr);
  for (const int signal : kOptionalSignals) {
    struct sigaction old = {};
    ::sigaction(signal, nullptr, &old);
    if (old.sa_handler == SIG_DFL || old.sa_handler == on_stop_signal ||
        old.sa_handler == exit_immediately) {
      ::sigaction(signal, &action, nullptr);
    }
  }
}

}  // namespace

StopSignals::StopSignals() {
  static_cast<void>(now_ms());
  stop_state().instances += 1;
  install_stop_handler(on_stop_signal);
}

StopSignals::~StopSignals() {
  stop_state().instances -= 1;
  if (stop_state().instances > 0 || was_requested()) return;
  install_stop_handler(stop_state().exits_on_unhandled_signal ? exit_immediately : SIG_DFL);
}

bool StopSignals::was_requested() { return stop_state().requested_at_ms != 0; }
bool StopSignals::grace_period_expired() {
  return stop_state().has_time_limit && was_requested() &&
         now_ms() - stop_state().requested_at_ms > kGracePeriodMs;
}
void StopSignals::disable_grace_period_limit() { stop_state().has_time_limit = false; }

void exit_on_signals() {
  stop_state().exits_on_unhandled_signal = true;
  install_stop_handler(exit_immediately);
}

}  // namespace snowflk::host

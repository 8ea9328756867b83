#include "sim/host/base/stop_signals.hpp"

#include <time.h>
#include <unistd.h>

#include <csignal>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::tools {
namespace {

constexpr int kSignals[] = {SIGTERM, SIGINT};
constexpr int kSameRequestMs = 1000;
constexpr int kTimeToFinishMs = 1500;

/// The millisecond of the first signal, counted from 1; 0 if none has come.
volatile std::sig_atomic_t& asked_at() {
  static volatile std::sig_atomic_t asked = 0;
  return asked;
}

i64 monotonic_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return i64{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

/// The time since the first call, so that it fits into a sig_atomic_t for weeks.
std::sig_atomic_t now_ms() {
  static const i64 kBegun = monotonic_ms();
  return static_cast<std::sig_atomic_t>(monotonic_ms() - kBegun + 1);
}

/// A terminal or a scheduler may send one signal twice, to the process and to its group. Only a
/// signal that comes later is a second request.
void note(int signal) {
  if (asked_at() == 0) asked_at() = now_ms();
  if (now_ms() - asked_at() < kSameRequestMs) return;
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void end_at_once(int /*signal*/) {
  constexpr std::string_view kLine = "snowflk: stopped: by a signal\n";
  const ssize_t written = ::write(STDERR_FILENO, kLine.data(), kLine.size());
  static_cast<void>(written);  // Nothing can be done if it fails.
  ::_exit(static_cast<int>(Exit::unfinished));
}

void handle_with(void (*handler)(int)) {
  struct sigaction action = {};
  action.sa_handler = handler;
  for (const int signal : kSignals) ::sigaction(signal, &action, nullptr);
}

/// How many StopSignals there are.
int& alive() {
  static int count = 0;
  return count;
}

bool& has_time_limit() {
  static bool has = true;
  return has;
}

/// The signal handler for the time in which no StopSignals exists.
void (*&otherwise())(int) {
  static void (*handler)(int) = SIG_DFL;
  return handler;
}

}  // namespace

StopSignals::StopSignals() {
  static_cast<void>(now_ms());
  alive() += 1;
  handle_with(note);
}

StopSignals::~StopSignals() {
  alive() -= 1;
  if (alive() == 0 && !asked()) handle_with(otherwise());
}

bool StopSignals::asked() { return asked_at() != 0; }
bool StopSignals::time_is_up() {
  return has_time_limit() && asked() && now_ms() - asked_at() > kTimeToFinishMs;
}
void StopSignals::lift_time_limit() { has_time_limit() = false; }

void end_on_signals() {
  otherwise() = end_at_once;
  handle_with(end_at_once);
}

}  // namespace snowflk::tools

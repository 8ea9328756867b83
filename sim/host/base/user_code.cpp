// The signal handlers allocate, so they can deadlock if user code was interrupted inside the
// allocator. That is accepted: the program has already crashed or hung.
#include "sim/host/base/user_code.hpp"

#include <pthread.h>
#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/typed/typed_service.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/crash_guard.hpp"
#include "sim/host/base/current_run.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"

namespace snowflk::host {
namespace {

constexpr int kWatchdogTicksMax = 10;  // watchdog ticks after which a call counts as hung

void report_user_code_failure(const std::string& message);

/// What the signal handlers read.
struct CrashHandlerState {
  const Target* target = nullptr;  // null: there is no UserCodeGuard
  void (*report_callback_crash)(const std::string&) = report_user_code_failure;
  typed::RunningCommand running;
  std::chrono::milliseconds hang_timeout{10'000};
  bool is_library_call = false;
  bool hides_arguments = false;
};

CrashHandlerState& crash_handler_state() {
  static CrashHandlerState state;
  return state;
}

std::string_view target_name() {
  return (crash_handler_state().target != nullptr ? *crash_handler_state().target : Target{})
      .name();
}

/// Formats a state machine command: "add 5".
std::string phrase(const typed::Call& call) {
  const Target* const target = crash_handler_state().target;
  SNOWFLK_ASSERT(target != nullptr);  // Only a guard's service records a running command.
  if (crash_handler_state().hides_arguments) {
    return target->user_type()->commands()[call.command].name;
  }
  return typed::phrase(*target->user_type(), call);
}

void report_user_code_failure(const std::string& message) {
  if (crash_handler_state().is_library_call) {
    return static_cast<void>(write_all(STDERR_FILENO, message + "\n"));
  }
  print_error(message);
  const std::string& command = CurrentReproCommand::value();
  if (!command.empty()) print_error(fmt::format("to repeat it: {}", command));
}

/// A run inside a search has no reproduction command, so the message becomes the run's result.
void report_or_fail_run(const std::string& message) {
  if (!crash_handler_state().is_library_call && CurrentReproCommand::value().empty()) {
    sim::abort_worker_run(message);
  }
  report_user_code_failure(message);
}

/// The running user callback other than a command, such as "check(), after entry 5"; or empty.
std::string running_hook_name() {
  if (const u32 version = crash_handler_state().running.upgrade_target_version; version != 0) {
    return fmt::format("upgrade() to version {}", version);
  }
  const char* const place = sim::UserHook::running().place;
  return place != nullptr ? place : "";
}

/// Reports the command or callback that crashed, then re-raises the signal.
void on_crash(int signal) {
  CrashGuard::abandon(signal);
  if (const typed::Call* const call = crash_handler_state().running.call) {
    report_user_code_failure(
        fmt::format("{} crashed in the command: {}", target_name(), phrase(*call)));
    const u64 index = crash_handler_state().running.index;
    if (index != 0 && !crash_handler_state().is_library_call &&
        CurrentReproCommand::value().empty()) {
      print_error(fmt::format(
          "that command is log entry {}, so every restart applies it again. Make apply() "
          "throw for it instead of crashing, and run the fixed program on all nodes",
          index));
    }
  } else if (const std::string place = running_hook_name(); !place.empty()) {
    crash_handler_state().report_callback_crash(
        fmt::format("{} crashed in {}", target_name(), place));
  }
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

/// Installs the crash handler on an alternate stack, so that it also works after a stack overflow.
void install_crash_handler(void (*report_callback_crash)(const std::string&)) {
  crash_handler_state().report_callback_crash = report_callback_crash;
  static char alternate_stack[256 << 10];
  stack_t stack{};
  ::sigaltstack(nullptr, &stack);
  if ((stack.ss_flags & SS_DISABLE) != 0) {
    stack = {.ss_sp = alternate_stack, .ss_flags = 0, .ss_size = sizeof alternate_stack};
    ::sigaltstack(&stack, nullptr);
  }
  struct sigaction action = {};
  action.sa_handler = on_crash;
  action.sa_flags = SA_ONSTACK;
  for (const int signal : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV}) {
    ::sigaction(signal, &action, nullptr);
  }
}

/// The watchdog's timer handler. It fires `kWatchdogTicksMax` times per `hang_timeout` of CPU time.
void on_user_watchdog_tick(int) {
  static u64 previous_call_count = 0;
  static int ticks_in_same_call = 0;
  const typed::Call* const call = crash_handler_state().running.call;
  const bool is_in_user_code = call != nullptr ||
                               crash_handler_state().running.upgrade_target_version != 0 ||
                               sim::UserHook::running().place != nullptr;
  const u64 callbacks_started =
      crash_handler_state().running.begun + sim::UserHook::running().callbacks_started;
  const bool is_same_call =
      std::exchange(previous_call_count, callbacks_started) == callbacks_started && is_in_user_code;
  ticks_in_same_call = is_same_call ? ticks_in_same_call + 1 : 0;
  if (ticks_in_same_call != kWatchdogTicksMax) return;
  CrashGuard::abandon(SIGVTALRM);
  const auto ms = crash_handler_state().hang_timeout.count();
  const std::string time =
      ms % 1000 == 0 && ms > 1000 ? fmt::format("{} seconds", ms / 1000) : fmt::format("{} ms", ms);
  report_or_fail_run(call != nullptr
                         ? fmt::format("{} has spent {} of processor time in the command: {}",
                                       target_name(), time, phrase(*call))
                         : fmt::format("{} has spent {} of processor time in {}", target_name(),
                                       time, running_hook_name()));
  if (crash_handler_state().is_library_call) ::_exit(kHangExitStatus);
  if (!CurrentReproCommand::value().empty()) ::_exit(static_cast<int>(Exit::assertion));
}

}  // namespace

UserCodeGuard::UserCodeGuard(const AnyType& type)
    : service_(typed::make_service(type, &crash_handler_state().running)),
      target_{.kind = &kUserStateMachineTarget, .service = service_.get()} {
  // Only print the message. It contains log indexes, so as a run's result it would defeat the
  // grouping of equal failures.
  install_crash_handler(report_user_code_failure);
}

UserCodeGuard::UserCodeGuard(const AnyProtocol& code)
    : target_{.kind = &kUserClassTarget, .user_code = &code} {
  install_crash_handler(report_or_fail_run);
}

UserCodeGuard::UserCodeGuard(const AnyProtocol& code, std::vector<std::string> node_arguments)
    : target_{.kind = &kUserProgramTarget,
              .user_code = &code,
              .node_arguments = std::move(node_arguments)} {}

const Target* UserCodeGuard::exchange_target(const Target* target) {
  return std::exchange(crash_handler_state().target, target);
}

std::string running_callback() {
  const typed::Call* const call = crash_handler_state().running.call;
  return call != nullptr ? "the command: " + phrase(*call) : running_hook_name();
}

void hide_command_arguments() { crash_handler_state().hides_arguments = true; }

void start_user_code_watchdog() {
  if (crash_handler_state().target == nullptr && !crash_handler_state().is_library_call) return;
  std::signal(SIGVTALRM, on_user_watchdog_tick);
  const auto tick =
      std::chrono::microseconds{crash_handler_state().hang_timeout}.count() / kWatchdogTicksMax;
  const timeval time{.tv_sec = tick / 1'000'000, .tv_usec = tick % 1'000'000};
  const itimerval timer{.it_interval = time, .it_value = time};
  ::setitimer(ITIMER_VIRTUAL, &timer, nullptr);
}

void watch_user_code_for_library(std::chrono::milliseconds hang_timeout) {
  crash_handler_state().hang_timeout = hang_timeout;
  crash_handler_state().is_library_call = true;
  start_user_code_watchdog();
  ::pthread_atfork(nullptr, nullptr, start_user_code_watchdog);
}

}  // namespace snowflk::host

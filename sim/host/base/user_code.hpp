// Reports the callback in which a user's code crashes or hangs.
#pragma once

#include <chrono>
#include <memory>

#include "sim/host/base/target.hpp"

namespace snowflk::host {

/// Makes the Target for a user's type or protocol, and reports its crashes while this object lives.
/// It installs signal handlers, so a library call creates it only in a child process.
class UserCodeGuard {
 public:
  explicit UserCodeGuard(const AnyType& type);
  explicit UserCodeGuard(const AnyProtocol& code);
  /// For a program behind --node, which cannot crash this process.
  UserCodeGuard(const AnyProtocol& code, std::vector<std::string> node_arguments);
  UserCodeGuard(const UserCodeGuard&) = delete;
  UserCodeGuard& operator=(const UserCodeGuard&) = delete;
  ~UserCodeGuard() { exchange_target(previous_target_); }

  [[nodiscard]] const Target& target() const { return target_; }

 private:
  /// Sets the target that the crash handlers report on, and returns the previous one.
  static const Target* exchange_target(const Target* target);

  std::unique_ptr<kv::Service> service_;
  Target target_;
  const Target* previous_target_ = exchange_target(&target_);
};

/// Describes the running user callback, such as "the command: add 5". Empty if unknown.
std::string running_callback();

/// Starts a watchdog that reports a user callback after 10 seconds of CPU time and ends the
/// simulated run. No effect without user code. Must be called again after fork().
void start_user_code_watchdog();
/// From now on, reports of a crash or a hang name the command without its arguments. A server's
/// commands hold its clients' data, which its log must not.
void hide_command_arguments();

/// Starts the watchdog for the testing API, in this process and its future children. They exit with
/// `kHangExitStatus` if one callback takes `hang_timeout`. Reports go to standard error without a
/// reproduction command, because there is none.
void watch_user_code_for_library(std::chrono::milliseconds hang_timeout);
inline constexpr int kHangExitStatus = 124;

}  // namespace snowflk::host

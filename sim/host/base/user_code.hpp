// Reports the callback in which a user's code crashes or hangs.
#pragma once

#include <chrono>
#include <memory>

#include "sim/host/base/target.hpp"

namespace snowflk::host {

/// Makes the Target for a user's type or protocol, and reports its crashes while this object lives.
/// It installs signal handlers, so a library call creates it only in a child process.
class UserCode {
 public:
  explicit UserCode(const AnyType& type);
  explicit UserCode(const AnyProtocol& code);
  /// For a program behind --node, which cannot crash this process.
  UserCode(const AnyProtocol& code, std::vector<std::string> node_arguments);
  UserCode(const UserCode&) = delete;
  UserCode& operator=(const UserCode&) = delete;
  ~UserCode() { watch(previous_); }

  [[nodiscard]] const Target& target() const { return target_; }

 private:
  /// Returns the target that was watched before.
  static const Target* watch(const Target* target);

  std::unique_ptr<kv::Service> service_;
  Target target_;
  const Target* previous_ = watch(&target_);
};

/// The user's code that is running: "the command: add 5", "check(), after entry 5". Empty: unknown.
std::string running_callback();

/// From now on, reports a command that has taken 10 seconds of processor time. A simulated run then
/// ends. No effect in programs without a user's code. A child process needs a call of its own.
void time_user_code();

/// For a process that runs worlds for a library call, and for its children. They all time the
/// user's code, and exit with kEndlessStatus if one call takes `time_max`. Their reports are bare
/// messages on standard error, because there is no command line to repeat.
void watch_user_code_for_library(std::chrono::milliseconds time_max);
inline constexpr int kEndlessStatus = 124;

}  // namespace snowflk::host

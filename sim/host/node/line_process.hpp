// A child process that answers each line with a line. It is killed when this process exits.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::host::program {

inline constexpr std::size_t kLineBytesMax = 16 << 20;
/// How much of the tail of the child's standard error is kept per exchange.
inline constexpr std::size_t kStderrBytesMax = 8 << 10;

/// Describes how a process ended, as in "exited with code 1". `code` is as for LineProcess::end().
std::string describe_exit_code(int code);
/// Converts a status of wait(2) to such a code.
int exit_code_of_status(int status);

class LineProcess {
 public:
  /// Runs `command` in a shell. If given, `prepare` runs in the new process just before that.
  /// Throws std::system_error if no process can be made.
  explicit LineProcess(const std::string& command, const std::function<void()>& prepare = {});
  ~LineProcess() { end(); }
  LineProcess(const LineProcess&) = delete;
  LineProcess& operator=(const LineProcess&) = delete;

  /// False after the child is killed, and in any process forked from the one that spawned it.
  [[nodiscard]] bool is_usable() const;
  /// The buffer that the next exchange() writes to the child's standard input.
  std::string& input() { return input_; }
  /// Sends the input, waits for a newline, and returns all output without the final newline. The
  /// result is valid until the next call. On error, kills the child and throws NodeFailure.
  std::string_view exchange(Duration timeout);
  /// The child's standard error during the last exchange().
  [[nodiscard]] const std::string& printed() const { return stderr_tail_; }
  /// Kills the child's process group. Returns the exit code, or 128 plus the signal number.
  int end();

 private:
  void send_input();
  void drain_stderr();
  [[noreturn]] void fail(sim::Violation violation);
  std::string describe_exit();

  pid_t parent_;
  pid_t supervisor_ = -1;
  int stdin_fd_ = -1;
  int stdout_fd_ = -1;
  int stderr_fd_ = -1;
  std::string input_;
  std::size_t bytes_sent_ = 0;
  std::string output_;
  std::string stderr_tail_;
  std::size_t stderr_bytes_ = 0;
};

}  // namespace snowflk::host::program

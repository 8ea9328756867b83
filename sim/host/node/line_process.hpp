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

/// Measures a timeout in real time, around calls to poll(2).
class PollTimeout {
 public:
  /// One poll uses up at most this much of the timeout, so that suspending this process does not
  /// make a child look hung.
  static constexpr int kSliceMs = 100;

  explicit PollTimeout(Duration timeout) : time_left_(timeout) {}
  /// Call after each poll.
  bool has_expired();

 private:
  Duration time_left_;
  std::chrono::steady_clock::time_point last_poll_ = std::chrono::steady_clock::now();
};

/// Appends to `text`, and returns the result of read(2).
ssize_t read_into(int file, std::string& text);
void close_if_open(int& file);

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

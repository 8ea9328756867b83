// A child process that answers each line with a line. It is killed when this process exits.
#pragma once

#include <sys/types.h>

#include <expected>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::host::program {

inline constexpr std::size_t kLineBytesMax = 16 << 20;
/// So many of the last bytes that it has printed on standard error are kept for one answer.
inline constexpr std::size_t kPrintedBytesMax = 8 << 10;

class LineProcess {
 public:
  /// Runs `command` in a shell. Throws std::system_error if no process can be made.
  explicit LineProcess(const std::string& command);
  ~LineProcess() { end(); }
  LineProcess(const LineProcess&) = delete;
  LineProcess& operator=(const LineProcess&) = delete;

  /// False after end(), and in a fork of the process that has started it.
  [[nodiscard]] bool is_usable() const;
  /// The next exchange() sends this.
  std::string& input() { return input_; }
  /// Returns all that it has written when a line is complete, without the last line break. The
  /// result is valid until the next call. After an error it kills the process and throws
  /// NodeFailure.
  std::string_view exchange(Duration timeout);
  /// What it has printed on standard error during the last exchange().
  [[nodiscard]] const std::string& printed() const { return printed_; }
  /// Kills it, and all that it has started. Returns its exit code, or 128 plus a signal.
  int end();

 private:
  void send_input();
  void take_printed();
  [[noreturn]] void fail(sim::Violation violation);
  std::string describe_exit();

  pid_t parent_;
  pid_t supervisor_ = -1;
  int to_ = -1;
  int from_ = -1;
  int errors_ = -1;
  std::string input_;
  std::size_t sent_ = 0;
  std::string output_;
  std::string printed_;
  std::size_t printed_bytes_ = 0;
};

}  // namespace snowflk::host::program

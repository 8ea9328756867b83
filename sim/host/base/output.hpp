// Standard output and standard error of a command.
//
// Output is buffered, and write errors are sticky. A closed pipe (`| head`) is not an error: the
// command stops printing and exits early.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {

class Output {
 public:
  Output() = default;
  Output(const Output&) = delete;
  Output& operator=(const Output&) = delete;
  ~Output() { flush(); }

  void write(std::string_view text);
  /// Writes `text` and a newline.
  void line(std::string_view text);
  void flush();

  /// The reader has closed the pipe.
  [[nodiscard]] bool pipe_closed() const { return pipe_closed_; }
  /// Printing failed for another reason, such as a full disk.
  [[nodiscard]] bool failed() const { return failed_; }
  /// Prints the rest of the buffer. Returns `verdict`, or Exit::environment in place of a pass if
  /// printing has failed.
  [[nodiscard]] Exit finish(Exit verdict);

 private:
  std::string buffer_;
  bool pipe_closed_ = false;
  bool failed_ = false;
};

/// The executable's name for messages: "snowflk", or that of a user's program built on the library.
std::string_view program_name();
/// Takes the name from the last component of `path`, which is argv[0].
void set_program_name(std::string_view path);

/// Formats "PROGRAM: text" as one line, with control characters escaped.
std::string format_error_line(std::string_view text);
/// Prints "PROGRAM: text" to standard error.
void print_error(std::string_view text);
/// Prints an error about the command line or an input file, and returns Exit::usage.
Exit fail_with(std::string_view message);

/// Prints an error, and returns `code`.
inline Exit report_error(Exit code, std::string_view message) {
  print_error(message);
  return code;
}

/// A value, or the exit code of an error that has already been printed.
template <class T>
using OrExit = std::expected<T, Exit>;

/// fail_with() for a function that returns an OrExit.
template <class... Args>
std::unexpected<Exit> usage_error(fmt::format_string<Args...> format, Args&&... args) {
  return std::unexpected(fail_with(fmt::format(format, std::forward<Args>(args)...)));
}

/// Prints a command's whole result, and returns as Output::finish() does.
Exit print_result(std::string_view text, Exit verdict = Exit::pass);
/// print_result() with a trailing newline.
inline Exit print_line(const std::string& text, Exit verdict = Exit::pass) {
  return print_result(text + "\n", verdict);
}

/// Replaces the last line of a terminal by `text`, until an error message or clear_status() removes
/// it.
void show_status(std::string_view text);
void clear_status();

bool stdout_is_terminal();
bool stderr_is_terminal();
/// Standard output is a terminal, and NO_COLOR is not set (https://no-color.org).
bool should_use_colour();

}  // namespace snowflk::host

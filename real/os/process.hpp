// Starts a child process, which never outlives us, signals it and waits for it by its id.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "real/os/fd.hpp"

namespace snowflk::real {

/// How a process ended.
struct ProcessEnd {
  int exit_code = 0;
  int signal = 0;  // the signal that ended it; 0: it has exited
};
/// "with exit code 2", "by signal 9".
std::string text_of(ProcessEnd end);

/// What is unusual about a child.
struct ProcessSettings {
  std::string errors{};    // a file for its standard error; empty: the log
  std::string variable{};  // "NAME=value", for its environment
};

class Process {
 public:
  /// Starts `words`, the program's path first, in a process group of its own. Its standard output
  /// and error are appended to `log`. When the thread that started it ends, the kernel kills it.
  static Result<Process> start(std::vector<std::string> words, const std::string& log,
                               const ProcessSettings& settings = {});

  Process(Process&& other) noexcept;
  Process& operator=(Process&& other) noexcept;
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  /// Kills it, if it runs, and waits for it.
  ~Process();

  [[nodiscard]] pid_t id() const { return id_; }
  [[nodiscard]] bool running();
  /// Does nothing if the process has ended.
  void signal(int number);
  /// How the process has ended; nothing while it runs.
  std::optional<ProcessEnd> ended();
  /// Waits up to `milliseconds` for its end.
  std::optional<ProcessEnd> wait(int milliseconds);

 private:
  explicit Process(pid_t id) : id_(id) {}
  pid_t id_ = 0;
  std::optional<ProcessEnd> end_;
};

}  // namespace snowflk::real

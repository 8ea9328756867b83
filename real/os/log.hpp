// The server's log: lines for the whole process, or wherever a thread sends its own.
//
// Only log.cpp includes the library that writes them: it has all its code in headers, and every
// file that includes them compiles it again.
#pragma once

#include <functional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/base/types.hpp"

namespace snowflk::real {

enum class LogLevel : u8 { trace, debug, info, warn, error };

/// Starts the log for lines of `level` ("trace" to "error", or "off") and above. Lines show `self`.
/// They go to `write`, which returns false if it drops one. The log then says how many it lacks.
void start_log(std::string_view level, NodeId self, bool as_json,
               std::function<bool(std::string_view)> write);
/// From now on the log takes no lines.
void end_log();
u64 dropped_log_lines();
/// A line of a log in JSON, with the present time, and without its end.
std::string json_log_line(LogLevel level, NodeId self, std::string_view message);

/// While it lives, the lines of the thread that has made it go to `write` and nowhere else.
class ThreadLog {
 public:
  using Write = std::function<void(std::string_view level, std::string_view line)>;
  /// `level`: as for start_log().
  ThreadLog(std::string_view level, Write write);
  ThreadLog(const ThreadLog&) = delete;
  ThreadLog& operator=(const ThreadLog&) = delete;
  ~ThreadLog();

  [[nodiscard]] bool takes(LogLevel level) const { return std::to_underlying(level) >= least_; }
  void write(LogLevel level, std::string_view line) const;

 private:
  std::size_t least_;  // the number of a LogLevel; a larger one: none is written
  Write write_;
};

/// Whether lines of `level` are written.
bool logs(LogLevel level);
void log_line(LogLevel level, std::string_view line);

template <class... Args>
void log(LogLevel level, fmt::format_string<Args...> format, Args&&... args) {
  if (logs(level)) log_line(level, fmt::format(format, std::forward<Args>(args)...));
}

}  // namespace snowflk::real

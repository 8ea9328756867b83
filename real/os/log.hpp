// The server's log: lines on standard error.
//
// Only log.cpp includes the library that writes them: it has all its code in headers, and every
// file that includes them compiles it again.
#pragma once

#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/base/types.hpp"

namespace snowflk::real {

enum class LogLevel : u8 { trace, debug, info, warn, error };

/// Starts the log for lines of `level` ("trace" to "error", or "off") and above. Lines show `self`.
void start_log(std::string_view level, NodeId self);

/// Whether lines of `level` are written.
bool logs(LogLevel level);
void log_line(LogLevel level, std::string_view line);

template <class... Args>
void log(LogLevel level, fmt::format_string<Args...> format, Args&&... args) {
  if (logs(level)) log_line(level, fmt::format(format, std::forward<Args>(args)...));
}

}  // namespace snowflk::real

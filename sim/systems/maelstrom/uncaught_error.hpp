// Recognizes what language runtimes print when a panic or an exception ends a thread or a task.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/base/text/printable.hpp"

namespace snowflk::sim {

inline bool has_sanitizer_finding(std::string_view text) {
  // Go's panics have the words of UndefinedBehaviorSanitizer too.
  return text.contains("Sanitizer") || text.contains("DATA RACE") ||
         text.contains(": runtime error: ");
}

/// Returns the first lines of the first such report in `error_output`, or no line.
inline std::vector<std::string> find_uncaught_error(std::string_view error_output) {
  constexpr std::size_t kBytesMax = 1000;
  std::size_t first = error_output.size();
  for (const std::string_view words :
       {"panicked at", "panic: ", "fatal error: ", "Exception in thread",
        "Task exception was never retrieved", "terminated with exception",
        "ERROR: AddressSanitizer", "WARNING: DATA RACE"}) {
    first = std::min(first, error_output.find(words));
  }
  std::vector<std::string> lines = printable_lines(error_output.substr(first, kBytesMax));
  const bool has_stack = !lines.empty() && has_sanitizer_finding(lines[0]);
  lines.resize(std::min<std::size_t>(lines.size(), has_stack ? 6 : 2));
  return lines;
}

}  // namespace snowflk::sim

// Rate-limits log messages about a recurring failure, with exponential backoff.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {

class LogRateLimiter {
 public:
  /// Returns the line to log for an occurrence at `now`, or nullopt if it is suppressed.
  std::optional<std::string> next_line(Instant now, std::string_view description);

 private:
  Instant last_occurrence_{0};
  Instant next_log_at_{0};
  Duration backoff_{0};
  u64 suppressed_ = 0;
};

/// Rate-limits messages that remote hosts can trigger. Each reason has its own limit, so that one
/// cannot hide another.
class RateLimitedLog {
 public:
  void log(LogLevel level, Instant now, std::string_view reason, std::string_view line);

 private:
  std::map<std::string, LogRateLimiter, std::less<>> by_reason_;
};

}  // namespace snowflk::real

// Limits the log lines about a failure that repeats: one at once, then ever fewer.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {

class Refusals {
 public:
  /// The line to log about a refusal at `now`; nothing if the last line is recent.
  std::optional<std::string> tell(Instant now, std::string_view what);

 private:
  Instant last_{0};
  Instant next_{0};
  Duration wait_{0};
  u64 untold_ = 0;
};

/// Logs what a stranger can repeat. Each reason is limited by itself, so that one hides no other.
class RepeatedLines {
 public:
  void log(LogLevel level, Instant now, std::string_view reason, std::string_view line);

 private:
  std::map<std::string, Refusals, std::less<>> by_reason_;
};

}  // namespace snowflk::real

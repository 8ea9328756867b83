// A progress line on standard error, shown only if that is a terminal.
#pragma once

#include <chrono>
#include <functional>
#include <string>

namespace snowflk::host {

class StatusLine {
 public:
  StatusLine();
  StatusLine(const StatusLine&) = delete;
  StatusLine& operator=(const StatusLine&) = delete;
  ~StatusLine() { clear(); }

  /// Displays the result of `text`. Updates are limited to ten per second unless `is_final` is set.
  void show(const std::function<std::string()>& text, bool is_final = false);
  /// Erases the line before other output, and resets the rate limit.
  void clear();
  /// The time since construction.
  [[nodiscard]] std::chrono::milliseconds elapsed() const;

 private:
  using Clock = std::chrono::steady_clock;
  bool enabled_;
  Clock::time_point started_at_ = Clock::now();
  Clock::time_point last_redraw_;
};

/// Formats a duration: "45s", "12m 5s", "3h 20m".
std::string time_text(std::chrono::duration<long double> time);

}  // namespace snowflk::host

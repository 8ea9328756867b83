#include "real/os/log_rate_limiter.hpp"

#include <algorithm>

namespace snowflk::real {
namespace {

constexpr Duration kLogBackoffMin = seconds(1);
constexpr Duration kLogBackoffMax = seconds(60);
/// The backoff resets after this long without an occurrence.
constexpr Duration kLogBackoffResetAfter = seconds(10);

}  // namespace

std::optional<std::string> LogRateLimiter::next_line(Instant now, std::string_view description) {
  if (now - last_occurrence_ >= kLogBackoffResetAfter) {
    next_log_at_ = now;
    backoff_ = Duration{0};
    suppressed_ = 0;
  }
  last_occurrence_ = now;
  if (now < next_log_at_) {
    suppressed_ += 1;
    return std::nullopt;
  }
  std::string text{description};
  if (suppressed_ > 0) {
    text += " (repeated " + std::to_string(suppressed_) + " times since it was last logged)";
  }
  suppressed_ = 0;
  backoff_ = std::clamp(backoff_ * 2, kLogBackoffMin, kLogBackoffMax);
  next_log_at_ = now + backoff_;
  return text;
}

// A remote host can influence the reason, so bound the map: further reasons share one limit.
void RateLimitedLog::log(LogLevel level, Instant now, std::string_view reason,
                         std::string_view line) {
  constexpr std::size_t kReasonsMax = 32;
  constexpr std::size_t kReasonBytesMax = 100;
  reason = reason.substr(0, kReasonBytesMax);
  if (by_reason_.size() >= kReasonsMax && !by_reason_.contains(reason)) reason = {};
  const auto message = by_reason_[std::string{reason}].next_line(now, line);
  if (message) real::log(level, "{}", *message);
}

}  // namespace snowflk::real

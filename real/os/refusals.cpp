#include "real/os/refusals.hpp"

#include <algorithm>

namespace snowflk::real {
namespace {

constexpr Duration kWaitMin = seconds(1);
constexpr Duration kWaitMax = seconds(60);
/// The backoff resets after this long without an occurrence.
constexpr Duration kForgottenAfter = seconds(10);

}  // namespace

std::optional<std::string> Refusals::tell(Instant now, std::string_view what) {
  if (now - last_ >= kForgottenAfter) {
    next_ = now;
    wait_ = Duration{0};
    untold_ = 0;
  }
  last_ = now;
  if (now < next_) {
    untold_ += 1;
    return std::nullopt;
  }
  std::string text{what};
  if (untold_ > 0) {
    text += " (and " + std::to_string(untold_) + " times since the last line about it)";
  }
  untold_ = 0;
  wait_ = std::clamp(wait_ * 2, kWaitMin, kWaitMax);
  next_ = now + wait_;
  return text;
}

// A remote host can influence the reason, so bound the map: further reasons share one limit.
void RepeatedLines::log(LogLevel level, Instant now, std::string_view reason,
                        std::string_view line) {
  constexpr std::size_t kReasonsMax = 32;
  constexpr std::size_t kReasonBytesMax = 100;
  reason = reason.substr(0, kReasonBytesMax);
  if (by_reason_.size() >= kReasonsMax && !by_reason_.contains(reason)) reason = {};
  const auto told = by_reason_[std::string{reason}].tell(now, line);
  if (told) real::log(level, "{}", *told);
}

}  // namespace snowflk::real

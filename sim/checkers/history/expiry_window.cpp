#include "sim/checkers/history/expiry_window.hpp"

#include <algorithm>

namespace snowflk::sim {
namespace {

constexpr i64 kEarlyExpiryMs = 10 + 2;  // in addition to 1 % of the TTL; 2 ms are for rounding
constexpr i64 kLateExpiryMs = 2000;     // 20 heartbeats and a commit
constexpr i64 kUnixTimeErrorMs = 1000;

/// Whether the operation's time counts from 1970, and not from the start of a test.
bool has_unix_time(const Operation& operation) {
  constexpr i64 kYear2001Ms = 1'000'000'000'000;
  return milliseconds_of(operation.invoked_at) > kYear2001Ms;
}

}  // namespace

IntegerRange ExpiryRules::window(const Operation& operation, i64 ms, bool is_absolute) const {
  if (!has_times || (is_absolute && !has_unix_time(operation))) {
    return needs_confirmation ? IntegerRange{kFarFutureMs, kFarFutureMs} : kAnyTime;
  }
  ms = std::clamp(ms, i64{0}, kFarFutureMs);
  const i64 error = clock_skew_ms + (is_absolute ? kUnixTimeErrorMs : kEarlyExpiryMs + ms / 100);
  const i64 earliest = ms + (is_absolute ? 0 : milliseconds_of(operation.invoked_at)) - error;
  if (!needs_confirmation || operation.outcome != Outcome::ok) return {earliest, kFarFutureMs};
  const i64 latest = ms + (is_absolute ? 0 : milliseconds_of(operation.returned_at)) + error;
  return {earliest, latest + kLateExpiryMs};
}

IntegerRange ExpiryRules::reported(const Operation& operation, IntegerRange window,
                                   bool is_absolute) const {
  if (is_absolute && !has_unix_time(operation)) {
    return needs_confirmation ? IntegerRange{.min = 1, .max = 0} : IntegerRange{};
  }
  if (operation.outcome != Outcome::ok) return {};
  const i64 min = window.min - (is_absolute ? 0 : milliseconds_of(operation.returned_at));
  const i64 max = window.max - (is_absolute ? 0 : milliseconds_of(operation.invoked_at));
  return {std::max(min, i64{0}), window.max >= kFarFutureMs ? INT64_MAX : max};
}

}  // namespace snowflk::sim

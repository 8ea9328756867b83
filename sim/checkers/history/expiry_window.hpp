// When a key may expire, as far as the times of a history show. The tolerances are the guarantees
// in docs/run/KEYS.md. All times are in milliseconds, on the history's clock.
#pragma once

#include "sim/base/history.hpp"
#include "sim/checkers/history/model.hpp"

namespace snowflk::sim {

/// Later than any time, with room for sums.
inline constexpr i64 kFarFutureMs = i64{1} << 60;
inline constexpr IntegerRange kAnyTime{.min = -kFarFutureMs, .max = kFarFutureMs};

inline i64 milliseconds_of(Instant at) { return at.value / 1'000'000; }

/// By default, a key with a TTL may expire at any time.
struct ExpiryRules {
  bool has_times = false;  // the operations' times are real ones
  i64 clock_skew_ms = 0;   // includes drift
  /// Accept only what the times confirm: a key expires neither late nor at an unknown time. Faults
  /// can delay an expiry, so a history that fails this is not proven wrong.
  bool needs_confirmation = false;

  /// When a key expires if `operation` gave it the TTL `ms`, or the Unix time `ms` if
  /// `is_absolute`.
  [[nodiscard]] IntegerRange window(const Operation& operation, i64 ms, bool is_absolute) const;
  /// The TTLs, or Unix times if `is_absolute`, that `operation` may report for a key's window.
  [[nodiscard]] IntegerRange reported(const Operation& operation, IntegerRange window,
                                      bool is_absolute) const;
};

}  // namespace snowflk::sim

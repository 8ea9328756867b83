// A node's own clocks: a monotonic clock with its own origin and rate, and a wall clock that may
// jump.
//
// monotonic(t) = base + (t - since) * (1 + drift / 10^6), in whole nanoseconds; it never goes back,
// not even when the rate changes. A paused node's clock keeps running.
#pragma once

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/state.hpp"
#include "core/io/boundary.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

inline constexpr i64 kWorldEpochMs = 1'700'000'000'000;

inline constexpr i64 kDriftPpmMax = 50'000;

class Clock {
 public:
  Clock() = default;
  /// `origin` is the monotonic clock's initial reading. Unless `synchronized` is set, it is also
  /// added to the wall clock. REQUIRES: |drift_ppm| <= kDriftPpmMax.
  Clock(Instant origin, i64 drift_ppm, Duration wall_offset, bool synchronized = false)
      : base_reading_(origin),
        drift_ppm_(drift_ppm),
        wall_offset_(wall_offset),
        wall_origin_(synchronized ? origin : Instant{}) {
    SNOWFLK_ASSERT(drift_ppm <= kDriftPpmMax);
    SNOWFLK_ASSERT(drift_ppm >= -kDriftPpmMax);
  }

  [[nodiscard]] Instant monotonic(VirtualTime at) const {
    return base_reading_ + elapsed(std::max(at, base_virtual_time_) - base_virtual_time_);
  }

  [[nodiscard]] WallTime wall(VirtualTime at) const {
    return WallTime{kWorldEpochMs + wall_since_start(at).value / 1'000'000};
  }
  /// How far the wall clock is ahead of the true time.
  [[nodiscard]] Duration wall_error(VirtualTime at) const {
    return wall_since_start(at) - (at - VirtualTime{});
  }

  [[nodiscard]] node::Now now(VirtualTime at) const {
    return node::Now{.monotonic = monotonic(at), .wall = wall(at)};
  }

  /// The first virtual time, not before `from`, at which the monotonic clock reaches `deadline`.
  /// Returns `kEndOfTime` for `kNever`.
  [[nodiscard]] VirtualTime when(Instant deadline, VirtualTime from) const {
    if (deadline == kNever) return kEndOfTime;
    if (monotonic(from) >= deadline) return from;
    const i64 ns_until_deadline =
        (deadline - base_reading_).value;  // positive: monotonic(from) >= base_reading_
    const i64 rate = kMillion + drift_ppm_;
    VirtualTime at = base_virtual_time_ + Duration{ns_until_deadline / rate * kMillion +
                                                   ns_until_deadline % rate * kMillion / rate};
    while (monotonic(at) < deadline) at.value += 1;
    while (at > from && monotonic(VirtualTime{at.value - 1}) >= deadline) at.value -= 1;
    return at;
  }

  void jump_wall(Duration delta) {
    constexpr i64 kOffsetMax = INT64_MAX / 2;
    wall_offset_ = Duration{std::clamp((wall_offset_ + delta).value, -kOffsetMax, kOffsetMax)};
  }

  /// Advances both clocks. REQUIRES: `delta` is not negative.
  void advance(VirtualTime at, Duration delta) {
    SNOWFLK_ASSERT(delta.value >= 0);
    base_reading_ = monotonic(at) + delta;
    base_virtual_time_ = at;
  }

  /// Freezes the clock for `span`, or until it is next adjusted.
  void freeze_for(VirtualTime at, Duration span) {
    base_reading_ = monotonic(at);
    base_virtual_time_ = at + span;
  }

  /// From `at` on, the clock runs at another rate.
  void set_drift(VirtualTime at, i64 drift_ppm) {
    SNOWFLK_ASSERT(drift_ppm <= kDriftPpmMax);
    SNOWFLK_ASSERT(drift_ppm >= -kDriftPpmMax);
    base_reading_ = monotonic(at);
    base_virtual_time_ = at;
    drift_ppm_ = drift_ppm;
  }

  [[nodiscard]] i64 drift_ppm() const { return drift_ppm_; }
  [[nodiscard]] Duration wall_offset() const { return wall_offset_; }

 private:
  static constexpr i64 kMillion = 1'000'000;

  [[nodiscard]] Duration wall_since_start(VirtualTime at) const {
    return monotonic(at) - wall_origin_ + wall_offset_;
  }

  /// Applies the drift to `span` without overflow. The result is monotonic in `span`.
  [[nodiscard]] Duration elapsed(Duration span) const {
    const i64 whole = span.value / kMillion * drift_ppm_;
    const i64 rest = span.value % kMillion * drift_ppm_ / kMillion;
    return Duration{span.value + whole + rest};
  }

  VirtualTime base_virtual_time_;
  Instant base_reading_;
  i64 drift_ppm_ = 0;
  Duration wall_offset_;
  Instant wall_origin_;  // constant after construction
  SNOWFLK_STATE(base_virtual_time_, base_reading_, drift_ppm_, wall_offset_,
                SNOWFLK_NOT_STATE(wall_origin_));
};

}  // namespace snowflk::sim

// The user's restrictions on generated tests: --nodes, --stage, --waive and --time-scale.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

/// Each stage includes all earlier stages.
enum class Stage : u8 { elections, replication, crashes, everything };
inline constexpr auto kStageNames =
    std::to_array<std::string_view>({"elections", "replication", "crashes", "everything"});

/// A system's time scale is its longest timeout. Generated durations assume this default.
inline constexpr Duration kDefaultTimeScale = milliseconds(150);
inline constexpr Duration kTimeScaleMax = seconds(600);
inline constexpr const char* kInvalidTimeScaleMessage =
    "expected whole milliseconds from 10ms to 10m";
constexpr bool is_valid_time_scale(Duration scale) {
  return milliseconds(10) <= scale && scale <= kTimeScaleMax &&
         scale.value % milliseconds(1).value == 0;
}

struct Scope {
  u32 nodes_min = 1;
  u32 nodes_max = 9;
  Stage stage = Stage::everything;
  std::vector<std::string> waived{};
  Duration time_scale{};  // 0: not set, which has the effect of kDefaultTimeScale
  friend bool operator==(const Scope&, const Scope&) = default;

  [[nodiscard]] bool is_scaled() const {
    return time_scale != Duration{0} && time_scale != kDefaultTimeScale;
  }
  /// Converts a duration from the default time scale to `time_scale`.
  [[nodiscard]] Duration scaled(Duration span) const {
    constexpr i64 kUnit = milliseconds(1).value;
    return is_scaled() ? span / (kDefaultTimeScale.value / kUnit) * (time_scale.value / kUnit)
                       : span;
  }
  /// Like scaled(), but never shortens the duration. Used for the timeouts of liveness checks.
  [[nodiscard]] Duration scaled_timeout(Duration span) const {
    return std::max(span, scaled(span));
  }
  [[nodiscard]] bool limits_cluster_size() const {
    return !allows_cluster_size(1) || !allows_cluster_size(Scope{}.nodes_max);
  }
  [[nodiscard]] bool allows_cluster_size(u32 nodes) const {
    return nodes_min <= nodes && nodes <= nodes_max;
  }
  [[nodiscard]] bool waives(std::string_view property) const {
    return std::ranges::count(waived, property) != 0;
  }
};

}  // namespace snowflk::sim

#include "real/peers/clock_warnings.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

constexpr i64 kLogTimeAheadWarnMs = 1000;
constexpr i64 kClockSkewWarnMs =
    400;  // With default timeouts, a skew of 500 ms can get writes rejected.

WallTime time_in(const StatusReport& node, std::string_view line) {
  return {static_cast<i64>(std::min<u64>(node.number(line), INT64_MAX / 4))};
}

i64 estimated_wall_ms(const StatusReport& node) {
  return time_in(node, "wall_ms").value + time_in(node, "age_us").value / 1000;
}

}  // namespace

std::string log_time_warning(WallTime timestamp, WallTime wall) {
  if (timestamp.value - wall.value <= kLogTimeAheadWarnMs) return {};
  return fmt::format(
      "the latest log timestamp is {} s ahead of this node's clock. If that clock is right, EXAT "
      "and EXPIREAT expire keys early, and TTLs do not count down while there is no leader",
      (timestamp.value - wall.value) / 1000);
}

std::string clock_skew_warning(const StatusReport& node, std::span<const StatusReport> members) {
  if (node.number("wall_ms") == 0) return {};
  int agreeing = 0;  // members that agree, minus those that disagree
  const StatusReport* other = nullptr;
  for (const StatusReport& member : members) {
    if (member.number("wall_ms") == 0) continue;
    const bool agrees =
        std::abs(estimated_wall_ms(member) - estimated_wall_ms(node)) <= kClockSkewWarnMs;
    agreeing += agrees ? 1 : -1;
    if (!agrees) other = &member;
  }
  if (agreeing > 0 || other == nullptr) {
    return log_time_warning(time_in(node, "stamp_ms"), time_in(node, "wall_ms"));
  }
  const i64 ms = std::abs(estimated_wall_ms(*other) - estimated_wall_ms(node));
  return fmt::format(
      "its clock differs from that of member {} by {}.{} s. While a voter is down, EX and PX may "
      "be refused",
      other->number("id"), ms / 1000, ms % 1000 / 100);
}

}  // namespace snowflk::real

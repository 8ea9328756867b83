#include "real/peers/clock_warnings.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

constexpr i64 kLogTimeAheadWarnMs = 1000;
/// With default timeouts, a skew of 500 ms can get writes rejected.
constexpr i64 kClockSkewWarnMs = 400;

WallTime time_field(const StatusReport& node, std::string_view field) {
  return {static_cast<i64>(std::min<u64>(node.number(field), INT64_MAX / 4))};
}

i64 estimated_wall_ms(const StatusReport& node) {
  return time_field(node, "wall_ms").value + time_field(node, "age_us").value / 1000;
}

}  // namespace

std::string log_time_warning(WallTime timestamp, WallTime wall) {
  if (timestamp.value - wall.value <= kLogTimeAheadWarnMs) return {};
  return fmt::format(
      "the latest log timestamp is {} s ahead of this node's clock. If that clock is right, keys "
      "expire late by the time that the cluster spends without a leader",
      (timestamp.value - wall.value) / 1000);
}

std::string clock_skew_warning(const StatusReport& node, std::span<const StatusReport> members) {
  if (node.number("wall_ms") == 0) return {};
  int agreement_margin = 0;  // members that agree, minus those that disagree
  const StatusReport* disagreeing_member = nullptr;
  for (const StatusReport& member : members) {
    if (member.number("wall_ms") == 0) continue;
    const bool agrees =
        std::abs(estimated_wall_ms(member) - estimated_wall_ms(node)) <= kClockSkewWarnMs;
    agreement_margin += agrees ? 1 : -1;
    if (!agrees) disagreeing_member = &member;
  }
  if (agreement_margin > 0 || disagreeing_member == nullptr) {
    return log_time_warning(time_field(node, "stamp_ms"), time_field(node, "wall_ms"));
  }
  const i64 skew_ms = std::abs(estimated_wall_ms(*disagreeing_member) - estimated_wall_ms(node));
  return fmt::format(
      "the node's clock differs from that of member {} by {}.{} s. While a voter is down, writes "
      "with EX or PX may be refused",
      disagreeing_member->number("id"), skew_ms / 1000, skew_ms % 1000 / 100);
}

}  // namespace snowflk::real

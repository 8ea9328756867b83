#include "real/peers/clock_notes.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

constexpr i64 kAheadMs = 1000;
constexpr i64 kApartMs = 400;  // With default timeouts, a skew of 500 ms can get writes rejected.

WallTime time_in(const Report& node, std::string_view line) {
  return {static_cast<i64>(std::min<u64>(node.number(line), INT64_MAX / 4))};
}

i64 present_of(const Report& node) {
  return time_in(node, "wall_ms").value + time_in(node, "age_us").value / 1000;
}

}  // namespace

std::string lead_note(WallTime stamp, WallTime wall) {
  if (stamp.value - wall.value <= kAheadMs) return {};
  return fmt::format(
      "the latest log timestamp is {} s ahead of this node's clock. If that clock is right, EXAT "
      "and EXPIREAT expire keys early, and TTLs do not count down while there is no leader",
      (stamp.value - wall.value) / 1000);
}

std::string clock_note(const Report& node, std::span<const Report> members) {
  if (node.number("wall_ms") == 0) return {};
  int agreeing = 0;  // members that agree, minus those that disagree
  const Report* other = nullptr;
  for (const Report& member : members) {
    if (member.number("wall_ms") == 0) continue;
    const bool agrees = std::abs(present_of(member) - present_of(node)) <= kApartMs;
    agreeing += agrees ? 1 : -1;
    if (!agrees) other = &member;
  }
  if (agreeing > 0 || other == nullptr) {
    return lead_note(time_in(node, "stamp_ms"), time_in(node, "wall_ms"));
  }
  const i64 ms = std::abs(present_of(*other) - present_of(node));
  return fmt::format(
      "its clock differs from that of member {} by {}.{} s. While a voter is down, EX and PX may "
      "be refused",
      other->number("id"), ms / 1000, ms % 1000 / 100);
}

}  // namespace snowflk::real

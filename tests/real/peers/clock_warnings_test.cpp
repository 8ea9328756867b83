// The warnings about clocks in `snowflk status`.
#include "real/peers/clock_warnings.hpp"

#include <array>

#include "tests/catch.hpp"

namespace snowflk::real {
namespace {

StatusReport clock_report(u64 wall_ms, u64 age_us, u64 stamp_ms) {
  StatusReport report;
  report.add("wall_ms", wall_ms);
  report.add("age_us", age_us);
  report.add("stamp_ms", stamp_ms);
  return report;
}

TEST_CASE("clock skew is reported, except from a stale report or an older member") {
  const std::array members{clock_report(90'000, 0, 80'000), clock_report(85'000, 5'000'000, 80'000),
                           clock_report(30'000, 0, 80'000), StatusReport{}};
  CHECK(clock_skew_warning(members[0], members).empty());
  CHECK(clock_skew_warning(members[1], members).empty());
  CHECK(clock_skew_warning(members[2], members).contains("by 60.0 s"));
  CHECK(clock_skew_warning(members[1], std::span{members}.subspan(1)).contains("by 60.0 s"));
  CHECK(clock_skew_warning(members[3], members).empty());
  CHECK(clock_skew_warning(clock_report(90'000, 0, 97'000), members)
            .contains("timestamp is 7 s ahead"));
}

}  // namespace
}  // namespace snowflk::real

// Repeated disk errors are logged at a limited rate.
#include "real/os/log_rate_limiter.hpp"

#include "tests/catch.hpp"

namespace snowflk::real {

TEST_CASE("refusals every 100 ms for an hour are logged about once a minute, the first at once") {
  LogRateLimiter refusals;
  Instant now{1'000'000'000'000};
  CHECK(refusals.next_line(now, "full") == "full");
  u64 lines = 0;
  std::string last;
  for (int i = 0; i < 36'000; ++i) {
    now = now + milliseconds(100);
    if (const auto line = refusals.next_line(now, "full")) {
      lines += 1;
      last = *line;
    }
  }
  CHECK(lines >= 60);
  CHECK(lines <= 66);
  CHECK(last == "full (repeated 599 times since it was last logged)");
}

TEST_CASE("a refusal after a while without any is logged at once") {
  LogRateLimiter refusals;
  CHECK(refusals.next_line(Instant{100'000'000'000}, "full"));
  CHECK(!refusals.next_line(Instant{100'100'000'000}, "full"));
  CHECK(refusals.next_line(Instant{120'000'000'000}, "full") == "full");
}

}  // namespace snowflk::real

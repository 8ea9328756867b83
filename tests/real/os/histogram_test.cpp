// Latency histogram buckets.
#include "real/os/histogram.hpp"
#include "tests/catch.hpp"

namespace snowflk::real::test {
namespace {

TEST_CASE("a bucket has the durations up to its bound") {
  Histogram histogram;
  for (const i64 span : {0, 125'000, 125'001, 250'000, 250'001}) histogram.add(Duration{span});
  histogram.add(seconds(8));
  histogram.add(seconds(900));
  CHECK(histogram.counts ==
        decltype(histogram.counts){2, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1});
}

}  // namespace
}  // namespace snowflk::real::test

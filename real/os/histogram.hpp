// Counts durations in buckets, from 125 microseconds to about 8 seconds.
#pragma once

#include <algorithm>
#include <array>
#include <bit>

#include "core/base/types.hpp"

namespace snowflk::real {

struct Histogram {
  static constexpr std::size_t kBucketBoundCount = 17;
  /// The inclusive upper bound of `bucket`. Bucket kBucketBoundCount counts everything longer.
  static constexpr Duration bound(std::size_t bucket) { return Duration{i64{125'000} << bucket}; }

  void add(Duration duration) {
    const auto first_bucket_multiples =
        static_cast<u64>(std::max<i64>(duration.value - 1, 0) / bound(0).value);
    counts[std::min(static_cast<std::size_t>(64 - std::countl_zero(first_bucket_multiples)),
                    kBucketBoundCount)] += 1;
    sum_seconds += static_cast<double>(duration.value) / 1e9;
  }

  std::array<u64, kBucketBoundCount + 1> counts{};
  double sum_seconds = 0;
};

}  // namespace snowflk::real

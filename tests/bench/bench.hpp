// Measures the time of a loop. (tests/support/allocations.hpp counts allocations.)
//
// Each result is printed on one line as `name=value unit` pairs, with its ratio to a baseline
// measured in the same run. Benchmarks have no pass or fail thresholds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk::bench {

/// Keeps the compiler from optimising away a result that is not used.
template <class T>
void keep(const T& value) {
  asm volatile("" : : "r,m"(value) : "memory");
}

/// CPU nanoseconds per call of each function: the median of `rounds` samples of about 5 ms. Samples
/// are interleaved, so that background load affects all functions equally.
std::vector<double> cpu_nanoseconds_each(const std::vector<std::function<void()>>& bodies,
                                         int rounds = 15);

/// CPU nanoseconds of one call of `body`.
inline double cpu_nanoseconds(const std::function<void()>& body) {
  return cpu_nanoseconds_each({body})[0];
}

inline double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

/// Formats the median, minimum and maximum of the per-round ratios: "1.20 (1.11-1.32)".
std::string paired_ratio(std::vector<double> ours, const std::vector<double>& theirs);

/// CPU seconds of this process so far.
double cpu_seconds();

void bench_codec();
void bench_core_step();
void bench_described();
void bench_linearity();
void bench_peer();
void bench_simulator();
void bench_start_up();
void bench_storage();

}  // namespace snowflk::bench

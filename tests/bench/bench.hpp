// Measures the time of a loop. (tests/support/allocations.hpp counts allocations.)
//
// Each figure is printed on one line as `name=value unit` pairs, with its ratio to a peer or to a
// limit that was measured in the same run. Nothing here passes or fails: figures are read, not
// tested.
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

/// CPU nanoseconds of one call of each body: the median of `rounds` stretches of about 5 ms each.
/// The bodies take turns, so that other load on the machine affects all of them alike.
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

/// The median of the ratios of each round, with the least and the most: "1.20 (1.11-1.32)".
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

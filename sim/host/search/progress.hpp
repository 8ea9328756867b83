// A progress line for many seeds.
#pragma once

#include <chrono>
#include <string>

#include "core/base/types.hpp"
#include "sim/host/base/status_line.hpp"

namespace snowflk::host {

/// The rate of `count` per second; 0 if no time has passed.
constexpr u64 per_second(u64 count, u64 nanoseconds) {
  const u64 microseconds = nanoseconds / 1000;
  return microseconds == 0 ? 0 : count * 1'000'000 / microseconds;
}

struct ProgressState {
  u64 seeds = 0;
  u64 done = 0;
  u64 done_by_this_process = 0;  // seeds run by this process, from which the rate is computed
  u64 failed = 0;
  std::chrono::milliseconds elapsed{0};  // since this process began
};
/// "400 of 1000 seeds, 2 failed, 95/s, 6s left", or "0 of 1 seeds, 0 failed, 12s" before the first.
std::string progress_text(const ProgressState& state);

/// "[########------------] "
std::string progress_bar(u64 done, u64 total);

}  // namespace snowflk::host

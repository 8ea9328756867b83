// A progress line for many seeds, on standard error if that is a terminal.
#pragma once

#include <chrono>
#include <string>

#include "core/base/types.hpp"
#include "tools/cli/base/status_line.hpp"

namespace snowflk::tools {

/// How many of `count` come in a second; 0 if no time has passed.
constexpr u64 per_second(u64 count, u64 nanoseconds) {
  const u64 microseconds = nanoseconds / 1000;
  return microseconds == 0 ? 0 : count * 1'000'000 / microseconds;
}

struct ProgressState {
  u64 seeds = 0;
  u64 done = 0;
  u64 done_here = 0;  // how many of them this process has done; the rate counts these
  u64 failed = 0;
  std::chrono::milliseconds elapsed{0};  // since this process began
};
/// "400 of 1000 seeds, 2 failed, 95/s, 6s left", or "0 of 1 seeds, 0 failed, 12s" before the first.
std::string progress_text(const ProgressState& state);

class Progress {
 public:
  /// Earlier processes have done `done_before` of the seeds, and `failed` of these failed.
  Progress(u64 seeds, u64 done_before, u64 failed)
      : seeds_(seeds), done_before_(done_before), done_(done_before), failed_(failed) {}
  void show(u64 done, u64 failed);
  /// Shows the same again, later. A seed may take long.
  void refresh();
  void clear() { line_.clear(); }

 private:
  u64 seeds_;
  u64 done_before_;
  u64 done_;
  u64 failed_;
  StatusLine line_;
};

}  // namespace snowflk::tools

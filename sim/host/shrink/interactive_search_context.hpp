// A search context that shows progress, and stops on a signal or when its time budget is spent.
#pragma once

#include "sim/host/base/status_line.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "sim/host/base/target.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::host {

inline constexpr std::chrono::minutes kDefaultShrinkBudget{5};

class InteractiveSearchContext : public sim::search::SearchContext {
 public:
  InteractiveSearchContext(const Target& target, u32 jobs, Budget budget = {});
  /// Removes the status line, so that the result can be printed.
  void clear() { status_.clear(); }

 private:
  void report_progress();
  void measure_run_time();

  StopSignals signals_;
  StatusLine status_;
  std::chrono::milliseconds last_logged_at_{};
  std::chrono::milliseconds last_measured_at_{};
  u64 last_measured_runs_ = 0;
};

}  // namespace snowflk::host

// How the searches differ from one another. The driver applies these rules.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::host {

struct SearchPolicy {
  /// Handles termination signals, prints errors, and shows progress on a terminal.
  bool interactive = false;
  /// The budget counts the CPU time of completed work instead of wall-clock time.
  bool budget_is_cpu_time = false;
  /// The search has no end of its own, so using up its budget is a pass.
  bool is_open_ended = false;
  /// A failed or inconclusive search exits with Exit::found, unless it was interrupted.
  bool uses_scheduler_exit_codes = false;
  /// Runs a watchdog that detects hangs in user code.
  bool uses_watchdog = true;
  /// With --json, the summary is printed too.
  bool prints_summary_with_json = true;
  /// The printed paths of failure files are normalized: "x.json" instead of "./x.json".
  bool normalizes_paths = false;
  /// The maximum number of failure traces to write.
  u64 failure_traces_max = 0;
  /// Applies `failure_traces_max` per kind of failure, and names each trace by its seed alone.
  bool limits_traces_per_signature = false;
  /// Also writes trace files for runs that crash or fail an assertion.
  bool saves_crash_traces = false;
};

inline constexpr SearchPolicy kLibraryPolicy{};
inline constexpr SearchPolicy kSwarmPolicy{.interactive = true,
                                           .prints_summary_with_json = false,
                                           .failure_traces_max = 10,
                                           .saves_crash_traces = true};
inline constexpr SearchPolicy kCampaignPolicy{.interactive = true,
                                              .uses_scheduler_exit_codes = true,
                                              .failure_traces_max = 4,
                                              .limits_traces_per_signature = true};
inline constexpr SearchPolicy kHuntPolicy{
    .interactive = true, .is_open_ended = true, .normalizes_paths = true};
inline constexpr SearchPolicy kCorpusMinimizationPolicy{.interactive = true};

constexpr SearchPolicy explore_policy(bool is_open_ended) {
  return {.interactive = true,
          .budget_is_cpu_time = true,
          .is_open_ended = is_open_ended,
          .uses_watchdog = false,
          .normalizes_paths = true};
}

}  // namespace snowflk::host

// How the searches differ from one another. The driver applies these rules.
#pragma once

#include "core/base/types.hpp"

namespace snowflk::host {

struct SearchPolicy {
  /// Handles termination signals, prints errors, and shows progress on a terminal.
  bool interactive = false;
  /// The budget counts the CPU time of completed work instead of wall-clock time.
  bool cpu_budget = false;
  /// The search has no end of its own, so using up its budget is a pass.
  bool endless = false;
  /// A failed or inconclusive search exits with Exit::found, unless it was interrupted.
  bool scheduler_exit_codes = false;
  /// Reports a call of the user's code that does not return.
  bool uses_watchdog = true;
  /// With --json, the summary is printed too.
  bool json_summary = true;
  /// The printed paths of failure files are normalized: "x.json" instead of "./x.json".
  bool normalizes_paths = false;
  /// The maximum number of failure traces to write.
  u64 traces_max = 0;
  /// Applies `traces_max` per kind of failure, and names each trace by its seed alone.
  bool traces_by_kind = false;
  /// Assertions and crashes leave a trace too.
  bool traces_crashes = false;
};

inline constexpr SearchPolicy kLibraryPolicy{};
inline constexpr SearchPolicy kSwarmPolicy{
    .interactive = true, .json_summary = false, .traces_max = 10, .traces_crashes = true};
inline constexpr SearchPolicy kCampaignPolicy{
    .interactive = true, .scheduler_exit_codes = true, .traces_max = 4, .traces_by_kind = true};
inline constexpr SearchPolicy kHuntPolicy{
    .interactive = true, .endless = true, .normalizes_paths = true};
inline constexpr SearchPolicy kCorpusMinimizationPolicy{.interactive = true};

constexpr SearchPolicy explore_policy(bool endless) {
  return {.interactive = true,
          .cpu_budget = true,
          .endless = endless,
          .uses_watchdog = false,
          .normalizes_paths = true};
}

}  // namespace snowflk::host

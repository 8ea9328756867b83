// How the searches differ from one another. The driver applies these rules.
#pragma once

#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::tools {

/// The defaults are those of a library call.
struct SearchPolicy {
  /// Handles SIGINT and SIGTERM, and shows progress on a terminal.
  bool interactive = false;
  /// The budget counts the CPU time of completed work instead of wall-clock time.
  bool cpu_budget = false;
  /// The search has no end of its own, so using up its budget is a pass.
  bool endless = false;
  /// Every failure exits with Exit::found, and an interruption takes precedence over it.
  bool scheduler_exit_codes = false;
  /// Reports a call of the user's code that does not return.
  bool times_user_code = true;
  /// How many failures leave a trace. A campaign counts them for each kind of failure.
  u64 traces_max = 0;
  /// Whether that includes assertions and crashes.
  bool traces_crashes = false;
  /// Printed if no worker can be started. Empty: the caller reports it.
  std::string_view start_error{};
};

inline constexpr SearchPolicy kLibraryPolicy{};
inline constexpr SearchPolicy kSwarmPolicy{
    .interactive = true,
    .traces_max = 10,
    .traces_crashes = true,
    .start_error = "no process could be started for the seeds"};
inline constexpr SearchPolicy kCampaignPolicy{.interactive = true,
                                              .scheduler_exit_codes = true,
                                              .traces_max = 4,
                                              .start_error = kSwarmPolicy.start_error};
inline constexpr SearchPolicy kHuntPolicy{
    .interactive = true,
    .endless = true,
    .start_error = "no process could be started for the hunt"};
inline constexpr SearchPolicy kDistilPolicy{.interactive = true};

constexpr SearchPolicy explore_policy(bool endless) {
  return {.interactive = true,
          .cpu_budget = true,
          .endless = endless,
          .times_user_code = false,
          .start_error = "no process could be started"};
}

}  // namespace snowflk::tools

// Runs two independent linearizability checkers on the client history: one takes the order of
// writes from the committed log, the other searches for an order without looking at the log. Both
// must pass. A violation's message includes both verdicts.
//
// If the search hits its limit, the history is verified by the log-based checker only.
#pragma once

#include "sim/base/history.hpp"
#include "sim/base/violation.hpp"
#include "sim/checkers/clients/committed_log.hpp"
#include "sim/checkers/clients/log_order.hpp"
#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::sim {

/// Rule name for a violation that the search found but the log-based checker missed.
inline constexpr std::string_view kFoundOnlyBySearchRule = "only-by-search";

struct HistoryVerdict {
  /// The log-based checker's violation, or else the search's. The message lists the operations that
  /// are not linearizable and says whether the other checker agrees.
  Finding finding;
  /// True if the search hit its limit, so its result is inconclusive.
  bool search_hit_limit = false;
};

/// `preloaded_entry_count` is the number of log entries preloaded by the scenario. If it is
/// nonzero, the history does not cover the start of the log, so only the log-based checker runs.
HistoryVerdict check_client_history(const History& history, const CommittedLog& log,
                                    u64 preloaded_entry_count, const LinearLimits& limits,
                                    const Waiver& waive = {});

}  // namespace snowflk::sim

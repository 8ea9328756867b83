// Gives the clients' history to both judges: the one that uses the committed log as its witness,
// and the search that knows no log. Neither may find a violation. If one does, the sentence also
// says what the other found.
#pragma once

#include "sim/base/history.hpp"
#include "sim/base/violation.hpp"
#include "sim/check/clients/committed_log.hpp"
#include "sim/check/clients/log_order.hpp"
#include "sim/history/linearizability.hpp"

namespace snowflk::sim {

/// The rule of a violation that the search has found, and the witness has not.
inline constexpr std::string_view kOnlyBySearch = "only-by-search";

struct HistoryVerdict {
  /// The witness's finding, or else the search's. Its sentence names the few operations that fit no
  /// order, and says whether the other judge agrees.
  Finding finding;
  /// The search reached its limit: it found no violation, but it gives no verdict either.
  bool search_was_cut = false;
};

/// `starting_entries`: see LogReplay. If there are any, the history lacks the beginning of the log,
/// so only the witness judges.
HistoryVerdict judge_history(const History& history, const CommittedLog& log, u64 starting_entries,
                             const LinearLimits& limits, const Waiver& waive = {});

}  // namespace snowflk::sim

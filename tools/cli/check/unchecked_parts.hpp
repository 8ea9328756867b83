// Finds what a linearizable history claims beyond the reach of its check. Each finding is a
// warning.
#pragma once

#include <string>
#include <vector>

#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::host::cli {

/// `verdict` is the result of checking `history` with `limits` and `rules`. Expiries must be
/// explained by at most `confirmed_skew` of clock skew.
std::vector<std::string> find_unchecked_parts(const sim::History& history,
                                              const sim::ReadDiagnostics& diagnostics,
                                              const sim::LinearVerdict& verdict,
                                              const sim::LinearLimits& limits,
                                              sim::HistoryRules rules, Duration confirmed_skew);

}  // namespace snowflk::host::cli

#include "tools/cli/check/unchecked_parts.hpp"

#include "sim/checkers/history/read/derived_history.hpp"

namespace snowflk::host::cli {

std::vector<std::string> find_unchecked_parts(const sim::History& history,
                                              const sim::ReadDiagnostics& diagnostics,
                                              const sim::LinearVerdict& verdict,
                                              const sim::LinearLimits& limits,
                                              sim::HistoryRules rules, Duration confirmed_skew) {
  std::vector<std::string> warnings;
  const auto warn_unless_linearizable = [&](const sim::History& variant, const std::string& what) {
    const sim::LinearVerdict other = check_linearizable(variant, limits, rules);
    if (other.linearizability == sim::Linearizability::linearizable) return;
    const std::string finding =
        other.operations.empty()
            ? "the search is undecided"
            : "no order explains " + describe(variant, other.operations.back());
    warnings.push_back(what + ", " + finding);
  };
  if (verdict.unwatched_transaction) {
    warnings.push_back(
        "no SNOWFLK.WATCH returned a token of this transaction, so its precondition is not "
        "checked: " +
        describe(history, *verdict.unwatched_transaction));
  }
  if (diagnostics.has_late_completion && !diagnostics.has_all_times) {
    warnings.emplace_back("the times contradict the order of the lines, and some events have none");
  } else if (diagnostics.has_late_completion) {
    warn_unless_linearizable(
        in_time_order(history),
        "the times contradict the order of the lines; in the order of the times");
  }
  if (verdict.has_expiry && !diagnostics.has_clock_faults) {
    rules.expiry.needs_confirmation = true;
    rules.expiry.clock_skew_ms = confirmed_skew.value / milliseconds(1).value;
    warn_unless_linearizable(
        history, rules.expiry.has_times
                     ? "the times do not confirm an expiry or a TTL (see --clock-skew); if keys "
                       "expire on time"
                     : "without times, expiries and TTLs cannot be checked; if no key expires");
  }
  return warnings;
}

}  // namespace snowflk::host::cli

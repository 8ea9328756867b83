#include "sim/check/clients/client_history.hpp"

namespace snowflk::sim {
namespace {

/// Combines the messages of the two checkers. The search's short list of non-linearizable
/// operations is the most useful part and comes first, unless an acknowledged write was lost, which
/// is then the root cause.
std::string combined_verdict_message(const Violation& found, const LinearVerdict& verdict) {
  switch (verdict.judgement) {
    case Linearizability::linearizable:
      if (found.property == "client_order") return found.sentence;  // not covered by the search
      return found.sentence +
             ". The search without the log disagrees: it found a valid order of all operations";
    case Linearizability::undecided:
      return found.sentence + ". The search without the log reached its limit and has no verdict";
    case Linearizability::not_linearizable: break;
  }
  if (found.kind != ViolationKind::linearizability) {
    return found.sentence + ". The search without the log agrees: " + verdict.sentence;
  }
  return verdict.sentence + ". The log agrees: " + found.sentence;
}

}  // namespace

HistoryVerdict check_client_history(const History& history, const CommittedLog& log,
                                    u64 starting_entries, const LinearLimits& limits,
                                    const Waiver& waive) {
  bool was_waived = false;
  const auto note_waived = [&](const Violation& found) {
    const bool is_waived = waive && waive(found);
    was_waived |= is_waived;
    return is_waived;
  };
  HistoryVerdict both{.finding = check_against_log(history, log, starting_entries, note_waived)};
  if (starting_entries > 0) return both;
  const LinearVerdict verdict = check_linearizable(history, limits);
  both.search_was_cut = verdict.judgement == Linearizability::undecided;
  if (both.finding) {
    both.finding->sentence = combined_verdict_message(*both.finding, verdict);
  } else if (verdict.judgement == Linearizability::not_linearizable) {
    both.finding = violation_of(
        "linearizability",
        verdict.sentence + (was_waived ? "" : ". The log disagrees: it explains every operation"),
        std::string{kOnlyBySearch});
  }
  return both;
}

}  // namespace snowflk::sim

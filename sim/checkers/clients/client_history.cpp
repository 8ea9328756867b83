#include "sim/checkers/clients/client_history.hpp"

namespace snowflk::sim {
namespace {

/// Combines the messages of the two checkers. The search's short list of non-linearizable
/// operations is the most useful part and comes first, unless an acknowledged write was lost, which
/// is then the root cause.
std::string combined_verdict_message(const Violation& violation, const LinearVerdict& verdict) {
  switch (verdict.linearizability) {
    case Linearizability::linearizable:
      if (violation.property == "client_order") {
        return violation.sentence;  // not covered by the search
      }
      return violation.sentence +
             ". The history-only linearizability check disagrees: it found a valid order of all "
             "operations";
    case Linearizability::undecided:
      return violation.sentence +
             ". The history-only linearizability check reached its limit and has no verdict";
    case Linearizability::not_linearizable: break;
  }
  if (violation.kind != ViolationKind::linearizability) {
    return violation.sentence +
           ". The history-only linearizability check agrees: " + verdict.sentence;
  }
  return verdict.sentence + ". The log agrees: " + violation.sentence;
}

}  // namespace

HistoryVerdict check_client_history(const History& history, const CommittedLog& log,
                                    u64 preloaded_entry_count, const LinearLimits& limits,
                                    const Waiver& waive) {
  bool was_waived = false;
  const auto note_waived = [&](const Violation& violation) {
    const bool is_waived = waive && waive(violation);
    was_waived |= is_waived;
    return is_waived;
  };
  HistoryVerdict history_verdict{
      .finding = check_against_log(history, log, preloaded_entry_count, note_waived)};
  if (preloaded_entry_count > 0) return history_verdict;
  const LinearVerdict verdict = check_linearizable(history, limits);
  history_verdict.search_hit_limit = verdict.linearizability == Linearizability::undecided;
  if (history_verdict.finding) {
    history_verdict.finding->sentence = combined_verdict_message(*history_verdict.finding, verdict);
  } else if (verdict.linearizability == Linearizability::not_linearizable) {
    history_verdict.finding = violation_of(
        "linearizability",
        verdict.sentence + (was_waived ? ""
                                       : ". The log-based check disagrees: the committed log is "
                                         "consistent with every operation"),
        std::string{kFoundOnlyBySearchRule});
  }
  if (history_verdict.finding) {
    std::vector<OperationId>& operations = history_verdict.finding->site.operations;
    operations.insert(operations.end(), verdict.operations.begin(), verdict.operations.end());
  }
  return history_verdict;
}

}  // namespace snowflk::sim

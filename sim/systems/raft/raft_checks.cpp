#include "sim/systems/raft/raft_checks.hpp"

#include <algorithm>

#include "sim/checkers/clients/client_history.hpp"
#include "sim/checkers/clients/log_order.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

RaftChecks::RaftChecks(const WorldOptions& options, ElectionSafety election_safety)
    : Checks(options), election_safety_(std::move(election_safety)) {
  for (const StartingLog& log : options.start) {
    preloaded_entry_count_ = std::max<u64>(preloaded_entry_count_, log.entry_terms.size());
  }
}

// Ordered so that the root cause is reported: two leaders lead to diverging logs and then states.
void RaftChecks::check_raft_safety_properties(const StepView& view) {
  record_finding(election_safety_.observe(view));
  record_finding(leader_completeness_.observe(view));
  record_finding(log_matching_.observe(view));
  if (view.applied != LogIndex{}) view.mark_property_checked("state_machine_safety");
  record_finding(state_machine_safety_.observe(view));
}

void RaftChecks::check_history(const World& world, bool force_linearizability_search) {
  const SessionlessRun sessionless_run{world.history(), committed_log_, world.options(),
                                       preloaded_entry_count_};
  record_finding(Finding{sessionless_run.finding()});
  if (sessionless_run.has_session_calls()) checked().note("exactly_once");
  if (std::ranges::count(sessionless_run.history().operations(), Outcome::ok,
                         &Operation::outcome) != 0) {
    checked().note("linearizability");
    checked().note("acknowledged_survives");
    if (world.options().workload.pipeline > 1) checked().note("client_order");
  }
  check_replies(world, sessionless_run, force_linearizability_search);
}

void RaftChecks::check_replies(const World& /*world*/, const SessionlessRun& sessionless_run,
                               bool force_linearizability_search) {
  const Waiver waiver = [this](const Violation& found) { return waive(found); };
  if (!force_linearizability_search) {
    return record_finding(check_against_log(sessionless_run.history(), sessionless_run.log(),
                                            preloaded_entry_count_, waiver));
  }
  // The log already gives a verdict in linear time, so the search gets a small budget.
  constexpr LinearLimits kSearchLimits{.steps_max = 500'000, .memo_slots_max = 1ULL << 18};
  HistoryVerdict verdict = check_client_history(sessionless_run.history(), sessionless_run.log(),
                                                preloaded_entry_count_, kSearchLimits, waiver);
  if (verdict.search_hit_limit) {
    checked().skip("history_search", SkipReason::search_limit);
  } else if (preloaded_entry_count_ == 0) {
    checked().note("history_search");
  }
  record_finding(std::move(verdict.finding));
}

}  // namespace snowflk::sim

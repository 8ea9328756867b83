#include "sim/systems/raft/raft_checks.hpp"

#include <algorithm>

#include "sim/check/clients/client_history.hpp"
#include "sim/check/clients/log_order.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

RaftChecks::RaftChecks(const WorldOptions& options, ElectionSafety election_safety)
    : Checks(options), election_safety_(std::move(election_safety)) {
  for (const StartingLog& log : options.start) {
    starting_entries_ = std::max<u64>(starting_entries_, log.entry_terms.size());
  }
}

// Ordered so that the root cause is reported: two leaders lead to diverging logs and then states.
void RaftChecks::check_figure3(const StepView& view) {
  keep(election_safety_.observe(view));
  keep(leader_completeness_.observe(view));
  keep(log_matching_.observe(view));
  if (view.applied != LogIndex{}) view.note_checked("state_machine_safety");
  keep(state_machine_safety_.observe(view));
}

void RaftChecks::check_history(const World& world, bool searches) {
  const SessionlessRun plain{world.history(), committed_log_, world.options(), starting_entries_};
  keep(Finding{plain.finding()});
  if (plain.has_calls()) checked().note("exactly_once");
  if (std::ranges::count(plain.history().operations(), Outcome::ok, &Operation::outcome) != 0) {
    checked().note("linearizability");
    checked().note("acknowledged_survives");
    if (world.options().workload.pipeline > 1) checked().note("client_order");
  }
  check_replies(world, plain, searches);
}

void RaftChecks::check_replies(const World& /*world*/, const SessionlessRun& plain, bool searches) {
  const Waiver waiver = [this](const Violation& found) { return waive(found); };
  if (!searches) {
    return keep(check_against_log(plain.history(), plain.log(), starting_entries_, waiver));
  }
  // The log already gives a verdict in linear time, so the search gets a small budget.
  constexpr LinearLimits kSearchLimits{.steps_max = 500'000, .memo_slots_max = 1ULL << 18};
  HistoryVerdict verdict =
      check_client_history(plain.history(), plain.log(), starting_entries_, kSearchLimits, waiver);
  if (verdict.search_was_cut) {
    checked().skip("history_search", SkipReason::search_limit);
  } else if (starting_entries_ == 0) {
    checked().note("history_search");
  }
  keep(std::move(verdict.finding));
}

}  // namespace snowflk::sim

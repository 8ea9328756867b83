#include "sim/systems/core_raft/core_checks.hpp"

#include "sim/base/record.hpp"
#include "sim/systems/core_raft/true_beliefs.hpp"

namespace snowflk::sim {

CoreRaftChecks::CoreRaftChecks(const WorldOptions& options)
    : RaftChecks(options, ElectionSafety{false}),
      refinement_(options.nodes, initial_member_count(options)),
      no_early_election_(options.node.election_timeout_min),
      undisturbed_leader_(options.node.election_timeout_min),
      leader_stickiness_(options.node.leader_stickiness) {}

void CoreRaftChecks::check_votes(const StepView& view) {
  const bool leader_heard = hears_leader(view);
  if (leader_heard || !view.events.empty()) keep(no_early_election_.observe(view, leader_heard));
  if (leader_stickiness_) keep(undisturbed_leader_.observe(view, leader_heard));
  if (view.sends.empty() && view.events.empty()) return;
  keep(vote_once_.observe(view));
  keep(echoes_own_term(view));
  keep(fresh_read_ids_.observe(view));
  keep(acknowledged_entries_.observe(view));
  keep(election_restriction_.observe(view));
}

void CoreRaftChecks::check_leadership(const StepView& view) {
  keep(campaigns_on_timeout_.observe(view));
  keep(leader_append_only_.observe(view));
  if (view.role != raft::Role::leader) return;
  keep(monotonic_match_index_.observe(view));
  keep(fast_log_backtracking_.observe(view));
}

void CoreRaftChecks::check_step(const World& /*world*/, const StepView& view) {
  check_votes(view);
  check_leadership(view);
  keep(pre_vote_rules_.observe(view));
  if (!view.events.empty()) {
    keep(commit_restriction_.observe(view));
    check_figure3(view);
    keep(contradictions(view));
    committed_log_.observe(view);
  }
  keep(refinement_.observe(view));
}

void CoreRaftChecks::check_host(const World& world, const StepRecord& record,
                                const StepView& view) {
  if (!record.stopped) keep(check_bookkeeping(world, view));
}

}  // namespace snowflk::sim

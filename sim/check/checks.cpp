#include "sim/check/checks.hpp"

#include <algorithm>

#include "core/kv/service.hpp"
#include "core/node/node.hpp"
#include "sim/base/user/store_claims.hpp"
#include "sim/check/clients/judge_history.hpp"
#include "sim/check/clients/log_order.hpp"
#include "sim/check/clients/log_replay.hpp"
#include "sim/check/clients/plain_run.hpp"
#include "sim/check/node/ends_in_time.hpp"
#include "sim/check/node/frame_reading.hpp"
#include "sim/check/node/fresh_reads.hpp"
#include "sim/check/node/true_beliefs.hpp"
#include "sim/check/node/true_deadline.hpp"
#include "sim/check/state/keydir_matches_map.hpp"
#include "sim/check/state/typed_rules.hpp"
#include "sim/check/storage/disk_rules.hpp"
#include "sim/check/storage/metadata.hpp"
#include "sim/check/storage/refusals.hpp"
#include "sim/world/faults/tampering.hpp"
#include "sim/world/world.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {
namespace {

/// The witness has already judged the history in linear time, so the search gets a small budget.
constexpr LinearLimits kSearchLimits{.steps_max = 500'000, .memo_slots_max = 1ULL << 18};
/// A world has so few kinds of power cuts that the end of its shrunk schedule can try them all.
constexpr u64 kPowerCutDraws = 6;

}  // namespace

Checks::Checks(const WorldOptions& options)
    : election_safety_(options.raft != nullptr),
      bounded_steps_(options.node),
      election_patience_(options.node.election_timeout_min),
      undisturbed_leader_(options.node.election_timeout_min),
      clean_stops_(options),
      refinement_(options.nodes, founders_of(options)),
      scope_(options.scope),
      power_trials_ppm_(options.node.power_trials_ppm),
      whole_nodes_(!options.protocol),
      user_node_(options.raft != nullptr),
      leader_sticks_(options.node.leader_stickiness) {
  for (const StartingLog& log : options.start) {
    starting_entries_ = std::max<u64>(starting_entries_, log.entry_terms.size());
  }
}

bool Checks::waive(const Violation& violation) {
  if (!scope_.waives(violation.property)) return false;
  if (waived_.empty()) waived_ = violation.property;
  return true;
}

void Checks::keep_violation(Violation&& violation) {
  if (!violation_) violation_ = std::move(violation);
}

inline void Checks::keep(Finding&& finding) {
  if (finding) keep_violation(*std::move(finding));
}

StepView Checks::observe(const World& world, const StepRecord& record) {
  StepView view = world.view(record);
  view.judged = &judged_;
  keep(spinning_node_.observe(view));
  view.judges("spinning_node");
  user_node_ ? observe_user_node(world, view) : observe_node(view);
  if (world.violation()) keep(Finding{world.violation()});
  if (!view.heard_from.nobody()) keep(frame_reading(record, judged_));
  if (whole_nodes_ && !violation_) observe_host(world, record, view);
  if (!violation_ && !record.stopped) keep(true_beliefs(world, view));
  return view;
}

void Checks::observe_host(const World& world, const StepRecord& record, const StepView& view) {
  const Host& host = world.host(record.node);
  keep(disk_rules(host, *record.effects, judged_));
  keep(hint_copy_is_used(view, host.disk));
  keep(true_removal_.observe(world, record.node, judged_));
  if (world.options().node.leases) keep(leases_.observe(world, record.node, judged_));
  if (!view.events.empty()) model_agrees_.observe(view, host.disk);
  if (host.node.options().records_log_end) keep(log_end_recorded_.observe(host, view));
  if (record.stopped) keep(true_halt(host, record));
  if (record.stopped || violation_) return;
  keep(vote_is_durable(host, view));
  keep(bounded_steps_.observe_work(view));
  keep(true_deadline(view));
  keep(fresh_reads(world, view, {committed_log_.entries().size()}));
  if (power_trials_ppm_ != 0 && rare_steps_.is_due(view, *record.effects, power_trials_ppm_)) {
    try_power_cut(world, record.node, mix64(view.event) % kPowerCutDraws);
  }
}

void Checks::try_power_cut(const World& world, NodeId id, u64 draw) {
  if (violation_) return;
  const LogIndex applied{committed_log_.entries().size()};
  if (draw % 3 == 2) keep(ends_in_time(world.host(id), world.now(), draw % 2 == 0, judged_));
  keep(comes_back(
      world, id, world.options().seed * kPowerCutDraws + draw,
      {vote_once_, acknowledged_entries_, state_digest_, model_agrees_, applied, judged_}));
}

void Checks::try_power_cuts(const World& world) {
  if (power_trials_ppm_ == 0) return;
  for (const NodeId id : world.nodes()) {
    for (u64 draw = 0; draw < kPowerCutDraws; ++draw) try_power_cut(world, id, draw);
  }
}

void Checks::observe_node(const StepView& view) {
  if (whole_nodes_) keep(bounded_steps_.observe(view));
  const bool leader_heard = hears_leader(view);
  if (leader_heard || !view.events.empty()) keep(election_patience_.observe(view, leader_heard));
  if (leader_sticks_) keep(undisturbed_leader_.observe(view, leader_heard));
  if (!view.sends.empty() || !view.events.empty()) {
    keep(vote_once_.observe(view));
    keep(echoes_own_term(view));
    keep(fresh_read_ids_.observe(view));
    keep(acknowledged_entries_.observe(view));
    keep(election_restriction_.observe(view));
    if (whole_nodes_) keep(orderly_transfers_.observe(view));
    if (whole_nodes_) keep(removed_stays_out(view));
  }
  keep(stands_at_timeout_.observe(view));
  keep(leader_append_only_.observe(view));
  if (view.role == raft::Role::leader) {
    keep(match_index_rises_.observe(view));
    keep(whole_terms_skipped_.observe(view));
  }
  if (whole_nodes_) keep(leader_has_room_.observe(view));
  keep(pre_vote_rules_.observe(view));
  if (whole_nodes_) {
    keep(clean_stops_.observe(view));
    keep(snapshot_rules_.observe(view));
    keep(kept_for_others_.observe(view));
    keep(kept_for_others_.judge_permissions(view));
    keep(stamp_pace_.observe(view));
    no_early_expiry_.observe(view);
  }
  if (!view.events.empty()) observe_events(view);
  if (whole_nodes_ && (!view.events.empty() || !view.reads.empty())) {
    keep(true_alarms_.observe(view));
  }
  // Refinement comes last: it finds most of what the other checks find, but their reports name the
  // broken promise.
  keep(refinement_.observe(view));
}

void Checks::observe_user_node(const World& world, const StepView& view) {
  view.judges("message_storm");
  view.judges("interface");
  view.judges("no_exception");
  if (const StoreFront* store = world.host(view.node).node.store()) {
    if (Finding wrong = store_rules_.observe(view, *store); wrong && !waive(*wrong)) {
      keep(std::move(wrong));
    }
    return;
  }
  view.judges("terms_rise");
  // The other checks do not build on these rules, so the run can go on if one is waived.
  if (Finding twice = vote_once_.observe_user_raft(view); twice && !waive(*twice)) {
    keep(std::move(twice));
  }
  for (Violation& wrong : any_raft_steps_.observe(world, view)) {
    if (!waive(wrong) && (!expected_ || expected_ == wrong.property)) keep(std::move(wrong));
  }
  keep(leader_append_only_.observe(view));
  if (view.events.empty()) return;
  observe_figure3(view);
  committed_log_.observe(view);
}

// Causes come before their effects: two leaders, then two logs, then two states.
void Checks::observe_figure3(const StepView& view) {
  keep(election_safety_.observe(view));
  keep(leader_completeness_.observe(view));
  keep(log_matching_.observe(view));
  if (view.applied != LogIndex{}) view.judges("state_machine_safety");
  keep(state_machine_safety_.observe(view));
}

void Checks::observe_events(const StepView& view) {
  keep(commit_restriction_.observe(view));
  observe_figure3(view);
  if (whole_nodes_) {
    if (view.raft != nullptr && view.raft->configuration().is_only_voter(view.node)) {
      only_voters_.insert(view.node);
    }
    keep(typed_states_.observe(view));
    keep(state_digest_.observe(view));
    keep(stamps_never_fall_.observe(view));
  }
  keep(contradictions_.observe(view));
  committed_log_.observe(view);
}

void Checks::look(const World& world) {
  if (!violation_ && store_of(world.options()) != nullptr && !scope_.waives("linearizability")) {
    Judged early;  // Only the whole history counts as judged.
    keep(store_linearizability(world.history(), early));
  }
  if (violation_ || !whole_nodes_) return;
  compare_states(world,
                 PlainRun{world.history(), committed_log_, world.options(), starting_entries_});
}

void Checks::compare_states(const World& world, const PlainRun& plain) {
  judged_.note("refusal_without_rot");
  keep(unexcused_refusal(world, any_has_diverged(world) || true_alarms_.learner_has_more()));
  if (violation_) return;
  const kv::Service& service = kv::service_of(world.options().type);
  if (service.type() == nullptr) {
    keep(compare_keydirs(world, plain));
    return keep(model_agrees_.judge(plain, starting_entries_, judged_));
  }
  judged_.note("equal_states");
  keep(compare_typed_states(world, plain));
  if (service.type()->has_check()) judged_.note("invariant");
  if (!violation_) keep(typed_rules(plain, service));
}

void Checks::finish(const World& world, bool searches) {
  if (violation_) return;
  if (store_of(world.options()) != nullptr) {
    keep(store_linearizability(world.history(), judged_));
    search_was_cut_ = judged_.excuse_at(Property{"linearizability"}.index) == Excuse::search_limit;
    return;
  }
  const PlainRun plain{world.history(), committed_log_, world.options(), starting_entries_};
  keep(Finding{plain.finding()});
  if (plain.has_calls()) judged_.note("exactly_once");
  if (std::ranges::count(plain.history().operations(), Outcome::ok, &Operation::outcome) != 0) {
    judged_.note("linearizability");
    judged_.note("acknowledged_survives");
    if (world.options().workload.pipeline > 1) judged_.note("client_order");
  }
  if (const kv::Service& service = kv::service_of(world.options().type);
      service.type() != nullptr) {
    judged_.note("rebuilt_state");
    keep(judge_by_type(plain.history(), plain.log(), service));
    return compare_states(world, plain);
  }
  HistoryVerdict verdict =
      searches ? judge_history(plain.history(), plain.log(), starting_entries_, kSearchLimits)
               : HistoryVerdict{.finding =
                                    judge_by_log(plain.history(), plain.log(), starting_entries_)};
  search_was_cut_ = verdict.search_was_cut;
  if (search_was_cut_) {
    judged_.excuse("history_search", Excuse::search_limit);
  } else if (searches && starting_entries_ == 0) {
    judged_.note("history_search");
  }
  keep(std::move(verdict.finding));
  keep(no_early_expiry_.judge(plain, world.options().node, stamp_pace_.leaps(), judged_));
  if (!violation_ && whole_nodes_) compare_states(world, plain);
}

/// Replays the log once: the nodes are visited in the order of their applied index.
Finding Checks::compare_keydirs(const World& world, const PlainRun& plain) {
  std::vector<NodeId> nodes;
  for (u32 id = 1; id <= world.size(); ++id) {
    const bool runs = world.is_up(NodeId{id}) && world.node(NodeId{id}).raft() != nullptr;
    if (runs) nodes.push_back(NodeId{id});
  }
  std::ranges::sort(nodes, {},
                    [&](NodeId id) { return std::pair{world.node(id).applied_index(), id}; });
  LogReplay replay{plain.history(), starting_entries_};
  for (const NodeId id : nodes) {
    const u64 applied = world.node(id).applied_index().value;
    SNOWFLK_ASSERT(applied <= committed_log_.entries().size());
    if (!replay.advance_to(plain.log(), applied)) return std::nullopt;  // the witness reports it
    judged_.note("keydir_matches_map");
    const Instant now{world.now().value};
    // If the world has tampered with a key, the check of convergence judges that key.
    const std::string_view spared = any_has_diverged(world) ? kPlantedKey : std::string_view{};
    // A node may have lost a value while it was the only voter.
    const bool inherits = std::ranges::any_of(only_voters_, [&](NodeId other) {
      return other != id && was_blemished(world.host(other));
    });
    if (Finding finding = keydir_matches_map(world.host(id), replay.map(), now, spared, inherits)) {
      return finding;
    }
    if (Finding finding = deadlines_match_model(world.host(id), replay.model())) return finding;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim

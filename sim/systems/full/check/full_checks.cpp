#include "sim/systems/full/check/full_checks.hpp"

#include <algorithm>

#include "sim/checkers/clients/log_order.hpp"
#include "sim/checkers/clients/log_replay.hpp"
#include "sim/systems/core_raft/core_checks.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/check/causes/explained_errors.hpp"
#include "sim/systems/full/check/causes/on_time.hpp"
#include "sim/systems/full/check/causes/operator_model.hpp"
#include "sim/systems/full/check/node/clean_stops.hpp"
#include "sim/systems/full/check/node/leadership.hpp"
#include "sim/systems/full/check/node/leases.hpp"
#include "sim/systems/full/check/node/limits.hpp"
#include "sim/systems/full/check/node/node_probes.hpp"
#include "sim/systems/full/check/node/timestamps.hpp"
#include "sim/systems/full/check/state/divergence_rules.hpp"
#include "sim/systems/full/check/state/keeps_intact_values.hpp"
#include "sim/systems/full/check/state/keydir_matches_map.hpp"
#include "sim/systems/full/check/state/no_early_expiry.hpp"
#include "sim/systems/full/check/state/state_digest.hpp"
#include "sim/systems/full/check/state/user_type_rules.hpp"
#include "sim/systems/full/check/storage/crash_recovery.hpp"
#include "sim/systems/full/check/storage/disk_rules.hpp"
#include "sim/systems/full/check/storage/log_end_recorded.hpp"
#include "sim/systems/full/check/storage/refusals.hpp"
#include "sim/systems/full/check/storage/retention_limits.hpp"
#include "sim/systems/full/check/storage/snapshot_rules.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {
namespace {

/// Number of power-loss probe variants per world. Kept small so that all of them can be tried at
/// the end of a shrunk schedule. A variant's remainders modulo 2 and 3 select the extra probes.
constexpr u64 kPowerCutVariants = 6;

bool are_all_connected(const World& world) {
  for (const NodeId first : world.nodes()) {
    for (const NodeId second : world.nodes()) {
      if (first < second && !world.links().streams().stream_is_up(first, second)) return false;
    }
  }
  return true;
}

class FullChecks final : public CoreRaftChecks {
 public:
  explicit FullChecks(const WorldOptions& options)
      : CoreRaftChecks(options),
        bounded_steps_(options.node),
        graceful_shutdown_checker_(options),
        power_cut_probes_ppm_(options.node.crash_probe_budget_ppm) {}
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<FullChecks>(*this);
  }

  void check_full_state(const World& world) override;
  void run_crash_recovery_probes(const World& world) override;
  void stop_probing() override { power_cut_probes_ppm_ = 0; }
  [[nodiscard]] bool exceeds_fault_model(const World& world, const Finding& found) const override;

 protected:
  void check_step(const World& world, const StepView& view) override;
  void run_costly_checks(const World& world, const StepRecord& record,
                         const StepView& view) override;
  void check_replies(const World& world, const SessionlessRun& sessionless_run,
                     bool force_linearizability_search) override;

 private:
  void check_events(const StepView& view);
  void check_causes(const World& world, const StepRecord& record, const StepView& view);
  /// `probe` is a Checks::Probe. It is kept if it fails, so it must capture by value.
  void run_probe(const World& world, const auto& probe) {
    Finding finding = probe(world, *this, nullptr);
    if (finding && !violation()) {
      set_failed_probe({probe, world.counters().events, finding->sentence});
    }
    record_finding(std::move(finding));
  }
  void probe_step(const World& world, const StepView& view);
  [[nodiscard]] Probe crash_recovery_probe(NodeId id, u64 probe_seed) const;
  void compare_samples(const SessionlessRun& sessionless_run);
  void probe_power_cut(const World& world, NodeId id, u64 variant);
  void compare_states(const World& world, const SessionlessRun& sessionless_run);
  Finding compare_keydirs(const World& world, const SessionlessRun& sessionless_run);

  BoundedSteps bounded_steps_;
  LeadershipTransferChecker leadership_transfer_checker_;
  FullLeaderStepsDownChecker full_leader_checker_;
  GracefulShutdownChecker graceful_shutdown_checker_;
  SnapshotRules snapshot_rules_;
  RetentionLimits retention_limits_;
  TimestampRateChecker timestamp_rate_checker_;
  NoEarlyExpiry no_early_expiry_;
  UserStateEqualityChecker user_state_checker_;
  KeepsIntactValues keeps_intact_values_;
  StateDigest state_digest_;
  MonotonicTimestamps monotonic_timestamps_;
  DamageRecord damage_;
  NodeTimelines timelines_;
  ExplainedErrors explained_errors_;
  ExplainedAborts explained_aborts_;
  DivergenceContained divergence_contained_;
  OnTime on_time_;
  OperatorModel operator_model_;
  NoFalseRemoval no_false_removal_;
  LeaseChecker leases_;
  ReferenceModelChecker reference_model_checker_;
  LogEndRecorded log_end_recorded_;
  ProbeSampler probe_sampler_;
  u32 power_cut_probes_ppm_;
};

void FullChecks::check_step(const World& world, const StepView& view) {
  record_finding(bounded_steps_.observe(view));
  check_votes(view);
  if (!view.sends.empty() || !view.events.empty()) {
    record_finding(leadership_transfer_checker_.observe(view));
    record_finding(check_only_voters_campaign(view));
  }
  check_leadership(view);
  record_finding(full_leader_checker_.observe(view));
  record_finding(pre_vote_rules_.observe(view));
  if (view.stop_requested && !are_all_connected(world)) {
    graceful_shutdown_checker_.note_early_stop(view.node);
  }
  record_finding(graceful_shutdown_checker_.observe(view));
  record_finding(snapshot_rules_.observe(view));
  record_finding(retention_limits_.observe(view));
  record_finding(retention_limits_.check_data_drop_permissions(view));
  record_finding(timestamp_rate_checker_.observe(view));
  no_early_expiry_.observe(view);
  if (!view.events.empty()) check_events(view);
  if (!view.events.empty() || !view.reads.empty()) {
    record_finding(check_alarms(world, damage_, view));
    record_finding(check_failed_read_is_explained(world, view));
  }
  record_finding(refinement_.observe(view));
}

void FullChecks::check_events(const StepView& view) {
  record_finding(commit_restriction_.observe(view));
  check_raft_safety_properties(view);
  damage_.observe(view);
  record_finding(user_state_checker_.observe(view));
  record_finding(keeps_intact_values_.observe(view));
  record_finding(state_digest_.observe(view));
  record_finding(monotonic_timestamps_.observe(view));
  record_finding(check_contradictions(view));
  committed_log_.observe(view);
  operator_model_.observe(view, preloaded_entry_count_);
}

void FullChecks::run_costly_checks(const World& world, const StepRecord& record,
                                   const StepView& view) {
  const Host& host = world.host(record.node);
  record_finding(check_disk_rules(host, *record.effects, checked()));
  record_finding(check_hint_copy_fallback(view, host.disk));
  record_finding(check_space_for_startup(view, host.disk));
  record_finding(no_false_removal_.observe(world, record.node, checked()));
  if (world.options().node.leases) record_finding(leases_.observe(world, record.node, checked()));
  if (!view.events.empty()) reference_model_checker_.observe(world, view);
  record_finding(log_end_recorded_.observe(host, view));
  check_causes(world, record, view);
  if (record.stopped) record_finding(check_halt_justified(host, record));
  if (record.stopped || violation()) return;
  record_finding(check_vote_is_durable(host, view));
  record_finding(bounded_steps_.check_work_budgets(view));
  record_finding(check_within_limits(view));
  probe_step(world, view);
  if (power_cut_probes_ppm_ != 0 &&
      probe_sampler_.is_due(view, *record.effects, power_cut_probes_ppm_)) {
    probe_power_cut(world, record.node, mix64(view.event) % kPowerCutVariants);
  }
  if (!violation()) CoreRaftChecks::run_costly_checks(world, record, view);
}

void FullChecks::check_causes(const World& world, const StepRecord& record, const StepView& view) {
  if (world.replay().step) return;  // A journal does not say which faults a real node has met.
  NodeTimeline& timeline = timelines_[view.node.value - 1];
  timeline.begin_step(record, view);
  record_finding(explained_errors_.observe({world, record, view, timeline, damage_}));
  if (!view.replies.empty()) record_finding(check_change_refusals(world, view, timeline));
  record_finding(operator_model_.observe_versions(world.history(), view));
  record_finding(check_read_budget(world.history(), view, timeline));
  timeline.end_step(view);
  record_finding(explained_aborts_.observe(world.host(view.node), view));
  record_finding(divergence_contained_.observe(world.host(view.node), view));
  record_finding(on_time_.observe(view, timeline));
}

void FullChecks::probe_step(const World& world, const StepView& view) {
  const NodeId id = view.node;
  const node::Now now{.monotonic = view.clock, .wall = view.wall};
  if (should_probe_wakeup(view)) {
    view.mark_property_checked("true_deadline");
    run_probe(world, [=](const World& original, Checks&, ProbeTrace* trace) {
      return probe_missed_wakeup(original, id, now, trace);
    });
  }
  const LogIndex applied{committed_log_.entries().size()};
  if (should_probe_read(world, view, applied)) {
    view.mark_property_checked("fresh_reads");
    run_probe(world, [=](const World& original, Checks&, ProbeTrace* trace) {
      return probe_stale_read(original, id, now, applied, trace);
    });
  }
}

Checks::Probe FullChecks::crash_recovery_probe(NodeId id, u64 probe_seed) const {
  const LogIndex applied{committed_log_.entries().size()};
  return [=](const World& original, Checks& checks, ProbeTrace* trace) {
    auto& full = static_cast<FullChecks&>(checks);
    return probe_crash_recovery(original, id, probe_seed,
                                {full.vote_once_, full.acknowledged_entries_, full.state_digest_,
                                 full.reference_model_checker_, applied, full.checked()},
                                trace);
  };
}

void FullChecks::probe_power_cut(const World& world, NodeId id, u64 variant) {
  if (violation()) return;
  if (variant % 3 == 2) {
    run_probe(world, [=](const World& original, Checks& checks, ProbeTrace* trace) {
      return probe_timeouts(original, id, variant % 2 == 0, checks.checked(), trace);
    });
  }
  run_probe(world, crash_recovery_probe(id, world.options().seed * kPowerCutVariants + variant));
}

void FullChecks::run_crash_recovery_probes(const World& world) {
  if (power_cut_probes_ppm_ == 0) return;
  for (const NodeId id : world.nodes()) {
    for (u64 variant = 0; variant < kPowerCutVariants; ++variant) {
      probe_power_cut(world, id, variant);
    }
  }
}

/// A probe only takes samples, so it is known to have failed only when they are compared.
void FullChecks::compare_samples(const SessionlessRun& sessionless_run) {
  Finding finding =
      reference_model_checker_.check(sessionless_run, preloaded_entry_count_, checked());
  if (const auto stage = reference_model_checker_.failed_probe();
      finding && stage && !violation()) {
    set_failed_probe({.probe = crash_recovery_probe(finding->site.node, stage->probe_seed),
                      .event = finding->site.event.value,
                      .sentence = finding->sentence,
                      .stage = stage->number});
  }
  record_finding(std::move(finding));
}

void FullChecks::compare_states(const World& world, const SessionlessRun& sessionless_run) {
  checked().note("refusal_without_rot");
  record_finding(find_unexplained_refusal(world, damage_.states_may_differ(world)));
  record_finding(operator_model_.check(world.history(), checked()));
  if (violation()) return;
  const kv::Service& service = kv::service_of(world.options().type);
  if (service.type() == nullptr) {
    record_finding(compare_keydirs(world, sessionless_run));
    return compare_samples(sessionless_run);
  }
  checked().note("equal_states");
  record_finding(compare_typed_states(world, sessionless_run));
  if (service.type()->has_check()) checked().note("invariant");
  if (!violation()) record_finding(check_user_invariant(sessionless_run, service));
  checked().note("errors_change_nothing");
  if (!violation()) record_finding(check_errors_change_nothing(sessionless_run, service));
}

/// Compares each running node's keydir with the reference model. Visits the nodes in order of
/// applied index, so that the log is replayed only once.
Finding FullChecks::compare_keydirs(const World& world, const SessionlessRun& sessionless_run) {
  std::vector<NodeId> nodes;
  for (u32 id = 1; id <= world.size(); ++id) {
    const bool is_running =
        world.is_up(NodeId{id}) && full_node(world, NodeId{id}).raft() != nullptr;
    if (is_running) nodes.push_back(NodeId{id});
  }
  std::ranges::sort(nodes, {},
                    [&](NodeId id) { return std::pair{full_node(world, id).applied_index(), id}; });
  LogReplay replay{sessionless_run.history(), preloaded_entry_count_};
  for (const NodeId id : nodes) {
    const u64 applied = full_node(world, id).applied_index().value;
    SNOWFLK_ASSERT(applied <= committed_log_.entries().size());
    if (!replay.advance_to(sessionless_run.log(), applied)) {
      return std::nullopt;  // check_replies() reports the unknown entry.
    }
    checked().note("keydir_matches_map");
    const Instant now{world.now().value};
    // A key that the simulator has tampered with is left to the convergence check.
    const std::string_view ignored_key =
        any_node_has_diverged(world) ? kCanaryKey : std::string_view{};
    if (Finding finding = keydir_matches_map(world.host(id), replay.map(), now, ignored_key,
                                             damage_.may_have_lost_values(world, id))) {
      return finding;
    }
    if (Finding finding = expiries_match_model(world.host(id), replay.model())) return finding;
  }
  return std::nullopt;
}

void FullChecks::check_full_state(const World& world) {
  if (violation()) return;
  compare_states(world, SessionlessRun{world.history(), committed_log_, world.options(),
                                       preloaded_entry_count_});
}

void FullChecks::check_replies(const World& world, const SessionlessRun& sessionless_run,
                               bool force_linearizability_search) {
  const kv::Service& service = kv::service_of(world.options().type);
  if (service.type() != nullptr) {
    checked().note("rebuilt_state");
    record_finding(
        check_against_user_type(sessionless_run.history(), sessionless_run.log(), service));
    return compare_states(world, sessionless_run);
  }
  CoreRaftChecks::check_replies(world, sessionless_run, force_linearizability_search);
  record_finding(no_early_expiry_.check(sessionless_run, world.options().node,
                                        timestamp_rate_checker_.clock_jumps(), checked()));
  if (!violation()) compare_states(world, sessionless_run);
}

bool FullChecks::exceeds_fault_model(const World& world, const Finding& found) const {
  const auto has_lied = [](const Host& host) { return host.disk.counters().ignored_syncs != 0; };
  if (std::ranges::any_of(world.supervisor().hosts(), has_lied)) return true;
  if (found && clock_faults_explain(world, *found)) return true;
  if (!found || found->property != "convergence") return false;
  // A new cluster needs all its initial members, so it need not converge if one is lost too early.
  const auto initial_hosts =
      world.supervisor().hosts().first(initial_member_count(world.options()));
  const auto is_faulty = [](const Host& member_host) {
    return member_host.permanent_fault != PermanentFault::none ||
           !member_host.disk.damages().empty();
  };
  return world.options().node.bootstraps &&
         !std::ranges::all_of(initial_hosts, &Host::has_started) &&
         std::ranges::any_of(initial_hosts, is_faulty);
}

}  // namespace

std::unique_ptr<Checks> make_full_checks(const WorldOptions& options) {
  return std::make_unique<FullChecks>(options);
}

}  // namespace snowflk::sim

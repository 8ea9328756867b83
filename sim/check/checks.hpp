// All checks of a run as one value. Each check sees each step, and the first violation is kept.
//
// During the run, observe() looks only at what is new in a step, which is cheap. look() examines
// whole nodes at fixed points, and finish() also judges the whole history when the run is over.
// Protocol nodes get no check of storage. A user's Raft gets only those that hold for every Raft.
#pragma once

#include <memory>
#include <optional>
#include <set>

#include "sim/base/options.hpp"
#include "sim/check/clients/committed_log.hpp"
#include "sim/check/clients/no_early_expiry.hpp"
#include "sim/check/node/bounded_steps.hpp"
#include "sim/check/node/clean_stops.hpp"
#include "sim/check/node/rare_steps.hpp"
#include "sim/check/node/spinning_node.hpp"
#include "sim/check/node/stamp_pace.hpp"
#include "sim/check/node/stamps_never_fall.hpp"
#include "sim/check/node/true_removal.hpp"
#include "sim/check/raft/any_raft_steps.hpp"
#include "sim/check/raft/contradictions.hpp"
#include "sim/check/raft/election_patience.hpp"
#include "sim/check/raft/election_safety.hpp"
#include "sim/check/raft/figure2_rules.hpp"
#include "sim/check/raft/fresh_read_ids.hpp"
#include "sim/check/raft/leader_append_only.hpp"
#include "sim/check/raft/leader_completeness.hpp"
#include "sim/check/raft/leases.hpp"
#include "sim/check/raft/log_matching.hpp"
#include "sim/check/raft/lost_time.hpp"
#include "sim/check/raft/member_rules.hpp"
#include "sim/check/raft/refinement.hpp"
#include "sim/check/raft/state_machine_safety.hpp"
#include "sim/check/raft/undisturbed_leader.hpp"
#include "sim/check/state/state_digest.hpp"
#include "sim/check/state/true_alarms.hpp"
#include "sim/check/state/typed_states.hpp"
#include "sim/check/storage/comes_back.hpp"
#include "sim/check/storage/kept_for_others.hpp"
#include "sim/check/storage/log_end_recorded.hpp"
#include "sim/check/storage/promises_kept.hpp"
#include "sim/check/storage/snapshot_rules.hpp"
#include "sim/check/stores/store_rules.hpp"

namespace snowflk::sim {

class PlainRun;
class World;
struct StepRecord;

class Checks {
 public:
  explicit Checks(const WorldOptions& options);

  /// After each step of a node. Also takes over World::violation(). Returns what the checks saw.
  StepView observe(const World& world, const StepRecord& record);
  /// At fixed points: compares each node's keys and values with the reference model, and checks
  /// that each node that refuses to run has a reason to.
  void look(const World& world);
  /// At the end, unless a check has found a violation: judges the clients' history with the log as
  /// its witness, and also without if it `searches`. Then it calls look().
  void finish(const World& world, bool searches = true);

  /// The first violation that was found.
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }
  [[nodiscard]] const CommittedLog& committed_log() const { return committed_log_; }
  /// The search without a witness reached its limit: it found no violation, but it gives no verdict
  /// either.
  [[nodiscard]] bool search_was_cut() const { return search_was_cut_; }
  [[nodiscard]] Judged& judged() { return judged_; }
  [[nodiscard]] const StateCounts& reached() const { return store_rules_.reached(); }
  /// Tries several power cuts of each node now, if the world has such trials.
  void try_power_cuts(const World& world);
  /// No further power cut is tried. That saves time in a copy that is a trial itself.
  void end_power_trials() { power_trials_ppm_ = 0; }
  /// The run must break `property`. The wrong steps of a user's Raft that lead there do not end it.
  void expect(const std::string& property) { expected_ = property; }
  /// Whether the violation is waived. Then it is noted.
  bool waive(const Violation& violation);
  /// The first waived property that did not hold; empty: none.
  [[nodiscard]] const std::string& waived() const { return waived_; }
  /// The copy of the world in which a trial has found a violation with this sentence.
  struct FailedCopy {
    std::shared_ptr<const World> world;
    std::string sentence;
  };
  [[nodiscard]] FailedCopy& failed_copy() { return failed_copy_; }

 private:
  void observe_host(const World& world, const StepRecord& record, const StepView& view);
  void try_power_cut(const World& world, NodeId id, u64 draw);
  void keep(Finding&& finding);
  [[gnu::cold]] void keep_violation(Violation&& violation);
  void observe_node(const StepView& view);
  void observe_user_node(const World& world, const StepView& view);
  void observe_figure3(const StepView& view);
  void compare_states(const World& world, const PlainRun& plain);
  void observe_events(const StepView& view);
  Finding compare_keydirs(const World& world, const PlainRun& plain);

  FailedCopy failed_copy_;
  ElectionSafety election_safety_;
  LeaderAppendOnly leader_append_only_;
  LogMatching log_matching_;
  LeaderCompleteness leader_completeness_;
  StateMachineSafety state_machine_safety_;
  StateDigest state_digest_;
  TypedStates typed_states_;
  StampsNeverFall stamps_never_fall_;
  StampPace stamp_pace_;
  ElectionRestriction election_restriction_;
  CommitRestriction commit_restriction_;
  WholeTermsSkipped whole_terms_skipped_;
  VoteOnce vote_once_;
  FreshReadIds fresh_read_ids_;
  AcknowledgedEntries acknowledged_entries_;
  Contradictions contradictions_;
  SpinningNode spinning_node_;
  BoundedSteps bounded_steps_;
  ElectionPatience election_patience_;
  StandsAtTimeout stands_at_timeout_;
  UndisturbedLeader undisturbed_leader_;
  PreVoteRules pre_vote_rules_;
  MatchIndexRises match_index_rises_;
  LeaderHasRoom leader_has_room_;
  CleanStops clean_stops_;
  LogEndRecorded log_end_recorded_;
  SnapshotRules snapshot_rules_;
  KeptForOthers kept_for_others_;
  Refinement refinement_;
  NoEarlyExpiry no_early_expiry_;
  TrueAlarms true_alarms_;
  TrueRemoval true_removal_;
  Leases leases_;
  ModelAgrees model_agrees_;
  OrderlyTransfers orderly_transfers_;
  AnyRaftSteps any_raft_steps_;
  StoreRules store_rules_;
  RareSteps rare_steps_;
  Judged judged_;
  CommittedLog committed_log_;
  std::set<NodeId> only_voters_;  // Each of these has been the only voter at some time.
  Scope scope_;
  std::string waived_;
  std::optional<std::string> expected_;
  u64 starting_entries_ = 0;
  u32 power_trials_ppm_;
  bool whole_nodes_;
  bool user_node_;
  bool leader_sticks_;
  bool search_was_cut_ = false;
  std::optional<Violation> violation_;
};

}  // namespace snowflk::sim

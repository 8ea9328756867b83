#include "sim/check/outcomes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/user/store_claims.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {
namespace {

constexpr auto kExcuseRows = std::to_array<ExcuseRow>({
    {Excuse::no_case, "Nothing happened that the rule is about."},
    {Excuse::no_feature, "The world lacks the feature or the fault that the rule is about."},
    {Excuse::ended_early, "Another violation ended the run."},
    {Excuse::damaged_disk,
     "The simulator had damaged the disk, so the node may lack data or be in a repair."},
    {Excuse::disk_errors,
     "An I/O error may have ended a merge or a removal. The next snapshot or start makes up for "
     "it."},
    {Excuse::little_room, "The node was short of disk space, and then keeps less for others."},
    {Excuse::tampered,
     "The simulator had changed a state in silence, or used an older copy of a directory."},
    {Excuse::lost_value, "A single voter had to do without a damaged value."},
    {Excuse::older_release, "A node ran a release that does not make this promise."},
    {Excuse::beyond_bounds, "The faults were stronger than those that the promise allows."},
    {Excuse::no_majority, "Damage left no majority. A certificate proves that."},
    {Excuse::members_missing, "A member stayed in its fault, so the others kept working for it."},
    {Excuse::not_at_rest, "The run ended before the cluster was at rest."},
    {Excuse::other_faults,
     "Another fault, or a message from before the healing, may have the same effect."},
    {Excuse::busy_node, "The node was stopping, bound by a promise, or waiting for its disk."},
    {Excuse::too_few_members, "The cluster could spare no member."},
    {Excuse::no_answer, "The trial's own request was refused or not answered."},
    {Excuse::waived, "The user has waived the property."},
    {Excuse::search_limit, "The search reached its limit, so only a log can judge the history."},
});
static_assert(kExcuseRows.size() == static_cast<std::size_t>(Excuse::search_limit) + 1);

/// The worlds that have a feature.
namespace with {
using O = const WorldOptions&;
bool is_on(Duration every) { return every != Duration{0}; }
bool any(O) { return true; }
bool protocol(O world) { return world.protocol; }
bool user_raft(O world) { return world.raft != nullptr; }
bool user_store(O world) { return store_of(world) != nullptr; }
bool our_raft(O world) { return !user_raft(world); }
bool whole(O world) { return !world.protocol; }
bool type(O world) { return kv::service_of(world.type).type() != nullptr; }
bool no_type(O world) { return !type(world); }
bool type_rules(O world) { return type(world) && kv::service_of(world.type).type()->has_check(); }
bool type_versions(O world) { return world.type->newest_version() > 1; }
bool store(O world) { return whole(world) && !type(world); }
bool sticky(O world) { return our_raft(world) && world.node.leader_stickiness; }
bool impossible(O world) { return world.network.impossible_ppm != 0; }
bool flips(O world) { return our_raft(world) && world.network.flip_ppm != 0; }
bool leases(O world) { return world.node.leases; }
bool changes(O world) { return members_may_change(world); }
bool transfers(O world) { return is_on(world.faults.transfer_every); }
bool stops(O world) { return is_on(world.faults.stop_every); }
bool upgrades(O world) { return is_on(world.faults.upgrade_every); }
bool no_ids(O world) { return i64{world.node.minor} + first_version(world) < kOldestMinor; }
bool snapshots(O world) { return world.node.compacts; }
bool damage(O world) { return world.faults.rot_nodes_max != 0 && is_on(world.faults.rot_every); }
bool repairs(O world) { return world.node.repairs; }
bool patches(O world) { return repairs(world) && damage(world); }
bool rebuilds(O world) { return patches(world) && snapshots(world); }
bool weak_disks(O world) { return world.disk.weak_capacity_bytes != 0; }
bool small_disks(O world) { return world.disk.capacity_bytes != 0 || weak_disks(world); }
bool full_disks(O world) { return small_disks(world) || is_on(world.faults.disk_full_every); }
bool agreed_time(O world) { return whole(world) && world.node.agrees_on_time; }
bool deadlines(O world) { return world.workload.keyspace_ppm != 0; }
bool connections(O world) { return world.node.connection_trial; }
bool sessions(O world) { return world.workload.session_ppm != 0; }
bool pipelines(O world) { return world.workload.pipeline > 1; }
bool log_ends(O world) { return world.node.records_log_end; }
bool power_trials(O world) { return world.node.power_trials_ppm != 0; }
}  // namespace with

struct FloorRow {
  Property property;
  bool (*has_feature)(const WorldOptions&);
  u64 percent;
};

// clang-format off
constexpr auto kFloors = std::to_array<FloorRow>({
    {"election_safety",          with::any,            90},
    {"leader_append_only",       with::any,            90},
    {"log_matching",             with::any,            90},
    {"leader_completeness",      with::any,            50},
    {"state_machine_safety",     with::any,            90},
    {"refinement",               with::our_raft,       90},
    {"election_restriction",     with::any,            60},
    {"commit_restriction",       with::any,            90},
    {"committed_is_stored",      with::user_raft,      90},
    {"elected_by_majority",      with::user_raft,      90},
    {"only_conflicts_removed",   with::user_raft,      10},
    {"vote_once",                with::any,            60},
    {"acknowledged_entries",     with::our_raft,       40},
    {"echoes_own_term",          with::our_raft,       60},
    {"fresh_read_ids",           with::whole,          60},
    {"fresh_reads",              with::store,          40},
    {"true_beliefs",             with::our_raft,       60},
    {"answers_match_questions",  with::our_raft,       60},
    {"terms_count_elections",    with::our_raft,       60},
    {"contradictions",           with::impossible,     20},
    {"exclusive_lease",          with::leases,         60},
    {"promised_lease",           with::leases,         60},
    {"true_removal",             with::changes,        20},
    {"orderly_transfers",        with::transfers,      40},
    {"removed_stays_out",        with::whole,          90},
    {"stands_at_timeout",        with::our_raft,       90},
    {"undisturbed_leader",       with::sticky,          2},
    {"election_patience",        with::our_raft,       40},
    {"pre_vote_first",           with::our_raft,       90},
    {"no_promise_by_a_leader",   with::sticky,         60},
    {"promise_changes_nothing",  with::our_raft,       60},
    {"match_index_rises",        with::our_raft,       90},
    {"whole_terms_skipped",      with::our_raft,       40},
    {"clean_stops",              with::stops,          60},
    {"leader_has_room",          with::full_disks,     10},
    {"stable_leader",            with::protocol,       10},
    {"message_storm",            with::user_raft,      10},
    {"terms_rise",               with::user_raft,      10},
    {"interface",                with::user_raft,      10},
    {"no_exception",             with::user_raft,      10},
    {"agreement",                with::user_store,     10},
    {"keydir_matches_map",       with::store,          90},
    {"model_agrees",             with::store,          90},
    {"comes_back",               with::power_trials,   90},
    {"damage_is_noticed",        with::power_trials,   50},
    {"log_end_recorded",         with::log_ends,       90},
    {"ends_in_time",             with::power_trials,   30},
    {"equal_states",             with::type,           10},
    {"rebuilt_state",            with::type,           10},
    {"invariant",                with::type_rules,     10},
    {"state_digest",             with::whole,          90},
    {"true_alarms",              with::whole,          90},
    {"stamps_never_fall",        with::whole,          90},
    {"no_early_expiry",          with::deadlines,      30},
    {"stamp_pace",               with::agreed_time,    90},
    {"metadata_in_turn",         with::whole,          90},
    {"id_stored_twice",          with::no_ids,         40},
    {"patch_restores",           with::patches,        20},
    {"whole_snapshot",           with::snapshots,      60},
    {"install_keeps_log",        with::snapshots,      10},
    {"rebuilt_up_to_date",       with::rebuilds,       10},
    {"log_as_listed",            with::snapshots,      60},
    {"log_kept_for_repairs",     with::repairs,        20},
    {"log_kept_for_followers",   with::snapshots,      40},
    {"kept_for_others",          with::snapshots,      90},
    {"drop_leaves_majority",     with::weak_disks,     10},
    {"hint_copy_is_used",        with::rebuilds,        5},
    {"acknowledged_survives",    with::any,            90},
    {"refusal_without_rot",      with::whole,          90},
    {"damaged_frame",            with::flips,           5},
    {"foreign_frame",            with::upgrades,       50},
    {"bounded_steps",            with::whole,          90},
    {"true_deadline",            with::whole,          90},
    {"spinning_node",            with::any,            90},
    {"linearizability",          with::any,            90},
    {"history_search",           with::no_type,        90},
    {"exactly_once",             with::sessions,       50},
    {"client_order",             with::pipelines,      90},
    {"convergence",              with::any,            90},
    {"type_switch",              with::type_versions,  10},
    {"serving",                  with::whole,          90},
    {"rest",                     with::whole,          50},
    {"space_at_rest",            with::snapshots,      30},
    {"same_knowledge",           with::whole,          50},
    {"repair_in_place",          with::repairs,        20},
    {"memory",                   with::whole,          50},
    {"little_room",              with::small_disks,    50},
    {"timely_expiry",            with::deadlines,      50},
    {"whole_scan",               with::deadlines,      50},
    {"connection_order",         with::connections,    20},
});
// clang-format on
static_assert(std::ranges::equal(kFloors, kJudgedNames, {}, [](const FloorRow& row) {
  return kJudgedNames[row.property.index];
}));

bool applies(std::size_t property, const WorldOptions& options) {
  constexpr auto kOfStores =
      std::to_array<Property>({"agreement", "convergence", "interface", "linearizability",
                               "message_storm", "no_exception", "spinning_node"});
  if (!with::user_store(options)) return kFloors[property].has_feature(options);
  return std::ranges::count(kOfStores, property, &Property::index) != 0;
}

constexpr std::string_view kHeld = "held";
constexpr std::string_view kBroken = "broken";

}  // namespace

std::span<const ExcuseRow> excuse_rows() { return kExcuseRows; }

Outcomes outcomes_of(const Judged& judged, const WorldOptions& options, std::string_view broken) {
  Outcomes outcomes;
  for (std::size_t at = 0; at < outcomes.size(); ++at) {
    std::optional<Excuse> excuse = judged.excuse_at(at);
    if (excuse == Excuse::no_case && !broken.empty()) excuse = Excuse::ended_early;
    if (excuse && !applies(at, options)) excuse = Excuse::no_feature;
    if (options.scope.waives(kJudgedNames[at])) excuse = Excuse::waived;
    outcomes[at] = excuse ? name_of(*excuse) : kHeld;
    if (kJudgedNames[at] == broken) outcomes[at] = kBroken;
  }
  return outcomes;
}

void OutcomeCounts::add(const Outcomes& outcomes) {
  for (std::size_t at = 0; at < outcomes.size(); ++at) counts_[at][outcomes[at]] += 1;
}

OutcomeCounts::Row OutcomeCounts::row(std::size_t index) const {
  Row made{.property = kJudgedNames[index], .floor_percent = kFloors[index].percent};
  for (const auto& [outcome, count] : counts_[index]) {
    if (outcome == name_of(Excuse::no_feature)) continue;
    made.runs += count;
    if (outcome == kHeld || outcome == kBroken) made.judged += count;
    if (outcome != kHeld) made.excuses += fmt::format(" {}={}", outcome, count);
  }
  return made;
}

std::string OutcomeCounts::table() const {
  std::string text =
      "property                   runs  judged share floor other outcomes than held\n";
  for (std::size_t at = 0; at < counts_.size(); ++at) {
    const Row one = row(at);
    if (one.runs == 0) continue;
    text += fmt::format("{:<24}{:>7}{:>8}{:>5}%{:>5}%{}\n", one.property, one.runs, one.judged,
                        one.judged * 100 / one.runs, one.floor_percent, one.excuses);
  }
  return text;
}

std::string OutcomeCounts::summary() const {
  u64 judged = 0;
  std::vector<std::string_view> silent;
  for (std::size_t at = 0; at < counts_.size(); ++at) {
    const Row one = row(at);
    judged += one.judged != 0 ? 1 : 0;
    if (one.runs != 0 && one.judged == 0) silent.push_back(one.property);
  }
  constexpr std::size_t kNamedMax = 3;
  const std::string text = fmt::format("{} properties were judged", judged);
  if (silent.size() > kNamedMax) return fmt::format("{}, and {} were not", text, silent.size());
  return silent.empty() ? text : fmt::format("{}, but not {}", text, fmt::join(silent, ", "));
}

}  // namespace snowflk::sim

// All steps of the world generator, in the order in which they run, and the stress profiles. A step
// may overwrite the results of earlier ones.
#include "sim/workload/swarm/table.hpp"

#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

struct GeneratorStep {
  void (*draw)(GeneratorState& state) = nullptr;
  /// The probability of enabling the feature. A step with several faults applies it to each one.
  Ratio probability;
  bool (*applies_to)(const GeneratorState& state) = nullptr;  // selects the eligible worlds
};

// Predicates that select the worlds to which a step applies.
bool any_world(const GeneratorState& /*state*/) { return true; }
bool has_faults(const GeneratorState& state) { return !state.is_fault_free; }
bool uses_exclusive_profile(const GeneratorState& state) { return state.has_exclusive_profile; }
bool has_mixed_faults(const GeneratorState& state) {
  return has_faults(state) && !uses_exclusive_profile(state);
}
bool tolerates_leader_changes(const GeneratorState& state) {
  return has_faults(state) && !needs_stable_leader(state.options);
}
bool has_disk_faults(const GeneratorState& state) { return !state.has_reliable_disks; }
bool has_unlimited_bandwidth(const GeneratorState& state) {
  return state.options.network.bytes_per_second == 0;
}
bool has_crash_loops(const GeneratorState& state) {
  return state.options.faults.crash_loop_every != Duration{0};
}

// clang-format off
constexpr GeneratorStep kGeneratorSteps[] = {
    // Columns: step, probability, eligible worlds
    // The cluster, its faults and its workload
    {draw_size_and_duration,        kAlwaysChosen, any_world},
    {draw_message_faults,           {1, 2},        any_world},
    {draw_delays,                   kAlwaysChosen, any_world},
    {draw_bandwidth_limit,          {1, 3},        any_world},
    {draw_short_queues,             {1, 2},        any_world},
    {draw_disk_latencies,           kAlwaysChosen, any_world},
    {draw_disk_faults,              {1, 2},        any_world},
    {draw_bit_flips,                {1, 2},        any_world},
    {draw_reliable_disks,           {3, 10},       any_world},
    {draw_crashes_and_pauses,       {1, 2},        any_world},
    {draw_partitions,               {1, 2},        any_world},
    {draw_clock_jumps,              {1, 2},        any_world},
    {draw_workload,                 kAlwaysChosen, any_world},
    {draw_timeouts_and_sizes,       kAlwaysChosen, any_world},
    {draw_clock_errors,             {1, 2},        any_world},
    {draw_partial_partitions,       {1, 2},        any_world},
    {draw_drift_changes,            {1, 2},        any_world},
    {draw_crashes_at_effects,       {1, 2},        any_world},
    {draw_bad_pages,                {1, 2},        has_disk_faults},
    {draw_lost_files,               {1, 4},        has_disk_faults},
    {draw_long_message_delays,      {1, 2},        any_world},
    {draw_empty_values,             {1, 2},        any_world},
    {draw_step_work_limits,         {1, 2},        any_world},
    {draw_leader_changes,           {1, 4},        any_world},
    {draw_lost_votes,               {1, 4},        has_disk_faults},
    {draw_crash_loops,              {1, 4},        any_world},
    {draw_late_replies,             {3, 4},        has_crash_loops},
    {draw_pinned_clients,           {3, 4},        has_crash_loops},
    {draw_permanent_faults,         {1, 2},        any_world},
    {draw_upgrades,                 {1, 8},        any_world},
    {draw_unreadable_metadata,      {1, 2},        any_world},
    {draw_fault_free_world,         {1, 16},       any_world},
    {draw_message_type_loss,        {1, 4},        has_faults},
    {draw_stale_last_pages,         {1, 2},        any_world},
    {draw_mistaken_bootstraps,      {1, 2},        any_world},
    {draw_graceful_restarts,        {1, 4},        has_faults},
    {draw_full_command_mix,         {1, 2},        any_world},
    {draw_pipelines,                {1, 4},        any_world},
    {draw_long_values,              {1, 16},       has_unlimited_bandwidth},
    {draw_long_logs,                {1, 64},       has_unlimited_bandwidth},
    {draw_forged_messages,          {1, 4},        has_faults},
    {draw_read_only_clients,        {1, 8},        any_world},
    {draw_no_check_quorum,          {1, 16},       has_faults},
    {draw_wrong_member_lists,       {1, 2},        any_world},
    {draw_mistaken_replacements,    {1, 2},        has_faults},
    {draw_scrub_interval,           {1, 2},        any_world},
    {draw_short_run,                {1, 2},        any_world},
    {draw_more_keys,                {1, 2},        any_world},
    {draw_small_segments,           {3, 4},        any_world},
    {draw_small_limits,             kAlwaysChosen, any_world},
    {draw_short_leader_wait,        {1, 6},        any_world},
    // Stress profiles, and the subset of the faults that stays enabled
    {draw_exclusive_profile,        {2, 7},        has_faults},
    {draw_mixed_profiles,           {1, 3},        has_faults},
    {apply_exclusive_profile,       kAlwaysChosen, uses_exclusive_profile},
    {draw_disk_queue_faults,        {1, 2},        has_mixed_faults},
    {draw_operator_commands,        {1, 2},        has_mixed_faults},
    {draw_fault_subset,             kAlwaysChosen, has_mixed_faults},
    {draw_targeted_faults,          {2, 3},        has_mixed_faults},
    {apply_mixed_profiles,          kAlwaysChosen, has_mixed_faults},
    {draw_pipelines,                {1, 4},        has_mixed_faults},
    {enforce_fault_model,           kAlwaysChosen, has_faults},
    // Features and faults that are added to any profile
    {draw_member_changes,           {1, 3},        has_faults},
    {draw_leadership_transfers,     {1, 4},        has_faults},
    {draw_sessions,                 {1, 3},        has_faults},
    {draw_leases,                   {1, 4},        has_faults},
    {draw_request_batching,         {1, 4},        has_faults},
    {draw_large_clock_jumps,        {1, 4},        has_faults},
    {draw_keyspace_commands,        {1, 2},        has_faults},
    {draw_accurate_clocks,          {3, 4},        any_world},
    {draw_read_only_transactions,   {1, 2},        has_faults},
    {draw_watch_and_fetch_limits,   {1, 3},        has_faults},
    {draw_time_rounding,            {1, 4},        has_faults},
    {draw_workload_bias,            {1, 2},        has_faults},
    {draw_randomized_settings,      {1, 4},        has_faults},
    {draw_slow_background_io,       {1, 2},        has_faults},
    {draw_options_from_ranges,      {2, 3},        has_faults},
    {draw_probes,                   {1, 2},        any_world},
    {draw_damaged_ranges,           {1, 2},        has_mixed_faults},
    {draw_colliding_keys,           {1, 8},        has_faults},
    {draw_election_storms,          {1, 10},       tolerates_leader_changes},
    {draw_long_waits,               {1, 8},        tolerates_leader_changes},
    {draw_feature_combination,      {1, 7},        has_faults},
    // Limits
    {enforce_fault_model,           kAlwaysChosen, has_faults},
};

constexpr StressProfileSpec kStressProfiles[] = {
    // Columns: profile, acceptance probability
    // Processes
    {crash_with_late_replies,      kAlwaysChosen},
    {crash_while_writing,          kAlwaysChosen},
    {inject_state_divergence,      kAlwaysChosen},
    // Disks
    {stall_after_last_write,       kAlwaysChosen},
    {fill_disks,                   kAlwaysChosen},
    {write_oversized_entries,      kAlwaysChosen},
    {degrade_member_disks,         {1, 2}},  // Rarer: costs five times the CPU time.
    // Damage
    {misdirect_reads,              kAlwaysChosen},
    {fail_reads,                   kAlwaysChosen},
    {pause_between_writes,         kAlwaysChosen},
    {corrupt_disks_often,          kAlwaysChosen},
    {rebuild_during_elections,     kAlwaysChosen},
    {corrupt_single_node,          kAlwaysChosen},
    // Snapshots
    {force_snapshot_transfers,     kAlwaysChosen},
    {transfer_large_snapshots,     kAlwaysChosen},
    {limit_state_size,             kAlwaysChosen},
    // Operators
    {do_rolling_restarts,          kAlwaysChosen},
    {mix_versions,                 kAlwaysChosen},
    {lose_metadata,                kAlwaysChosen},
    {restore_stale_backups,        kAlwaysChosen},
};
// clang-format on

}  // namespace

std::span<const StressProfileSpec> stress_profiles() { return kStressProfiles; }

void run_generator_steps(WorldOptions& options) {
  GeneratorState state;
  state.options = options;
  u64 step_number = 0;
  for (const GeneratorStep& step : kGeneratorSteps) {
    state.prng = stream_of(options.seed, step_number++, Stream::swarm);
    state.probability = step.probability;
    if (step.applies_to(state)) step.draw(state);
  }
  options = state.options;
}

}  // namespace snowflk::sim::swarm

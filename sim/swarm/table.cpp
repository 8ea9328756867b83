// All steps of the world generator by topic, with their probabilities and generator versions.
//
// The current generator consists of the steps whose `last_generator_version` is `kLatest`. Steps
// run in order of `first_generator_version` and `order_in_version`, and may overwrite earlier
// results. Steps with the same `first_generator_version` share a random stream.
//
// The output of an existing version must never change. A new version therefore adds a stream and
// steps, and no step may read a constant that a release could raise. To change a probability, set
// the step's last version and add a new step. Skipped steps still consume their random numbers.
#include "sim/swarm/table.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

// Predicates that select the worlds to which a step applies.
bool any_world(const GeneratorState& /*state*/) { return true; }
bool has_faults(const GeneratorState& state) { return !state.is_fault_free; }
bool has_faults_and_protocol_v5(const GeneratorState& state) {
  return has_faults(state) && state.options.node.minor >= kBaseProtocolVersion;
}
bool uses_exclusive_profile(const GeneratorState& state) { return state.has_exclusive_profile; }
bool has_mixed_faults(const GeneratorState& state) {
  return has_faults(state) && !uses_exclusive_profile(state);
}
bool tolerates_leader_changes(const GeneratorState& state) {
  return has_faults_and_protocol_v5(state) && !needs_stable_leader(state.options);
}
bool has_disk_faults(const GeneratorState& state) { return !state.has_reliable_disks; }
bool has_unlimited_bandwidth(const GeneratorState& state) {
  return state.options.network.bytes_per_second == 0;
}
bool has_crash_loops(const GeneratorState& state) {
  return state.options.faults.crash_loop_every != Duration{0};
}
bool has_upgrades(const GeneratorState& state) {
  return state.options.faults.upgrade_every != Duration{0};
}

constexpr u32 kLatest = kGeneratorVersion;

// clang-format off
constexpr GeneratorStep kGeneratorSteps[] = {
    // Columns: step, probability, eligible worlds, first version, last version, order
    // The network
    {draw_delays,                  kAlwaysChosen, any_world,                  1,  kLatest, 3},
    {draw_message_faults,          {1, 2},        any_world,                  1,  kLatest, 2},
    {draw_long_message_delays,     {1, 2},        any_world,                  3,  kLatest, 1},
    {draw_late_replies,            {3, 4},        has_crash_loops,            4,  kLatest, 4},
    {draw_forged_messages,         {1, 4},        has_faults,                 8,  kLatest, 9},
    {draw_bandwidth_limit,         {1, 3},        any_world,                  1,  kLatest, 4},
    {halve_bandwidth,              kAlwaysChosen, any_world,                  8, kLatest, 15},
    {draw_short_queues,            {1, 2},        any_world,                  1,  kLatest, 5},
    {draw_partitions,              {1, 2},        any_world,                  1,  kLatest, 11},
    {draw_partial_partitions,      {1, 2},        any_world,                  2,  kLatest, 1},
    {draw_leader_changes,          {1, 4},        any_world,                  4,  kLatest, 1},
    {draw_election_storms,         {1, 10},       tolerates_leader_changes,   14, kLatest, 4},
    {draw_message_type_loss,       {1, 4},        has_faults,                 7,  kLatest, 1},
    // Processes
    {draw_crashes_and_pauses,      {1, 2},        any_world,                  1,  kLatest, 10},
    {draw_crashes_at_effects,      {1, 2},        any_world,                  2,  kLatest, 3},
    {draw_crash_loops,             {1, 4},        any_world,                  4,  kLatest, 3},
    {draw_permanent_faults,        {1, 2},        any_world,                  5,  kLatest, 1},
    // Disks
    {draw_disk_latencies,          kAlwaysChosen, any_world,                  1,  kLatest, 6},
    {draw_disk_faults,             {1, 2},        any_world,                  1,  kLatest, 7},
    {draw_disk_queue_faults,       {1, 2},        has_mixed_faults,           10, kLatest, 12},
    {draw_slow_background_io,      {1, 2},        has_faults_and_protocol_v5, 13, kLatest, 8},
    {draw_reliable_disks,          {3, 10},       any_world,                  1,  kLatest, 9},
    // Damage
    {draw_bit_flips,               {1, 2},        any_world,                  1,  kLatest, 8},
    {draw_bad_pages,               {1, 2},        has_disk_faults,            2,  kLatest, 4},
    {draw_stale_last_pages,        {1, 2},        any_world,                  8,  kLatest, 1},
    {draw_lost_files,              {1, 4},        has_disk_faults,            2,  kLatest, 5},
    {draw_lost_votes,              {1, 4},        has_disk_faults,            4,  kLatest, 2},
    {draw_unreadable_metadata,     {1, 2},        any_world,                  5,  kLatest, 3},
    {draw_damaged_ranges,          {1, 2},        has_mixed_faults,           14, kLatest, 2},
    // Clocks
    {draw_clock_errors,            {1, 2},        any_world,                  1,  kLatest, 15},
    {draw_drift_changes,           {1, 2},        any_world,                  2,  kLatest, 2},
    {draw_clock_jumps,             {1, 2},        any_world,                  1,  kLatest, 12},
    {draw_large_clock_jumps,       {1, 4},        has_faults_and_protocol_v5, 12, kLatest, 3},
    {enable_majority_clock,        kAlwaysChosen, has_faults_and_protocol_v5, 12, kLatest, 1},
    {draw_accurate_clocks,         {3, 4},        any_world,                  13, kLatest, 2},
    {draw_time_rounding,           {1, 4},        has_faults_and_protocol_v5, 13, kLatest, 5},
    {draw_leases,                  {1, 4},        has_faults_and_protocol_v5, 11, kLatest, 4},
    // Operators
    {draw_graceful_restarts,       {1, 4},        has_faults,                 8,  kLatest, 3},
    {draw_operator_commands,       {1, 2},        has_mixed_faults,           10, kLatest, 13},
    {draw_member_changes,          {1, 3},        has_faults_and_protocol_v5, 11, kLatest, 1},
    {draw_leadership_transfers,    {1, 4},        has_faults_and_protocol_v5, 11, kLatest, 2},
    {draw_mistaken_bootstraps,     {1, 2},        any_world,                  8,  kLatest, 2},
    {draw_wrong_member_lists,      {1, 2},        any_world,                  8,  kLatest, 12},
    {draw_mistaken_replacements,   {1, 2},        has_faults,                 8,  kLatest, 13},
    {draw_upgrades,                {1, 4},        any_world,                  5,  kLatest, 2},
    {draw_older_initial_version,   {1, 2},        has_upgrades,               8,  kLatest, 4},
    {draw_older_protocol,          {1, 2},        any_world,                  9,  9,       2},
    {draw_older_protocol,          {1, 4},        any_world,                  10, kLatest, 1},
    {draw_newest_protocol,         {7, 8},        any_world,                  13, kLatest, 1},
    // Clients
    {draw_workload,                kAlwaysChosen, any_world,                  1,  kLatest, 13},
    {draw_more_keys,               {1, 2},        any_world,                  10, kLatest, 5},
    {draw_colliding_keys,          {1, 8},        has_faults_and_protocol_v5, 14, kLatest, 3},
    {draw_empty_values,            {1, 2},        any_world,                  3,  kLatest, 2},
    {draw_long_values,             {1, 16},       has_unlimited_bandwidth,    8,  kLatest, 7},
    {draw_long_logs,               {1, 64},       has_unlimited_bandwidth,    8,  kLatest, 8},
    {draw_full_command_mix,        {1, 2},        any_world,                  8,  kLatest, 5},
    {draw_keyspace_commands,       {1, 2},        has_faults_and_protocol_v5, 12, kLatest, 4},
    {draw_read_only_transactions,  {1, 2},        has_faults_and_protocol_v5, 13, kLatest, 3},
    {draw_workload_bias,           {1, 2},        has_faults_and_protocol_v5, 13, kLatest, 6},
    {draw_pipelines,               {1, 4},        any_world,                  8,  kLatest, 6},
    {draw_pipelines,               {1, 4},        has_mixed_faults,           10, kLatest, 17},
    {draw_read_only_clients,       {1, 8},        any_world,                  8,  kLatest, 10},
    {draw_pinned_clients,          {3, 4},        has_crash_loops,            4,  kLatest, 5},
    {draw_sessions,                {1, 3},        has_faults_and_protocol_v5, 11, kLatest, 3},
    // The configuration of the nodes
    {draw_timeouts_and_sizes,      kAlwaysChosen, any_world,                  1,  kLatest, 14},
    {draw_short_leader_wait,       {1, 6},        any_world,                  10, kLatest, 8},
    {draw_small_segments,          {3, 4},        any_world,                  10, kLatest, 6},
    {draw_step_work_limits,        {1, 2},        any_world,                  3,  kLatest, 3},
    {draw_small_limits,            kAlwaysChosen, any_world,                  10, kLatest, 7},
    {draw_watch_and_fetch_limits,  {1, 3},        has_faults_and_protocol_v5, 13, kLatest, 4},
    {draw_randomized_settings,     {1, 4},        has_faults_and_protocol_v5, 13, kLatest, 7},
    {draw_storage_features,        {1, 2},        any_world,                  8,  kLatest, 14},
    {draw_server_storage_defaults, {7, 8},        any_world,                  10, kLatest, 2},
    {draw_log_end_records,         {15, 16},      any_world,                  14, kLatest, 1},
    {draw_directory_id_exchange,   {1, 3},        any_world,                  10, kLatest, 3},
    {draw_request_batching,        {1, 4},        has_faults_and_protocol_v5, 12, kLatest, 2},
    {draw_no_check_quorum,         {1, 16},       has_faults,                 8,  kLatest, 11},
    // The whole world
    {draw_size_and_duration,       kAlwaysChosen, any_world,                  1,  kLatest, 1},
    {draw_short_run,               {1, 2},        any_world,                  10, kLatest, 4},
    {draw_fault_free_world,        {1, 16},       any_world,                  6,  kLatest, 1},
    {draw_fault_subset,            kAlwaysChosen, has_mixed_faults,           10, kLatest, 14},
    {draw_targeted_faults,         {2, 3},        has_mixed_faults,           10, kLatest, 15},
    {draw_exclusive_profile,       {2, 7},        has_faults_and_protocol_v5, 10, kLatest, 9},
    {apply_exclusive_profile,      kAlwaysChosen, uses_exclusive_profile,     10, kLatest, 11},
    {draw_mixed_profiles,          {1, 3},        has_faults_and_protocol_v5, 10, kLatest, 10},
    {apply_mixed_profiles,         kAlwaysChosen, has_mixed_faults,           10, kLatest, 16},
    {draw_generator_v8_profile,    {15, 48},      has_faults,                 8,  9,       16},
    {draw_storage_profile,         {5, 32},       has_faults,                 9,  9,       1},
    {draw_long_waits,              {1, 8},        tolerates_leader_changes,   14, kLatest, 5},
    {draw_feature_combination,     {1, 7},        has_faults_and_protocol_v5, 14, kLatest, 6},
    {draw_options_from_ranges,     {2, 3},        has_faults_and_protocol_v5, 13, kLatest, 9},
    {draw_probes,                  {1, 2},        any_world,                  13, kLatest, 10},
    // Limits
    {enforce_fault_model,          kAlwaysChosen, has_faults,                 10, kLatest, 18},
    {constrain_state_size_limit,   kAlwaysChosen, any_world,                  10, kLatest, 19},
};

constexpr StressProfileSpec kStressProfiles[] = {
    // Columns: profile, acceptance probability, first version, order
    // Processes
    {crash_with_late_replies,      kAlwaysChosen,  8,  6},
    {crash_while_writing,          kAlwaysChosen,  8,  7},
    {inject_state_divergence,      kAlwaysChosen,  9,  3},
    // Disks
    {stall_after_last_write,       kAlwaysChosen,  8,  5},
    {fill_disks,                   kAlwaysChosen,  8, 12},
    {write_oversized_entries,      kAlwaysChosen,  8, 14},
    {degrade_member_disks,         {1, 2},         9,  1},  // Rarer: costs five times the CPU time.
    // Damage
    {misdirect_reads,              kAlwaysChosen,  8,  2},
    {fail_reads,                   kAlwaysChosen,  8,  3},
    {pause_between_writes,         kAlwaysChosen,  8,  4},
    {corrupt_disks_often,          kAlwaysChosen,  8, 11},
    {rebuild_during_elections,     kAlwaysChosen,  8, 15},
    {corrupt_single_node,          kAlwaysChosen,  9,  4},
    // Snapshots
    {force_snapshot_transfers,     kAlwaysChosen,  8, 10},
    {transfer_large_snapshots,     kAlwaysChosen,  8, 13},
    {limit_state_size,             kAlwaysChosen,  9,  5},
    // Operators
    {do_rolling_restarts,          kAlwaysChosen,  8,  1},
    {mix_versions,                 kAlwaysChosen,  8,  9},
    {lose_metadata,                kAlwaysChosen,  8,  8},
    {restore_stale_backups,        kAlwaysChosen,  9,  2},
};
// clang-format on

/// The random stream of each generator version, starting with version 1.
constexpr std::array kStreams{Stream::swarm,
                              Stream::generator_v2_options,
                              Stream::generator_v3_options,
                              Stream::generator_v4_options,
                              Stream::generator_v5_options,
                              Stream::generator_v6_options,
                              Stream::generator_v7_options,
                              Stream::generator_v8_options,
                              Stream::generator_v9_options,
                              Stream::generator_v10_options,
                              Stream::generator_v11_options,
                              Stream::generator_v12_options,
                              Stream::generator_v13_options,
                              Stream::generator_v14_options};
static_assert(kStreams.size() == kGeneratorVersion);

/// Sorts rows by `first_generator_version` and `order_in_version`. A missing or duplicate
/// `order_in_version` is a compile error.
template <class Row, std::size_t kCount>
consteval std::array<Row, kCount> sort_rows(const Row (&rows)[kCount]) {
  std::array<Row, kCount> ordered{};
  for (const Row& row : rows) {
    std::size_t at = row.order_in_version - 1;
    for (const Row& other : rows) {
      at += other.first_generator_version < row.first_generator_version ? 1 : 0;
    }
    SNOWFLK_ASSERT(ordered[at].order_in_version == 0);
    ordered[at] = row;
  }
  return ordered;
}
constexpr std::array kOrderedGeneratorSteps = sort_rows(kGeneratorSteps);
constexpr std::array kOrderedProfiles = sort_rows(kStressProfiles);

}  // namespace

std::span<const StressProfileSpec> profiles_of(u32 generator) {
  return {kOrderedProfiles.begin(),
          std::ranges::upper_bound(kOrderedProfiles, generator, {},
                                   &StressProfileSpec::first_generator_version)};
}

void run_generator_steps(u32 generator, WorldOptions& options) {
  GeneratorState state;
  state.options = options;
  state.generator = generator;
  for (const GeneratorStep& row : kOrderedGeneratorSteps) {
    if (row.first_generator_version > generator) break;
    if (row.order_in_version == 1) {
      state.stream = kStreams[row.first_generator_version - 1];
      state.prng = stream_of(options.seed, 0, state.stream);
    }
    state.probability = row.probability;
    if (generator <= row.last_generator_version && row.applies_to(state)) {
      row.draw(state);
    } else {
      GeneratorState discarded = state;
      row.draw(discarded);
      state.prng = discarded.prng;
    }
  }
  options = state.options;
}

}  // namespace snowflk::sim::swarm

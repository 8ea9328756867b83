// All steps of the world generator by topic, with their probabilities and generator versions.
//
// The current generator consists of the rows whose `until` is `kToday`. Steps run in order of
// `since` and `turn`, and may overwrite earlier results. Rows with the same `since` share a random
// stream.
//
// The output of an existing version must never change. A new version therefore adds a stream and
// rows, and no step may read a constant that a release could raise. To change a probability, retire
// its row and add another. Retired and ineligible rows still consume their random numbers.
#include "sim/swarm/table.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {
namespace {

// Predicates that select the worlds to which a step applies.
bool any(const Draft& /*draft*/) { return true; }
bool faulty(const Draft& draft) { return !draft.is_calm; }
bool modern(const Draft& draft) {
  return faulty(draft) && draft.options.node.minor >= kModernMinor;
}
bool lone_focus(const Draft& draft) { return draft.has_lone_focus; }
bool mixed(const Draft& draft) { return faulty(draft) && !lone_focus(draft); }
bool bad_disks(const Draft& draft) { return !draft.has_reliable_disks; }
bool wide_links(const Draft& draft) { return draft.options.network.bytes_per_second == 0; }
bool relapsing(const Draft& draft) { return draft.options.faults.relapse_every != Duration{0}; }
bool upgrading(const Draft& draft) { return draft.options.faults.upgrade_every != Duration{0}; }

constexpr u32 kToday = kGeneratorVersion;

// clang-format off
constexpr DrawRow kDraws[] = {
    // draw                       share     among       since  until  turn
    // The network
    {draw_delays,                 kAll,     any,            1, kToday,  3},
    {draw_message_faults,         {1, 2},   any,            1, kToday,  2},
    {draw_stragglers,             {1, 2},   any,            3, kToday,  1},
    {draw_late_answers,           {3, 4},   relapsing,      4, kToday,  4},
    {draw_impossible_messages,    {1, 4},   faulty,         8, kToday,  9},
    {draw_narrow_links,           {1, 3},   any,            1, kToday,  4},
    {halve_bandwidth,             kAll,     any,            8, kToday, 15},
    {draw_short_queues,           {1, 2},   any,            1, kToday,  5},
    {draw_cuts,                   {1, 2},   any,            1, kToday, 11},
    {draw_shapes,                 {1, 2},   any,            2, kToday,  1},
    {draw_coups,                  {1, 4},   any,            4, kToday,  1},
    {draw_losses_of_a_kind,       {1, 4},   faulty,         7, kToday,  1},
    // Processes
    {draw_crashes_and_pauses,     {1, 2},   any,            1, kToday, 10},
    {draw_crashes_at_effects,     {1, 2},   any,            2, kToday,  3},
    {draw_relapses,               {1, 4},   any,            4, kToday,  3},
    {draw_nodes_left_out,         {1, 2},   any,            5, kToday,  1},
    // Disks
    {draw_disk_times,             kAll,     any,            1, kToday,  6},
    {draw_disk_faults,            {1, 2},   any,            1, kToday,  7},
    {draw_lane_faults,            {1, 2},   mixed,         10, kToday, 12},
    {draw_slow_background,        {1, 2},   modern,        13, kToday,  8},
    {draw_reliable_disks,         {3, 10},  any,            1, kToday,  9},
    // Damage
    {draw_rot,                    {1, 2},   any,            1, kToday,  8},
    {draw_bad_pages,              {1, 2},   bad_disks,      2, kToday,  4},
    {draw_stale_last_pages,       {1, 2},   any,            8, kToday,  1},
    {draw_lost_files,             {1, 4},   bad_disks,      2, kToday,  5},
    {draw_lost_votes,             {1, 4},   bad_disks,      4, kToday,  2},
    {draw_unreadable_metadata,    {1, 2},   any,            5, kToday,  3},
    {draw_damaged_ranges,         {1, 2},   mixed,         14, kToday,  2},
    // Clocks
    {draw_wrong_clocks,           {1, 2},   any,            1, kToday, 15},
    {draw_drift_changes,          {1, 2},   any,            2, kToday,  2},
    {draw_clock_jumps,            {1, 2},   any,            1, kToday, 12},
    {draw_clock_leaps,            {1, 4},   modern,        12, kToday,  3},
    {agree_on_time,               kAll,     modern,        12, kToday,  1},
    {draw_right_clocks,           {3, 4},   any,           13, kToday,  2},
    {draw_ticks,                  {1, 4},   modern,        13, kToday,  5},
    {draw_leases,                 {1, 4},   modern,        11, kToday,  4},
    // Operators
    {draw_stops,                  {1, 4},   faulty,         8, kToday,  3},
    {draw_operator_commands,      {1, 2},   mixed,         10, kToday, 13},
    {draw_member_changes,         {1, 3},   modern,        11, kToday,  1},
    {draw_transfers,              {1, 4},   modern,        11, kToday,  2},
    {draw_wrong_starts,           {1, 2},   any,            8, kToday,  2},
    {draw_wrong_members,          {1, 2},   any,            8, kToday, 12},
    {draw_wrong_replacements,     {1, 2},   faulty,         8, kToday, 13},
    {draw_upgrades,               {1, 4},   any,            5, kToday,  2},
    {draw_older_start,            {1, 2},   upgrading,      8, kToday,  4},
    {draw_older_minor,            {1, 2},   any,            9, 9,       2},
    {draw_older_minor,            {1, 4},   any,           10, kToday,  1},
    {draw_minor_6,                {7, 8},   any,           13, kToday,  1},
    // Clients
    {draw_workload,               kAll,     any,            1, kToday, 13},
    {draw_more_keys,              {1, 2},   any,           10, kToday,  5},
    {draw_colliding_keys,         {1, 8},   modern,        14, kToday,  3},
    {draw_empty_values,           {1, 2},   any,            3, kToday,  2},
    {draw_long_values,            {1, 16},  wide_links,     8, kToday,  7},
    {draw_long_logs,              {1, 64},  wide_links,     8, kToday,  8},
    {draw_all_commands,           {1, 2},   any,            8, kToday,  5},
    {draw_keyspace_commands,      {1, 2},   modern,        12, kToday,  4},
    {draw_reading_transactions,   {1, 2},   modern,        13, kToday,  3},
    {draw_edges_and_favourites,   {1, 2},   modern,        13, kToday,  6},
    {draw_pipelines,              {1, 4},   any,            8, kToday,  6},
    {draw_pipelines,              {1, 4},   mixed,         10, kToday, 17},
    {draw_readers,                {1, 8},   any,            8, kToday, 10},
    {draw_loyal_clients,          {3, 4},   relapsing,      4, kToday,  5},
    {draw_sessions,               {1, 3},   modern,        11, kToday,  3},
    // The configuration of the nodes
    {draw_timeouts_and_sizes,     kAll,     any,            1, kToday, 14},
    {draw_brief_waits,            {1, 6},   any,           10, kToday,  8},
    {draw_small_segments,         {3, 4},   any,           10, kToday,  6},
    {draw_short_steps,            {1, 2},   any,            3, kToday,  3},
    {draw_small_bounds,           kAll,     any,           10, kToday,  7},
    {draw_later_bounds,           {1, 3},   modern,        13, kToday,  4},
    {draw_varied_settings,        {1, 4},   modern,        13, kToday,  7},
    {draw_storage_features,       {1, 2},   any,            8, kToday, 14},
    {draw_server_storage,         {7, 8},   any,           10, kToday,  2},
    {draw_log_end_records,        {15, 16}, any,           14, kToday,  1},
    {draw_introductions,          {1, 3},   any,           10, kToday,  3},
    {draw_gathered_requests,      {1, 4},   modern,        12, kToday,  2},
    {draw_plain_raft,             {1, 16},  faulty,         8, kToday, 11},
    // The whole world
    {draw_size,                   kAll,     any,            1, kToday,  1},
    {draw_short_run,              {1, 2},   any,           10, kToday,  4},
    {draw_calm,                   {1, 16},  any,            6, kToday,  1},
    {draw_fewer_faults,           kAll,     mixed,         10, kToday, 14},
    {draw_aimed_faults,           {2, 3},   mixed,         10, kToday, 15},
    {draw_lone_focus,             {2, 7},   modern,        10, kToday,  9},
    {apply_lone_focus,            kAll,     lone_focus,    10, kToday, 11},
    {draw_mixed_focuses,          {1, 3},   modern,        10, kToday, 10},
    {apply_mixed_focuses,         kAll,     mixed,         10, kToday, 16},
    {draw_early_focus,            {15, 48}, faulty,         8, 9,      16},
    {draw_server_focus,           {5, 32},  faulty,         9, 9,       1},
    {draw_from_ranges,            {2, 3},   modern,        13, kToday,  9},
    {draw_trials,                 {1, 2},   any,           13, kToday, 10},
    // Limits
    {keep_within_bounds,          kAll,     faulty,        10, kToday, 18},
    {fit_state_bound,             kAll,     any,           10, kToday, 19},
};

constexpr FocusRow kFocuses[] = {
    // focus                      kept  since  turn
    // Processes
    {answer_late,                 kAll,     8,  6},
    {crash_while_writing,         kAll,     8,  7},
    {let_states_diverge,          kAll,     9,  3},
    // Disks
    {stall_when_all_is_written,   kAll,     8,  5},
    {fill_disks,                  kAll,     8, 12},
    {outgrow_segments,            kAll,     8, 14},
    {weaken_members,              {1, 2},   9,  1},  // It takes five times the CPU time.
    // Damage
    {misdirect_reads,             kAll,     8,  2},
    {fail_reads,                  kAll,     8,  3},
    {pause_between_writes,        kAll,     8,  4},
    {damage_often,                kAll,     8, 11},
    {rebuild_among_leaders,       kAll,     8, 15},
    {damage_a_lone_node,          kAll,     9,  4},
    // Snapshots
    {leave_behind,                kAll,     8, 10},
    {install_in_pieces,           kAll,     8, 13},
    {bound_state,                 kAll,     9,  5},
    // Operators
    {restart_one_by_one,          kAll,     8,  1},
    {mix_versions,                kAll,     8,  9},
    {lose_metadata,               kAll,     8,  8},
    {use_older_copies,            kAll,     9,  2},
};
// clang-format on

/// The random stream of each generator version, starting with version 1.
constexpr std::array kStreams{Stream::swarm,
                              Stream::swarm_second,
                              Stream::swarm_third,
                              Stream::swarm_fourth,
                              Stream::swarm_fifth,
                              Stream::swarm_sixth,
                              Stream::swarm_seventh,
                              Stream::swarm_eighth,
                              Stream::swarm_ninth,
                              Stream::swarm_tenth,
                              Stream::swarm_eleventh,
                              Stream::swarm_twelfth,
                              Stream::swarm_thirteenth,
                              Stream::swarm_fourteenth};
static_assert(kStreams.size() == kGeneratorVersion);

/// Sorts rows by `since` and `turn`. A missing or duplicate `turn` is a compile error.
template <class Row, std::size_t kCount>
consteval std::array<Row, kCount> in_turn(const Row (&rows)[kCount]) {
  std::array<Row, kCount> ordered{};
  for (const Row& row : rows) {
    std::size_t at = row.turn - 1;
    for (const Row& other : rows) at += other.since < row.since ? 1 : 0;
    SNOWFLK_ASSERT(ordered[at].turn == 0);
    ordered[at] = row;
  }
  return ordered;
}
constexpr std::array kDrawsInTurn = in_turn(kDraws);
constexpr std::array kFocusesInTurn = in_turn(kFocuses);

}  // namespace

std::span<const FocusRow> focuses_of(u32 generator) {
  return {kFocusesInTurn.begin(),
          std::ranges::upper_bound(kFocusesInTurn, generator, {}, &FocusRow::since)};
}

void draw_by_table(u32 generator, WorldOptions& options) {
  Draft draft;
  draft.options = options;
  draft.generator = generator;
  for (const DrawRow& row : kDrawsInTurn) {
    if (row.since > generator) break;
    if (row.turn == 1) {
      draft.stream = kStreams[row.since - 1];
      draft.prng = stream_of(options.seed, 0, draft.stream);
    }
    draft.share = row.share;
    if (generator <= row.until && row.among(draft)) {
      row.draw(draft);
    } else {
      Draft discarded = draft;
      row.draw(discarded);
      draft.prng = discarded.prng;
    }
  }
  options = draft.options;
}

}  // namespace snowflk::sim::swarm

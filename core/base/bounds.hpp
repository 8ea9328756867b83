// The bounds of a node's queues, messages, tables, snapshots and merges, as one table.
//
// A server always has the shipped values. The simulator draws small ones, so that short runs reach
// the code behind each bound. A new bound needs a member and a row here; scenarios, the swarm and
// the shrinker read the table. What a format fixes is no bound: it is a constant beside the format.
//
// state_bytes_max and changed_keys_max decide what commands do, so all members of a cluster must
// have the same values.
#pragma once

#include <array>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk {

/// kBoundRows says what each member means.
struct NodeBounds {
  /// The shipped values.
  constexpr NodeBounds();

  u64 parked_requests_max = 0;
  u64 pending_reads_max = 0;
  u64 peer_reads_max = 0;
  u64 uncommitted_bytes_max = 0;
  u64 derived_bytes_max = 0;
  u64 entries_per_message_max = 0;
  u64 inflight_messages_max = 0;
  u64 inflight_bytes_max = 0;
  u64 pending_sends_max = 0;
  u64 install_reads_max = 0;
  u64 applies_per_step_max = 0;
  u64 reply_bytes_per_step_max = 0;
  u64 read_ahead_max = 0;
  u64 many_entries = 0;
  u64 joined_read_bytes_max = 0;
  u64 read_ahead_bytes_max = 0;
  u64 state_bytes_max = 0;
  u64 table_keys_max = 0;
  u64 tables_per_step_max = 0;
  u64 slice_keys = 0;
  u64 snapshot_entries_max = 0;
  u64 snapshot_changes_max = 0;
  u64 hints_max = 0;
  u64 spare_hint_rows_max = 0;
  u64 merge_records_max = 0;
  u64 merge_bytes_max = 0;
  u64 moves_per_step_max = 0;
  u64 small_files_max = 0;
  u64 sessions_max = 0;
  u64 session_bytes_max = 0;
  u64 session_ms_max = 0;
  u64 changed_keys_max = 0;
  u64 fetched_bytes_max = 0;
  u64 held_answers_max = 0;
  u64 work_per_wake_max = 0;
  u64 bulk_keys = 0;
  u64 inline_state_bytes_max = 0;
  u64 reap_pause_ms = 0;
  u64 timeouts_per_comparison = 0;
};

struct BoundRow {
  Field<NodeBounds, u64> field;
  u64 least = 0;
  u64 shipped = 0;
  u64 most = shipped;
};

inline constexpr std::array kBoundRows = [] {
  using B = NodeBounds;
  constexpr u64 kKiB = 1024;
  constexpr u64 kMiB = 1024 * kKiB;
  return std::array{
      // Requests
      BoundRow{{"parked_requests_max", &B::parked_requests_max,
                "How many requests may wait for a leader, or for room in the log"},
               1,
               4096},
      BoundRow{{"pending_reads_max", &B::pending_reads_max,
                "How many reads may wait for an index, for apply or for a value"},
               1,
               16384},
      BoundRow{{"peer_reads_max", &B::peer_reads_max,
                "With so many reads pending, a leader drops those of other nodes"},
               1,
               4096},
      BoundRow{{"uncommitted_bytes_max", &B::uncommitted_bytes_max,
                "With so many uncommitted bytes in its log, a leader refuses writes"},
               1,
               64 * kMiB},
      BoundRow{{"derived_bytes_max", &B::derived_bytes_max,
                "With more bytes of computed values that are not durable, writes and committed "
                "entries wait"},
               1,
               64 * kMiB},
      // Messages
      BoundRow{{"entries_per_message_max", &B::entries_per_message_max,
                "How many entries one AppendEntries carries at most"},
               1,
               1024,
               4096},
      BoundRow{{"inflight_messages_max", &B::inflight_messages_max,
                "How many AppendEntries may be under way to one follower"},
               1,
               4},
      BoundRow{{"inflight_bytes_max", &B::inflight_bytes_max,
                "With so many bytes under way to a follower, a leader sends no more"},
               1,
               4 * kMiB},
      BoundRow{{"pending_sends_max", &B::pending_sends_max,
                "How many AppendEntries to one follower may wait for the disk; more are dropped"},
               1,
               2},
      BoundRow{{"install_reads_max", &B::install_reads_max,
                "How many values of a snapshot a leader reads at once"},
               1,
               64},
      // Applying
      BoundRow{{"applies_per_step_max", &B::applies_per_step_max,
                "How many entries one step applies at most"},
               1,
               1024},
      BoundRow{{"reply_bytes_per_step_max", &B::reply_bytes_per_step_max,
                "A step ends when its replies have this many bytes"},
               1,
               kMiB},
      BoundRow{{"read_ahead_max", &B::read_ahead_max,
                "How many entries are read from the disk before they are applied"},
               1,
               64},
      BoundRow{{"many_entries", &B::many_entries,
                "If so many entries wait to be applied, so many are read ahead, adjacent ones in "
                "one read"},
               1,
               1024},
      BoundRow{{"joined_read_bytes_max", &B::joined_read_bytes_max,
                "Such a read takes no more entries when it has this many bytes"},
               1,
               256 * kKiB},
      BoundRow{{"read_ahead_bytes_max", &B::read_ahead_bytes_max,
                "Reading ahead stops at this many bytes"},
               1,
               8 * kMiB},
      BoundRow{{"state_bytes_max", &B::state_bytes_max,
                "The bound of a type's state in memory; the state of a snapshot travels in pieces "
                "of a 64th of it"},
               0,
               16 * kMiB},
      // Keys
      BoundRow{{"table_keys_max", &B::table_keys_max,
                "A table of the keydir splits when it has this many keys"},
               4,
               3072},
      BoundRow{{"tables_per_step_max", &B::tables_per_step_max,
                "How many tables of the keydir a snapshot or a merge visits in one step"},
               1,
               4},
      BoundRow{{"slice_keys", &B::slice_keys,
                "About how many keys one comparison of the nodes' states covers"},
               1,
               256},
      // Snapshots and merges
      BoundRow{{"snapshot_entries_max", &B::snapshot_entries_max,
                "A snapshot is due after this many entries"},
               8,
               1U << 18},
      BoundRow{{"snapshot_changes_max", &B::snapshot_changes_max,
                "A snapshot is due when this many keys have changed"},
               8,
               1U << 20},
      BoundRow{
          {"hints_max", &B::hints_max, "With this many hints, the next snapshot writes all keys"},
          2,
          16},
      BoundRow{{"spare_hint_rows_max", &B::spare_hint_rows_max,
                "It also does if the hints have this many rows more than two for each key"},
               0,
               1024},
      BoundRow{
          {"merge_records_max", &B::merge_records_max, "How many records one merge copies at most"},
          4,
          1U << 19},
      BoundRow{{"merge_bytes_max", &B::merge_bytes_max,
                "A merge takes no further file if it would copy more bytes than this"},
               16384,
               64 * kMiB},
      BoundRow{{"moves_per_step_max", &B::moves_per_step_max,
                "How many records a merge sorts, or points the keys to, in one step"},
               1,
               1024},
      BoundRow{{"small_files_max", &B::small_files_max,
                "This many small files are joined, however much of them is live"},
               2,
               16},
      // Sessions. A leader writes these into the entry that opens one, and only the log's count.
      BoundRow{{"sessions_max", &B::sessions_max,
                "With more sessions, those that were idle for longest expire"},
               1,
               10'000},
      BoundRow{{"session_bytes_max", &B::session_bytes_max,
                "They also do if the stored replies have more bytes"},
               1,
               8 * kMiB},
      BoundRow{{"session_ms_max", &B::session_ms_max,
                "A session expires when it was idle for so many milliseconds of the log's time"},
               1,
               3'600'000},
      // Journals hold the bounds in this order, so later ones follow here.
      BoundRow{{"changed_keys_max", &B::changed_keys_max,
                "How many of the keys that have changed last WATCH tells apart exactly"},
               1,
               16384},
      BoundRow{{"fetched_bytes_max", &B::fetched_bytes_max,
                "While reads fetch so many bytes from the disk, later reads wait"},
               1,
               32 * kMiB},
      BoundRow{{"held_answers_max", &B::held_answers_max,
                "How many answers to peers may wait for the disk; more are dropped"},
               4,
               4096},
      BoundRow{{"work_per_wake_max", &B::work_per_wake_max,
                "After so much work, about in bytes, entries or reads wait for the next wake-up"},
               1,
               4 * kMiB},
      BoundRow{
          {"bulk_keys", &B::bulk_keys, "A write of so many keys looks them up in groups"}, 1, 256},
      BoundRow{{"inline_state_bytes_max", &B::inline_state_bytes_max,
                "A larger state of a snapshot gets a hint of its own"},
               1,
               8 * kKiB},
      BoundRow{{"reap_pause_ms", &B::reap_pause_ms,
                "The pause after a node has erased the expired keys of one table"},
               1,
               3,
               200},
      BoundRow{{"timeouts_per_comparison", &B::timeouts_per_comparison,
                "The nodes' states are compared once in so many election timeouts"},
               1,
               10},
  };
}();
static_assert(sizeof(NodeBounds) == kBoundRows.size() * sizeof(u64), "each bound has a row");

constexpr NodeBounds::NodeBounds() {
  for (const BoundRow& row : kBoundRows) this->*row.field.member = row.shipped;
}

inline constexpr NodeBounds kShippedBounds;

}  // namespace snowflk

// Limits on a node's queues, messages, tables, snapshots and merges.
//
// A server always uses the production values. The simulator picks small random ones, so that short
// runs reach the code that handles each limit. A new limit needs a member of NodeBounds and an
// entry in `kBoundRows`, which scenarios, the swarm and the shrinker all read. Limits imposed by a
// file or wire format do not belong here: they are constants next to that format.
//
// `state_bytes_max` and `changed_keys_max` affect the results of commands, so they must be equal on
// all members of a cluster.
#pragma once

#include <array>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk {

/// See `kBoundRows` for the meaning of each member.
struct NodeBounds {
  /// Initialises every limit to its production value.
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
  u64 least = 0;       // minimum value
  u64 shipped = 0;     // production value
  u64 most = shipped;  // maximum value
};

inline constexpr std::array kBoundRows = [] {
  using B = NodeBounds;
  constexpr u64 kKiB = 1024;
  constexpr u64 kMiB = 1024 * kKiB;
  return std::array{
      // Requests
      BoundRow{{"parked_requests_max", &B::parked_requests_max,
                "Maximum number of requests waiting for a leader or for log capacity"},
               1,
               4096},
      BoundRow{{"pending_reads_max", &B::pending_reads_max,
                "Maximum number of reads waiting for a read index, for apply or for the disk"},
               1,
               16384},
      BoundRow{{"peer_reads_max", &B::peer_reads_max,
                "Number of pending reads at which a leader drops read requests from peers"},
               1,
               4096},
      BoundRow{{"uncommitted_bytes_max", &B::uncommitted_bytes_max,
                "Uncommitted log bytes at which a leader rejects writes"},
               1,
               64 * kMiB},
      BoundRow{{"derived_bytes_max", &B::derived_bytes_max,
                "Bytes of unsynced computed values (such as INCR results) above which writes and "
                "apply stall"},
               1,
               64 * kMiB},
      // Messages
      BoundRow{{"entries_per_message_max", &B::entries_per_message_max,
                "Maximum number of entries per AppendEntries"},
               1,
               1024,
               4096},
      BoundRow{{"inflight_messages_max", &B::inflight_messages_max,
                "Maximum number of in-flight AppendEntries per follower"},
               1,
               4},
      BoundRow{{"inflight_bytes_max", &B::inflight_bytes_max,
                "In-flight bytes per follower at which a leader stops sending"},
               1,
               4 * kMiB},
      BoundRow{{"pending_sends_max", &B::pending_sends_max,
                "How many AppendEntries to one follower may wait for the disk; more are dropped"},
               1,
               2},
      BoundRow{{"install_reads_max", &B::install_reads_max,
                "Maximum number of concurrent value reads while a leader sends a snapshot"},
               1,
               64},
      // Applying committed entries
      BoundRow{{"applies_per_step_max", &B::applies_per_step_max,
                "Maximum number of entries applied per step"},
               1,
               1024},
      BoundRow{{"reply_bytes_per_step_max", &B::reply_bytes_per_step_max,
                "Bytes of client replies at which a node stops producing more in the current step"},
               1,
               kMiB},
      BoundRow{{"read_ahead_max", &B::read_ahead_max,
                "Maximum number of entries read from disk ahead of apply"},
               1,
               64},
      BoundRow{{"many_entries", &B::many_entries,
                "Number of unapplied entries at which a node reads that many ahead and coalesces "
                "adjacent disk reads"},
               1,
               1024},
      BoundRow{{"joined_read_bytes_max", &B::joined_read_bytes_max,
                "Size in bytes at which a coalesced disk read stops growing"},
               1,
               256 * kKiB},
      BoundRow{{"read_ahead_bytes_max", &B::read_ahead_bytes_max,
                "Maximum bytes of log entries read from disk ahead of apply"},
               1,
               8 * kMiB},
      BoundRow{{"state_bytes_max", &B::state_bytes_max,
                "Maximum in-memory state of a user-defined type; snapshot state is sent in chunks "
                "of 1/64 of this"},
               0,
               16 * kMiB},
      // The keydir
      BoundRow{{"table_keys_max", &B::table_keys_max,
                "A keydir hash table splits when it has this many keys"},
               4,
               3072},
      BoundRow{{"tables_per_step_max", &B::tables_per_step_max,
                "How many keydir hash tables a snapshot or a merge visits in one step"},
               1,
               4},
      BoundRow{{"slice_keys", &B::slice_keys,
                "Approximate number of keys hashed per comparison of replica states"},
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
      BoundRow{{"hints_max", &B::hints_max, "Number of hint files that triggers a full snapshot"},
               2,
               16},
      BoundRow{{"spare_hint_rows_max", &B::spare_hint_rows_max,
                "A full snapshot is due when the hint files exceed two rows per key by this many"},
               0,
               1024},
      BoundRow{
          {"merge_records_max", &B::merge_records_max, "How many records one merge copies at most"},
          4,
          1U << 19},
      BoundRow{{"merge_bytes_max", &B::merge_bytes_max,
                "A merge adds no input file that would make it copy more bytes than this"},
               16384,
               64 * kMiB},
      BoundRow{{"moves_per_step_max", &B::moves_per_step_max,
                "How many records a merge sorts, or relocates in the keydir, per step"},
               1,
               1024},
      BoundRow{
          {"small_files_max", &B::small_files_max,
           "Number of small data files that triggers a merge, even if they hold no dead records"},
          2,
          16},
      // Sessions. The leader logs these limits when it opens a session; replicas use the logged
      // values.
      BoundRow{{"sessions_max", &B::sessions_max,
                "Maximum number of client sessions; the least recently used expire first"},
               1,
               10'000},
      BoundRow{{"session_bytes_max", &B::session_bytes_max,
                "Bytes of cached replies above which the least recently used sessions expire"},
               1,
               8 * kMiB},
      BoundRow{{"session_ms_max", &B::session_ms_max,
                "Idle timeout of a session in milliseconds, measured by log timestamps"},
               1,
               3'600'000},
      // Replay journals store the limits in table order, so append new limits at the end.
      BoundRow{{"changed_keys_max", &B::changed_keys_max,
                "Number of recently modified keys that WATCH tracks exactly"},
               1,
               16384},
      BoundRow{{"fetched_bytes_max", &B::fetched_bytes_max,
                "Bytes of in-flight disk reads at which further client reads wait"},
               1,
               32 * kMiB},
      BoundRow{{"held_answers_max", &B::held_answers_max,
                "How many responses to peers may wait for the disk; more are dropped"},
               4,
               4096},
      BoundRow{{"work_per_wake_max", &B::work_per_wake_max,
                "Work budget per wake-up for applying entries and serving reads, roughly in bytes"},
               1,
               4 * kMiB},
      BoundRow{{"bulk_keys", &B::bulk_keys,
                "A write with at least this many keys batches its keydir lookups"},
               1,
               256},
      BoundRow{{"inline_state_bytes_max", &B::inline_state_bytes_max,
                "Snapshot state larger than this is written to a separate hint file"},
               1,
               8 * kKiB},
      BoundRow{{"reap_pause_ms", &B::reap_pause_ms,
                "Pause in milliseconds after removing the expired keys of one keydir hash table"},
               1,
               3,
               200},
      BoundRow{{"timeouts_per_comparison", &B::timeouts_per_comparison,
                "Interval between comparisons of replica states, in election timeouts"},
               1,
               10},
  };
}();
static_assert(sizeof(NodeBounds) == kBoundRows.size() * sizeof(u64),
              "every member of NodeBounds needs an entry in kBoundRows");

constexpr NodeBounds::NodeBounds() {
  for (const BoundRow& row : kBoundRows) this->*row.field.member = row.shipped;
}

inline constexpr NodeBounds kProductionBounds;

}  // namespace snowflk

// Events that a node reports for logs, traces and checkers, including those of Raft and the store.
#pragma once

#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/io/storage_events.hpp"
#include "core/raft/events.hpp"
#include "core/wire/frame_fault.hpp"

namespace snowflk::node {

/// Recovery has finished, and the node now participates in Raft.
struct Started {
  static constexpr std::string_view kName = "started";
  Incarnation incarnation;
  Term term;
  LogIndex last_index;
  LogIndex commit_index;
  SNOWFLK_FIELDS(Started, incarnation, term, last_index, commit_index);
};
/// An entry was applied. `digest` is the state digest after it.
struct Applied {
  static constexpr std::string_view kName = "applied";
  LogIndex index;
  Term term;
  u64 payload_hash = 0;  // hash64(payload, 0): equal commands have equal hashes
  u64 digest = 0;
  SNOWFLK_FIELDS(Applied, index, term, payload_hash, digest);
};
using wire::FrameFault;
struct FrameRejected {
  static constexpr std::string_view kName = "frame_rejected";
  NodeId from;
  FrameFault fault = FrameFault::too_short;
  SNOWFLK_FIELDS(FrameRejected, from, fault);
};
/// The node detected corruption or divergence. It does not vote, campaign or serve until it is
/// repaired.
struct WithdrewFromRaft {
  static constexpr std::string_view kName = "refusing";
  static constexpr auto fields() { return field_list(); }
};

/// `member` presented a different data directory id than the cluster has on record, so it has lost
/// its disk. Its messages are ignored.
struct MemberRefused {
  static constexpr std::string_view kName = "member_refused";
  NodeId member;
  SNOWFLK_FIELDS(MemberRefused, member);
};
/// The data directory is new. The node waits for cluster bootstrap or admission before it
/// participates.
struct AwaitingAdmission {
  static constexpr std::string_view kName = "waiting";
  static constexpr auto fields() { return field_list(); }
};
/// Member `by` has a different data directory id on record for this node, which means that this
/// node's disk was wiped or replaced.
struct DirectoryRejected {
  static constexpr std::string_view kName = "not_known";
  NodeId by;
  SNOWFLK_FIELDS(DirectoryRejected, by);
};

/// The cluster has activated this protocol version (see versions.hpp).
struct VersionActivated {
  static constexpr std::string_view kName = "version_begun";
  u16 version = 0;
  SNOWFLK_FIELDS(VersionActivated, version);
};
/// `member` runs an older protocol version than the cluster requires. Its votes and
/// acknowledgements are ignored.
struct MemberTooOld {
  static constexpr std::string_view kName = "member_too_old";
  NodeId member;
  SNOWFLK_FIELDS(MemberTooOld, member);
};

/// During startup, the state machine was restored from the snapshot at `index`.
struct Restored {
  static constexpr std::string_view kName = "restored";
  LogIndex index;
  u64 digest = 0;  // state digest
  SNOWFLK_FIELDS(Restored, index, digest);
};
/// A snapshot at `index` has taken effect. The log is compacted up to and including `floor`.
struct SnapshotTaken {
  static constexpr std::string_view kName = "snapshot_taken";
  LogIndex index;
  LogIndex floor;
  SNOWFLK_FIELDS(SnapshotTaken, index, floor);
};

/// The leader's snapshot has been fully received. The node discards its log and restarts from it.
struct SnapshotReceived {
  static constexpr std::string_view kName = "snapshot_received";
  LogIndex index;
  NodeId from;
  SNOWFLK_FIELDS(SnapshotReceived, index, from);
};

/// A merge has made `files` files obsolete. The snapshot now being written removes them.
struct FilesMerged {
  static constexpr std::string_view kName = "files_merged";
  u64 files = 0;
  SNOWFLK_FIELDS(FilesMerged, files);
};

/// A peer sent its copy of an entry or value that is corrupt on this node.
struct RepairDataReceived {
  static constexpr std::string_view kName = "copy_received";
  NodeId from;
  LogIndex index;  // the entry's index, or 0 for a value
  u64 bytes = 0;
  SNOWFLK_FIELDS(RepairDataReceived, from, index, bytes);
};

/// The corruption cannot be repaired in place, so the node requests the leader's snapshot.
struct RebuildSnapshotRequested {
  static constexpr std::string_view kName = "snapshot_wanted";
  static constexpr auto fields() { return field_list(); }
};

/// The corruption has been repaired. The node reopens its store.
struct Repaired {
  static constexpr std::string_view kName = "repaired";
  static constexpr auto fields() { return field_list(); }
};

/// The local snapshot is corrupt. The node replaces it with a new full snapshot.
struct SnapshotDamaged {
  static constexpr std::string_view kName = "snapshot_damaged";
  static constexpr auto fields() { return field_list(); }
};

/// The disk has become full, or has free space again.
struct DiskFullChanged {
  static constexpr std::string_view kName = "room_changed";
  bool full = false;
  SNOWFLK_FIELDS(DiskFullChanged, full);
};

/// The replica consistency check at `index` gave a different result than the previous check (see
/// comparison.hpp).
struct StatesCompared {
  static constexpr std::string_view kName = "states_compared";
  LogIndex index;
  u64 differing = 0;      // number of diverged members; 0 if all agree again
  bool disputed = false;  // no majority agrees with the leader
  SNOWFLK_FIELDS(StatesCompared, index, differing, disputed);
};

/// A message from `told_by` proved that the data directory was rolled back to a stale copy. The
/// node discards its directory id.
struct RollbackDetected {
  static constexpr std::string_view kName = "older_copy";
  NodeId told_by;
  SNOWFLK_FIELDS(RollbackDetected, told_by);
};

/// Why a leader aborts a snapshot transfer.
SNOWFLK_ENUM(SnapshotAbortReason,
             silent,    // the follower does not answer
             too_slow,  // the log retained for the follower exceeds its limit
             own_room,  // the leader is low on disk space
             no_room    // the follower is out of disk space
);
/// The leader stops sending its snapshot to `member`. It tries again later.
struct SnapshotSendAborted {
  static constexpr std::string_view kName = "install_given_up";
  NodeId member;
  SnapshotAbortReason why = SnapshotAbortReason::silent;
  SNOWFLK_FIELDS(SnapshotSendAborted, member, why);
};
/// `member` lacks the disk space to catch up. Meanwhile the leader retains no log for it.
struct MemberOutOfSpace {
  static constexpr std::string_view kName = "member_lacks_room";
  NodeId member;
  SNOWFLK_FIELDS(MemberOutOfSpace, member);
};
/// The node deletes its data to make space for a snapshot. It is part of no quorum until it has
/// installed one.
struct DataDropped {
  static constexpr std::string_view kName = "data_dropped";
  static constexpr auto fields() { return field_list(); }
};

/// The command at `index` needed a corrupt value and was applied without it.
struct CorruptValueSkipped {
  static constexpr std::string_view kName = "value_lacked";
  LogIndex index;
  SNOWFLK_FIELDS(CorruptValueSkipped, index);
};

/// The node has learned that its removal is committed. It no longer campaigns or serves clients.
struct Removed {
  static constexpr std::string_view kName = "removed";
  static constexpr auto fields() { return field_list(); }
};

/// The entry at `index` has restored a value that the leader had lost to corruption.
struct ValueRestored {
  static constexpr std::string_view kName = "value_restored";
  LogIndex index;
  SNOWFLK_FIELDS(ValueRestored, index);
};
/// The entry at `index` has recorded how far log time is ahead of the wall clocks.
struct ClockLeadRecorded {
  static constexpr std::string_view kName = "clock_lead_recorded";
  LogIndex index;
  i64 lead_ms = 0;
  SNOWFLK_FIELDS(ClockLeadRecorded, index, lead_ms);
};

using NodeEvent =
    std::variant<Started, Applied, FrameRejected, WithdrewFromRaft, MemberRefused,
                 AwaitingAdmission, DirectoryRejected, VersionActivated, MemberTooOld, Restored,
                 SnapshotTaken, SnapshotReceived, FilesMerged, RepairDataReceived,
                 RebuildSnapshotRequested, Repaired, SnapshotDamaged, DiskFullChanged,
                 SnapshotSendAborted, MemberOutOfSpace, DataDropped, StatesCompared,
                 RollbackDetected, CorruptValueSkipped, Removed, ValueRestored, ClockLeadRecorded>;
using Event = std::variant<NodeEvent, raft::Event, bitcask::Event>;

}  // namespace snowflk::node

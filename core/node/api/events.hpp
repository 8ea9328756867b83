// All events of a node: its own, and those of the modules, joined.
#pragma once

#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/bitcask/io/events.hpp"
#include "core/raft/events.hpp"
#include "core/wire/frame_fault.hpp"

namespace snowflk::node {

/// The node has recovered its directory and takes part from now on.
struct Started {
  static constexpr std::string_view kName = "started";
  Incarnation incarnation;
  Term term;
  LogIndex last_index;
  LogIndex commit_index;
  SNOWFLK_FIELDS(Started, incarnation, term, last_index, commit_index);
};
/// An entry was applied. `digest` is that of the state after it.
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
/// The node found rot in its log: until that is repaired, it does not vote, campaign or serve.
struct Refusing {
  static constexpr std::string_view kName = "refusing";
  static constexpr auto fields() { return field_list(); }
};

/// `member` shows another directory than the cluster knows of it: nothing that it says counts.
struct MemberRefused {
  static constexpr std::string_view kName = "member_refused";
  NodeId member;
  SNOWFLK_FIELDS(MemberRefused, member);
};
/// The directory is new. The node waits until the cluster begins, and does not take part before.
struct Waiting {
  static constexpr std::string_view kName = "waiting";
  static constexpr auto fields() { return field_list(); }
};
/// `by` knows another directory of this node, which has lost its disk.
struct NotKnown {
  static constexpr std::string_view kName = "not_known";
  NodeId by;
  SNOWFLK_FIELDS(NotKnown, by);
};

/// From now on, the cluster uses what this version has added (versions.hpp).
struct VersionBegun {
  static constexpr std::string_view kName = "version_begun";
  u16 version = 0;
  SNOWFLK_FIELDS(VersionBegun, version);
};
/// `member` runs an earlier version than the cluster uses: what it says does not count.
struct MemberTooOld {
  static constexpr std::string_view kName = "member_too_old";
  NodeId member;
  SNOWFLK_FIELDS(MemberTooOld, member);
};

/// At a start: the state machine continues from a snapshot, as it was after the entry at `index`.
struct Restored {
  static constexpr std::string_view kName = "restored";
  LogIndex index;
  u64 digest = 0;  // of the state
  SNOWFLK_FIELDS(Restored, index, digest);
};
/// A snapshot of the state after the entry at `index` counts from now on. The log holds no entries
/// up to `floor` any more.
struct SnapshotTaken {
  static constexpr std::string_view kName = "snapshot_taken";
  LogIndex index;
  LogIndex floor;
  SNOWFLK_FIELDS(SnapshotTaken, index, floor);
};

/// All of the leader's snapshot is here. The node starts again from it: its own log is gone.
struct SnapshotReceived {
  static constexpr std::string_view kName = "snapshot_received";
  LogIndex index;
  NodeId from;
  SNOWFLK_FIELDS(SnapshotReceived, index, from);
};

/// A merge has emptied so many files. The snapshot that begins removes them.
struct FilesMerged {
  static constexpr std::string_view kName = "files_merged";
  u64 files = 0;
  SNOWFLK_FIELDS(FilesMerged, files);
};

/// A peer has sent a copy of what is damaged here.
struct CopyReceived {
  static constexpr std::string_view kName = "copy_received";
  NodeId from;
  LogIndex index;  // of the entry; 0: it is a value
  u64 bytes = 0;
  SNOWFLK_FIELDS(CopyReceived, from, index, bytes);
};

/// The damage cannot be patched: the node asks for the leader's snapshot.
struct SnapshotWanted {
  static constexpr std::string_view kName = "snapshot_wanted";
  static constexpr auto fields() { return field_list(); }
};

/// The damage is gone. The node starts again.
struct Repaired {
  static constexpr std::string_view kName = "repaired";
  static constexpr auto fields() { return field_list(); }
};

/// The node's own snapshot is damaged. It takes a whole new one.
struct SnapshotDamaged {
  static constexpr std::string_view kName = "snapshot_damaged";
  static constexpr auto fields() { return field_list(); }
};

/// The disk has become full, or has room again.
struct RoomChanged {
  static constexpr std::string_view kName = "room_changed";
  bool full = false;
  SNOWFLK_FIELDS(RoomChanged, full);
};

/// A comparison of the members' states after the entry at `index` has another result than the one
/// before it (comparison.hpp).
struct StatesCompared {
  static constexpr std::string_view kName = "states_compared";
  LogIndex index;
  u64 differing = 0;      // how many members; 0: all agree again
  bool disputed = false;  // no majority agrees with the leader
  SNOWFLK_FIELDS(StatesCompared, index, differing, disputed);
};

/// The directory is an older copy of the one that `told_by` knows. It gives up its id.
struct OlderCopy {
  static constexpr std::string_view kName = "older_copy";
  NodeId told_by;
  SNOWFLK_FIELDS(OlderCopy, told_by);
};

/// Why a leader gives up an install.
SNOWFLK_ENUM(Hindrance,
             silent,    // the follower does not answer
             too_slow,  // the log has outgrown its bound
             own_room,  // the leader needs the room
             no_room    // the follower has none
);
/// The leader stops sending its snapshot to `member`. It tries again later.
struct InstallGivenUp {
  static constexpr std::string_view kName = "install_given_up";
  NodeId member;
  Hindrance why = Hindrance::silent;
  SNOWFLK_FIELDS(InstallGivenUp, member, why);
};
/// `member` has no room to catch up. While that lasts, the leader keeps nothing for it.
struct MemberLacksRoom {
  static constexpr std::string_view kName = "member_lacks_room";
  NodeId member;
  SNOWFLK_FIELDS(MemberLacksRoom, member);
};
/// The node drops its data to make room for a snapshot. It counts nowhere until it has that.
struct DataDropped {
  static constexpr std::string_view kName = "data_dropped";
  static constexpr auto fields() { return field_list(); }
};

/// The command of the entry that is applied next needs a value that is damaged, and does without.
struct ValueLacked {
  static constexpr std::string_view kName = "value_lacked";
  LogIndex index;
  SNOWFLK_FIELDS(ValueLacked, index);
};

/// The node knows that its removal is committed. It starts no election, and serves no client.
struct Removed {
  static constexpr std::string_view kName = "removed";
  static constexpr auto fields() { return field_list(); }
};

using NodeEvent =
    std::variant<Started, Applied, FrameRejected, Refusing, MemberRefused, Waiting, NotKnown,
                 VersionBegun, MemberTooOld, Restored, SnapshotTaken, SnapshotReceived, FilesMerged,
                 CopyReceived, SnapshotWanted, Repaired, SnapshotDamaged, RoomChanged,
                 InstallGivenUp, MemberLacksRoom, DataDropped, StatesCompared, OlderCopy,
                 ValueLacked, Removed>;
using Event = std::variant<NodeEvent, raft::Event, bitcask::Event>;

}  // namespace snowflk::node

// Commands that the node handles for any state machine: membership changes, leadership transfer,
// client sessions and type upgrades. Added in protocol version 5, and ops 6 and 7 in version 7.
//
// To run in a session, a state machine command gets the top bit of its first byte set and a
// `SessionTag` appended. This leaves its record offsets unchanged.
//
//   command = 3 u8 | op u8 | subject u64 | bounds | body bytes
//   op      = 0 change_members | 1 transfer | 2 open_session | 3 close_session | 4 switch_type
//           | 5 begin_type: starts from an empty state, if the leader lacks type version 1
//           | 6 restore_value | 7 set_clock_lead
//   subject = the next leader (0: any), the session to close, the version of the type, or the lead
//             of log time over the wall clocks in ms
//   bounds  = sessions u64 | bytes u64 | idle_ms u64     for open_session; filled in by the leader
//   body    = change[1 to 64]                            for change_members
//           | key bytes | exists bool | expiry i64 | value bytes      for restore_value
//   change  = verb u8 | member u32 | directory u64 | address bytes
//   verb    = 0 add | 1 promote | 2 remove | 3 address
//
//   call    = a machine's command with 128 added to its first byte | session u64 | sequence u64
//   session = 2^16 x the index of the entry that opens it + the lowest 16 bits of that entry's time
//           | 2^52 + 51 bits of a hash of both     if that index is at least 2^40
#pragma once

#include <optional>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::machine {

inline constexpr u16 kNodeCommandsMinVersion = 5;
inline constexpr u16 kClockLeadMinVersion = 7;
/// The first byte of a node command. State machine commands use lower values.
inline constexpr u8 kNodeCommandVersion = 3;
inline constexpr u8 kSessionFlag = 0x80;

/// Extracts the format version from a command's first byte by clearing the session bit.
constexpr u8 command_format_version(std::byte first) {
  return static_cast<u8>(std::to_integer<u8>(first) & ~kSessionFlag);
}

/// Limits of the session table. They travel in the log so that all replicas evict alike.
struct SessionBounds {
  static constexpr std::string_view kName = "session_bounds";
  u64 sessions = 0;
  u64 bytes = 0;  // total size of the cached replies
  u64 idle_ms = 0;
  SNOWFLK_FIELDS(SessionBounds, sessions, bytes, idle_ms);
};

SNOWFLK_ENUM(NodeOp, change_members, transfer, open_session, close_session, switch_type, begin_type,
             restore_value, set_clock_lead);

struct NodeCommand {
  static constexpr std::string_view kName = "node_command";
  u8 version = kNodeCommandVersion;
  NodeOp op = NodeOp::change_members;
  u64 subject = 0;         // session to close, type version, clock lead or transfer target
  SessionBounds bounds{};  // for `open_session`; filled in by the leader
  Bytes body{};            // a sequence of encoded `MemberChange`, or a `RestoredValue`
  SNOWFLK_FIELDS(NodeCommand, version, op, subject, bounds, body);
};
/// A log entry that switches the cluster to another version of its user-defined type.
struct TypeSwitch {
  u32 version = 0;
  /// Start from a fresh state instead of upgrading. No command has been applied yet.
  bool starts_from_empty_state = false;

  [[nodiscard]] std::vector<std::byte> encoded() const;
  /// Returns nullopt if `command` is not a type switch.
  static std::optional<TypeSwitch> of(const NodeCommand& command);
};
/// A log entry that repeats the state of a key, for the replicas that have lost it to corruption.
struct RestoredValue {
  static constexpr std::string_view kName = "restored_value";
  Bytes key{};
  bool exists = false;
  WallTime expiry{};
  Bytes value{};
  SNOWFLK_FIELDS(RestoredValue, key, exists, expiry, value);

  [[nodiscard]] std::vector<std::byte> encoded() const;
  /// Returns nullopt if `command` restores no value. The result borrows the bytes.
  static std::optional<RestoredValue> of(const NodeCommand& command);
};
/// Returns nullopt if `command` is not a valid node command. The result borrows the bytes.
std::optional<NodeCommand> decode_node_command(Bytes command);

SNOWFLK_ENUM(MemberVerb, add, promote, remove, address);

struct MemberChange {
  static constexpr std::string_view kName = "member_change";
  static constexpr std::size_t kChangesPerCommandMax = 64;
  MemberVerb verb = MemberVerb::add;
  NodeId member{};
  u64 directory = 0;  // for `add`: the id of the member's data directory
  Bytes address{};    // network address; set for the verbs `add` and `address`
  SNOWFLK_FIELDS(MemberChange, verb, member, directory, address);
};
/// Decodes 1 to `kChangesPerCommandMax` membership changes, or returns nullopt. The result borrows
/// the bytes.
std::optional<std::vector<MemberChange>> decode_changes(Bytes changes);

struct SessionTag {
  static constexpr std::string_view kName = "session_tag";
  static constexpr std::size_t kBytes = 16;
  u64 session = 0;
  u64 sequence = 0;  // request number within the session, starting at 1
  SNOWFLK_FIELDS(SessionTag, session, sequence);
};
struct SessionCall {
  SessionTag tag;
  Bytes command;  // the state machine command, without the tag
};
/// Adds a session tag to the command that occupies `out` from `start` to the end.
void add_session_tag(const SessionTag& tag, std::size_t start, std::vector<std::byte>& out);
/// Returns nullopt if `command` has no valid session tag. The result borrows the bytes.
std::optional<SessionCall> decode_session_call(Bytes command);

}  // namespace snowflk::machine

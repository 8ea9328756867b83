// Commands that are the same for every state machine, because no machine carries them out: changes
// of the members, transfers, sessions, and the switch to another version of a type. They came with
// minor 5.
//
// A command of a machine becomes a call in a session by the highest bit of its first byte, and by a
// SessionTag behind it. So its records stay where they are.
//
//   command = 3 u8 | op u8 | subject u64 | bounds | changes bytes
//   op      = 0 change_members | 1 transfer | 2 open_session | 3 close_session | 4 switch_type
//           | 5 begin_type: a switch that makes the state anew, by a leader that lacks version 1
//   subject = the next leader (0: any), the session to close, or the version of the type
//   bounds  = sessions u64 | bytes u64 | idle_ms u64     of open_session; the leader fills them in
//   changes = change[1 to 64]                            only of change_members
//   change  = verb u8 | member u32 | directory u64 | address bytes
//   verb    = 0 add | 1 promote | 2 remove | 3 address
//
//   call    = a machine's command with 128 added to its first byte | session u64 | sequence u64
//   session = 2^16 x the index of the entry that opens it + the lowest 16 bits of that entry's time
#pragma once

#include <optional>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::machine {

inline constexpr u16 kNodeCommandsSince = 5;
/// Commands of machines begin with a lower number.
inline constexpr u8 kNodeCommandVersion = 3;
inline constexpr u8 kInSession = 0x80;

/// The number with which a command of a machine begins.
constexpr u8 version_in(std::byte first) {
  return static_cast<u8>(std::to_integer<u8>(first) & ~kInSession);
}

/// The bounds of all sessions from an entry on.
struct SessionBounds {
  static constexpr std::string_view kName = "session_bounds";
  u64 sessions = 0;
  u64 bytes = 0;  // of all stored replies
  u64 idle_ms = 0;
  SNOWFLK_FIELDS(SessionBounds, sessions, bytes, idle_ms);
};

SNOWFLK_ENUM(NodeOp, change_members, transfer, open_session, close_session, switch_type,
             begin_type);

struct NodeCommand {
  static constexpr std::string_view kName = "node_command";
  u8 version = kNodeCommandVersion;
  NodeOp op = NodeOp::change_members;
  u64 subject = 0;         // the session to close; the version; or the next leader, 0: any
  SessionBounds bounds{};  // of open_session; the leader fills them in
  Bytes changes{};         // of change_members: a MemberChange for each
  SNOWFLK_FIELDS(NodeCommand, version, op, subject, bounds, changes);
};
/// An entry from which a cluster uses another version of its type.
struct TypeSwitch {
  u32 version = 0;
  bool anew = false;  // The state is made anew, and not upgraded: no command has come before.

  [[nodiscard]] std::vector<std::byte> encoded() const;
  /// Nothing if `command` is another one.
  static std::optional<TypeSwitch> of(const NodeCommand& command);
};
/// Nothing if `command` is none. Borrows it.
std::optional<NodeCommand> decode_node_command(Bytes command);

SNOWFLK_ENUM(MemberVerb, add, promote, remove, address);

struct MemberChange {
  static constexpr std::string_view kName = "member_change";
  static constexpr std::size_t kAtOnceMax = 64;
  MemberVerb verb = MemberVerb::add;
  NodeId member{};
  u64 directory = 0;  // of add
  Bytes address{};    // of add and address
  SNOWFLK_FIELDS(MemberChange, verb, member, directory, address);
};
/// Nothing unless `changes` are 1 to kAtOnceMax of them. Borrows the bytes.
std::optional<std::vector<MemberChange>> decode_changes(Bytes changes);

struct SessionTag {
  static constexpr std::string_view kName = "session_tag";
  static constexpr std::size_t kBytes = 16;
  u64 session = 0;
  u64 sequence = 0;  // from 1 on
  SNOWFLK_FIELDS(SessionTag, session, sequence);
};
struct SessionCall {
  SessionTag tag;
  Bytes command;  // for the machine
};
/// Makes the command from `start` to the end of `out` a call in a session.
void put_in_session(const SessionTag& tag, std::size_t start, std::vector<std::byte>& out);
/// Nothing if `command` is no call in a session. Borrows it.
std::optional<SessionCall> decode_session_call(Bytes command);

}  // namespace snowflk::machine

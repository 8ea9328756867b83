// Frames between peers: their layout, their encoding and their validation.
//
// A frame is a header of 32 bytes and a body. All numbers are little-endian.
//
//   0  magic u32          "SNFK"
//   4  major u16          equal, or the frame is refused
//   6  minor u16          at most one apart, or the frame is refused
//   8  cluster u64
//  16  kind u32           the body's kFrameKind
//  20  from u32           the sender's NodeId
//  24  body_length u32
//  28  crc u32            CRC32C of bytes 0 to 27 and of the body
//  32  body               the fields of its kind; append_entries goes on with its entries:
//
//   entries = row[entry_count] | the payload of each entry, one after another
//   row     = term u64 | size u32 | kind u8 | time_ms u64
//   kind    = 1 no_op (size 0) | 2 command | 3 configuration | 128 + N: begins minor N (size 0)
//
// A body is a described struct that also has a number, kFrameKind, and checks its fields in
// is_possible(). Codec, names and the words of scenarios follow from that. To add a kind, write its
// struct and append it to raft::Message or wire::Message. A kind that a new minor adds says so in
// kSince. tools/reference lists all kinds from these structs and their comments.
//
// decode() is the only way in. What it returns is well-formed: terms and indexes are at most
// kCountMax, and every entry lies within the frame. Raft decides whether to believe a message
// (terms, membership). No I/O, no state.
#pragma once

#include <array>
#include <expected>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/raft/messages.hpp"
#include "core/trace/codec.hpp"
#include "core/wire/audit_messages.hpp"
#include "core/wire/frame_fault.hpp"
#include "core/wire/limits.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::wire {

inline constexpr u32 kFrameMagic = 0x4b464e53;  // "SNFK" as it lies on the wire
inline constexpr u16 kFrameMajor = 0;           // 0: the format may change without an upgrade path
inline constexpr u16 kFrameMinor = 6;
inline constexpr u16 kFirstMinor = 3;  // the last one in which clusters did not tell minors apart

/// The number of a kind of frame. It has no enumerators: see kKindOf.
enum class FrameKind : u8 {};
/// The kind of frame whose body is a T.
template <class T>
inline constexpr FrameKind kKindOf{T::kFrameKind};
/// The minor that has added this kind; 0: kFirstMinor has it.
template <class T>
inline constexpr u16 kSinceOf = [] {
  if constexpr (requires { T::kSince; }) return u16{T::kSince};
  return u16{0};
}();

struct FrameHeader {
  static constexpr std::string_view kName = "frame_header";
  u32 magic = kFrameMagic;
  u16 major = kFrameMajor;
  u16 minor = kFrameMinor;
  ClusterId cluster;
  u32 kind = 0;  // a FrameKind once it is validated
  NodeId from;
  u32 body_length = 0;
  u32 crc = 0;
  SNOWFLK_FIELDS(FrameHeader, magic, major, minor, cluster, kind, from, body_length, crc);
};
inline constexpr std::size_t kFrameHeaderBytes = 32;
inline constexpr std::size_t kFrameCrcOffset = 28;
/// A row of AppendEntries is {term u64, size u32, kind u8, time_ms u64}. These are its length and
/// the offsets of its fields.
inline constexpr std::size_t kEntryRowBytes = 21;
inline constexpr std::size_t kEntryRowSize = 8;
inline constexpr std::size_t kEntryRowKind = 12;
inline constexpr std::size_t kEntryRowTime = 13;

// ---- Bodies --------------------------------------------------------------------------------
// Raft's messages are in core/raft/messages.hpp, those about disks in storage_messages.hpp, those
// that check a member's data in audit_messages.hpp.

/// The first frame on a link, in both directions: who sends (the header's `from`), and to whom.
struct Hello {
  static constexpr std::string_view kName = "hello";
  static constexpr u8 kFrameKind = 1;
  NodeId to;
  u64 members = 0;  // hash64 of the founders, a u32 each, ascending; equal at both ends
  SNOWFLK_FIELDS(Hello, to, members);
  [[nodiscard]] constexpr bool is_possible() const { return !to.nobody(); }
};
/// A hash of a cluster's members, which are in ascending order.
u64 members_hash(std::span<const NodeId> members);

/// Tests a link. The receiver returns it with `answer` set and the same token.
struct Ping {
  static constexpr std::string_view kName = "ping";
  static constexpr u8 kFrameKind = 2;
  u64 token = 0;
  bool answer = false;
  SNOWFLK_FIELDS(Ping, token, answer);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// A client's command on its way to the leader. The sender chooses `id`; the reply carries it.
struct Forward {
  static constexpr std::string_view kName = "forward";
  static constexpr u8 kFrameKind = 20;
  u64 id = 0;
  Bytes command;  // any bytes; the state machine validates them
  SNOWFLK_FIELDS(Forward, id, command);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};
struct ForwardReply {
  static constexpr std::string_view kName = "forward_reply";
  static constexpr u8 kFrameKind = 21;
  u64 id = 0;
  Bytes reply;
  SNOWFLK_FIELDS(ForwardReply, id, reply);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// Which directories the sender knows (core/node/membership/member_directories.hpp).
struct Introduction {
  static constexpr std::string_view kName = "introduction";
  static constexpr u8 kFrameKind = 22;
  static constexpr u16 kSince = 4;  // the minor that has added it
  Term term;                        // the sender's
  LogIndex as_of;                   // of the last entry that has replaced a member
  bool begun = false;               // its cluster has begun, as far as it knows
  bool early = false;               // its directory was made before there were ids
  Bytes ids;                        // a u64 for each member, ascending; 0: not known
  SNOWFLK_FIELDS(Introduction, term, as_of, begun, early, ids);
  [[nodiscard]] constexpr bool is_possible() const {
    return !ids.empty() && ids.size() % sizeof(u64) == 0;
  }
};

/// Replaces the introduction between nodes of minor 5. It is the first frame of the core
/// on each connection: no vote and no acknowledgement counts before it.
struct Directories {
  static constexpr std::string_view kName = "directories";
  static constexpr u8 kFrameKind = 30;
  static constexpr u16 kSince = 5;
  Term term{};
  LogIndex as_of{};     // of the last entry that has replaced or changed members
  Term as_of_term{};    // of that entry; 0: the members have never changed
  LogIndex restored{};  // the last entry of the backup from which the cluster was restored
  u64 own = 0;          // the id of the sender's directory
  bool begun = false;
  bool early = false;
  bool damaged = false;  // The sender does not know the current term, so it admits no directory.
  bool asks = false;     // It has not got this frame on this connection, and wants it.
  Bytes members{};       // rows of `known`, as in the ids files
  SNOWFLK_FIELDS(Directories, term, as_of, as_of_term, restored, own, begun, early, damaged, asks,
                 members);
  [[nodiscard]] constexpr bool is_possible() const { return own != 0 && !members.empty(); }
};

/// What a server says of itself for `snowflk status`. The core ignores it.
struct Report {
  static constexpr std::string_view kName = "report";
  static constexpr u8 kFrameKind = 36;
  static constexpr u16 kSince = 5;
  static constexpr std::size_t kTextBytesMax = 8192;
  bool asks = false;  // The sender wants the receiver's.
  Bytes text{};       // at most 8192 bytes
  SNOWFLK_FIELDS(Report, asks, text);
  [[nodiscard]] constexpr bool is_possible() const { return text.size() <= kTextBytesMax; }
};

/// What the sender replicates (core/typed/description.hpp). Follows the hello of a program with a
/// user's type; the key-value store sends none.
struct Replicates {
  static constexpr std::string_view kName = "replicates";
  static constexpr u8 kFrameKind = 23;
  static constexpr u16 kSince = 4;
  Bytes type;  // its name and commands, a line each, in the version that the directory has begun
  SNOWFLK_FIELDS(Replicates, type);
  [[nodiscard]] constexpr bool is_possible() const { return !type.empty(); }
};

/// The newest version of its type that the sender has (core/node/membership/type_versions.hpp). A
/// program that has only version 1 sends none.
struct TypeVersion {
  static constexpr std::string_view kName = "type_version";
  static constexpr u8 kFrameKind = 37;
  static constexpr u16 kSince = 5;
  u32 newest = 0;
  u64 mark = 0;       // a hash of that version's commands and fields
  bool asks = false;  // The sender wants the receiver's.
  SNOWFLK_FIELDS(TypeVersion, newest, mark, asks);
  [[nodiscard]] constexpr bool is_possible() const { return newest != 0; }
};

/// The wall clock of the sender (core/node/replication/log_clock.hpp). A voter sends it before its
/// vote, and a leader asks for it if one of the two has no ClockProbe.
struct ClockReading {
  static constexpr std::string_view kName = "clock_reading";
  static constexpr u8 kFrameKind = 38;
  static constexpr u16 kSince = 5;
  WallTime wall{};
  bool asks = false;  // The sender wants the receiver's.
  SNOWFLK_FIELDS(ClockReading, wall, asks);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// A leader asks for a wall clock, or gets it. The answer repeats `term` and `asked`, so the leader
/// knows how old it can be.
struct ClockProbe {
  static constexpr std::string_view kName = "clock_probe";
  static constexpr u8 kFrameKind = 39;
  static constexpr u16 kSince = 6;
  Term term{};
  Instant asked{};  // by the leader's monotonic clock
  WallTime wall{};
  bool asks = false;
  SNOWFLK_FIELDS(ClockProbe, term, asked, wall, asks);
  [[nodiscard]] constexpr bool is_possible() const { return asked.value >= 0; }
};

/// A part of the leader's snapshot (§7). Parts count 0, 1, 2 …; the last one has the rest of the
/// state.
struct InstallSnapshot {
  static constexpr std::string_view kName = "install_snapshot";
  static constexpr u8 kFrameKind = 13;
  static constexpr u16 kSince = 4;
  Term term;                     // the leader's
  LogIndex last_included_index;  // "the snapshot replaces all entries up through this index"
  Term last_included_term;
  u64 part = 0;
  bool done = false;
  Bytes data;  // core/node/snapshot/snapshot_parts.hpp
  SNOWFLK_FIELDS(InstallSnapshot, term, last_included_index, last_included_term, part, done, data);
  [[nodiscard]] constexpr bool is_possible() const {
    return last_included_index.value > 0 && last_included_term.value > 0 &&
           last_included_term <= term;
  }
};
/// A part of a snapshot whose data are a piece of a state that is too large for one part. It is
/// answered like any part.
struct InstallState {
  static constexpr std::string_view kName = "install_state";
  static constexpr u8 kFrameKind = 29;
  static constexpr u16 kSince = 5;
  InstallSnapshot part;
  u64 offset = 0;  // of the piece in the state
  u64 hash = 0;    // of the whole state
  SNOWFLK_FIELDS(InstallState, part, offset, hash);
  [[nodiscard]] constexpr bool is_possible() const {
    return part.is_possible() && offset < UINT32_MAX / 2;
  }
};
struct InstallSnapshotReply {
  static constexpr std::string_view kName = "install_snapshot_reply";
  static constexpr u8 kFrameKind = 14;
  static constexpr u16 kSince = 4;
  Term term;
  LogIndex last_included_index;
  u64 next_part = 0;       // that the follower waits for
  bool installed = false;  // its log has all entries up to that index
  SNOWFLK_FIELDS(InstallSnapshotReply, term, last_included_index, next_part, installed);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && last_included_index.value > 0;
  }
};

/// The messages between nodes that are not Raft's.
using Message =
    std::variant<Forward, ForwardReply, Hello, Ping, Introduction, Replicates, InstallSnapshot,
                 InstallSnapshotReply, Repair, RepairReply, Rebuild, RebuildReply, Room, Compare,
                 CompareReply, Compared, Acknowledged, InstallState, Behind, NoRoom, Directories,
                 Report, TypeVersion, ClockReading, ClockProbe>;

/// An entry on the wire: Raft's row, the time at which its leader made it, and its payload.
struct Entry {
  raft::EntryInfo info;
  u64 time_ms = 0;
  Bytes payload;  // info.size bytes
  // The payload is borrowed: it is part of its owner's state.
  SNOWFLK_STATE(info, time_ms, SNOWFLK_NOT_STATE(payload));
};

/// AppendEntries with its entries, read from the frame where they lie. Body: the message's fields;
/// entry_count rows of {term u64, size u32, kind u8, time_ms u64}; the payloads, one after another.
/// Borrows the frame. All bounds were checked when it was decoded.
class AppendEntriesView {
 public:
  static constexpr std::string_view kName = raft::AppendEntries::kName;
  static constexpr u8 kFrameKind = raft::AppendEntries::kFrameKind;
  raft::AppendEntries message;

  [[nodiscard]] u32 size() const { return message.entry_count; }
  /// REQUIRES: i < size(). Entry i has the index message.prev_log_index + 1 + i.
  [[nodiscard]] raft::EntryInfo info(u32 i) const {
    const std::byte* at = row(i);
    return {.term = trace::loaded<Term>(at),
            .size = trace::loaded<u32>(at + kEntryRowSize),
            .kind = static_cast<raft::EntryKind>(at[kEntryRowKind])};
  }
  [[nodiscard]] u64 time_ms(u32 i) const { return trace::loaded<u64>(row(i) + kEntryRowTime); }
  /// The newest version that its entries are for (raft::version_of), or need; 0: any version takes
  /// them.
  [[nodiscard]] u16 version() const { return version_; }
  /// All payloads, one after another, in the order of the entries.
  [[nodiscard]] Bytes payloads() const { return payloads_; }

  /// Calls visit(Entry) for each entry, in order.
  template <class Visit>
  void for_each(Visit&& visit) const {
    std::size_t at = 0;
    for (u32 i = 0; i < size(); ++i) {
      const raft::EntryInfo row = info(i);
      visit(Entry{.info = row, .time_ms = time_ms(i), .payload = payloads_.subspan(at, row.size)});
      at += row.size;
    }
  }
  /// Replaces `infos` by the rows of all entries.
  void copy_infos(std::vector<raft::EntryInfo>& infos) const;

 private:
  friend bool decode_append_entries(Bytes body, AppendEntriesView& into);
  [[nodiscard]] const std::byte* row(u32 i) const {
    SNOWFLK_ASSERT(i < size());
    return rows_.data() + i * kEntryRowBytes;
  }

  Bytes rows_;
  Bytes payloads_;
  u16 version_ = 0;
};

namespace detail {

template <class OfRaft, class Others>
struct BodyOf;
template <class... R, class... M>
struct BodyOf<std::variant<R...>, std::variant<M...>> {
  template <class T>
  using Received = std::conditional_t<std::is_same_v<T, raft::AppendEntries>, AppendEntriesView, T>;
  using Type = std::variant<Received<R>..., M...>;
};

}  // namespace detail

/// A received message: any of raft::Message or wire::Message.
using Body = detail::BodyOf<raft::Message, Message>::Type;

/// Calls visit(std::type_identity<T>{}) with the T of Body whose kind is `kind`. False if none has
/// it.
template <class Visit>
constexpr bool visit_kind(FrameKind kind, Visit&& visit) {
  return [&]<class... T>(std::type_identity<std::variant<T...>>) {
    return ((kind == kKindOf<T> && (visit(std::type_identity<T>{}), true)) || ...);
  }(std::type_identity<Body>{});
}

constexpr std::string_view name_of(FrameKind kind) {
  std::string_view name = "?";
  visit_kind(kind, [&]<class T>(std::type_identity<T>) { name = T::kName; });
  return name;
}

/// All kinds, in the order of Body.
inline constexpr auto kFrameKinds = []<class... T>(std::type_identity<std::variant<T...>>) {
  return std::array{kKindOf<T>...};
}(std::type_identity<Body>{});

struct Frame {
  NodeId from;
  u16 minor = 0;  // the sender's
  Body body;      // borrows the bytes that were decoded
};

/// Checks and decodes `bytes`, which must be exactly one frame. They may come from anybody.
/// `minor`: the reader's. A reader of an earlier minor lacks what later ones have added.
std::expected<Frame, FrameFault> decode(ClusterId cluster, Bytes bytes, u16 minor = kFrameMinor);

/// The kind in the header of `frame`. Nothing if the header is incomplete or its kind is unknown.
/// The rest of the frame is not checked: this only sorts frames cheaply.
std::optional<FrameKind> frame_kind(Bytes frame);

/// The minor in the header of `frame`. Nothing if the header is incomplete.
std::optional<u16> frame_minor(Bytes frame);

/// The length of the frame at the front of `stream`; nothing while too little of it is there. After
/// a fault (magic, version, too_long or cluster) the stream must be closed, because nobody can tell
/// where its next frame begins.
std::expected<std::optional<u32>, FrameFault> frame_length(ClusterId cluster, Bytes stream);

// ---- Making frames -------------------------------------------------------------------------

/// The sender of a frame.
struct Sender {
  ClusterId cluster;
  NodeId self;
  u16 minor = kFrameMinor;
};

// Each appends one frame to `out` and leaves the rest of it as it is: many frames may share one
// buffer. REQUIRES: the frame is no longer than kFrameBytesMax.
void encode(Sender sender, const Message& message, std::vector<std::byte>& out);
/// REQUIRES: an AppendEntries has no entries (entry_count == 0).
void encode(Sender sender, const raft::Message& message, std::vector<std::byte>& out);
/// REQUIRES: message.entry_count == entries.size() <= kEntriesPerMessageMax, and the size of each
/// payload is the one in its row.
void encode(Sender sender, const raft::AppendEntries& message, std::span<const Entry> entries,
            std::vector<std::byte>& out);

/// The length of a frame of AppendEntries with `count` entries of `payload_bytes` in all.
[[nodiscard]] u64 append_entries_frame_bytes(u64 count, u64 payload_bytes);

}  // namespace snowflk::wire

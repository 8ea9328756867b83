// The peer-to-peer wire protocol: frame layout, encoding and validation.
//
// A frame is a header of 32 bytes and a body. All numbers are little-endian.
//
//   0  magic u32          "SNFK"
//   4  major u16          must equal the receiver's
//   6  minor u16          protocol version; must be within one of the receiver's
//   8  cluster u64
//  16  kind u32           the body's kFrameKind
//  20  from u32           the sender's NodeId
//  24  body_length u32
//  28  crc u32            CRC32C of bytes 0 to 27 and of the body
//  32  body               the message's fields; in append_entries, followed by the entries:
//
//   entries = row[entry_count] | the payload of each entry, one after another
//   row     = term u64 | size u32 | kind u8 | time_ms u64
//   kind    = 1 no_op (size 0) | 2 command | 3 configuration
//           | 128 + N: activates protocol version N (size 0)
//
// Each body is a struct with SNOWFLK_FIELDS, a type number `kFrameKind`, and a validation method
// `is_possible()`. The codec and the message names in scenarios are derived from it. To add a
// message, define its struct, set `kMinProtocolVersion` to the protocol version that introduces it,
// and append it to raft::Message or wire::Message. tools/reference documents the messages from
// these structs and their comments.
//
// All peer input passes through decode(), whose result is well-formed: terms and indexes are at
// most `kCountMax`, and every entry lies within the frame. Checks that need state, such as stale
// terms and membership, are left to Raft. These functions are stateless and do no I/O.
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

inline constexpr u32 kFrameMagic = 0x4b464e53;  // "SNFK" in wire byte order
inline constexpr u16 kFrameMajor = 0;           // 0: the format may change without an upgrade path
inline constexpr u16 kProtocolVersion = 7;
/// The version of the previous release, the oldest that a peer may have.
inline constexpr u16 kPreviousProtocolVersion = kProtocolVersion - 1;
inline constexpr u16 kBaseProtocolVersion =
    3;  // the version of a log before its first version entry

/// A message type number. There are no enumerators; use `kFrameKindOf`.
enum class FrameKind : u8 {};
/// The kind of frame whose body is a T.
template <class T>
inline constexpr FrameKind kFrameKindOf{T::kFrameKind};
/// The protocol version that introduced message T; 0 if every peer knows it.
template <class T>
inline constexpr u16 kMinVersionOf = [] {
  if constexpr (requires { T::kMinProtocolVersion; }) return u16{T::kMinProtocolVersion};
  return u16{0};
}();

struct FrameHeader {
  static constexpr std::string_view kName = "frame_header";
  u32 magic = kFrameMagic;
  u16 major = kFrameMajor;
  u16 minor = kProtocolVersion;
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
inline constexpr std::size_t kEntryRowSizeOffset = 8;
inline constexpr std::size_t kEntryRowKindOffset = 12;
inline constexpr std::size_t kEntryRowTimeOffset = 13;

// ---- Bodies --------------------------------------------------------------------------------
// Further messages are in core/raft/messages.hpp (Raft), storage_messages.hpp (repair and full
// disks) and audit_messages.hpp (divergence detection).

/// The handshake: the first frame in each direction of a connection. Identifies both ends.
struct Hello {
  static constexpr std::string_view kName = "hello";
  static constexpr u8 kFrameKind = 1;
  NodeId to;
  u64 members = 0;  // hash64 of the initial members (u32 each, ascending); must match
  SNOWFLK_FIELDS(Hello, to, members);
  [[nodiscard]] constexpr bool is_possible() const { return !to.nobody(); }
};
/// Returns the hash for `Hello::members`. REQUIRES: `members` is ascending.
u64 members_hash(std::span<const NodeId> members);

/// A liveness probe. The receiver echoes it with `answer` set.
struct Ping {
  static constexpr std::string_view kName = "ping";
  static constexpr u8 kFrameKind = 2;
  u64 token = 0;
  bool answer = false;
  SNOWFLK_FIELDS(Ping, token, answer);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// A client command forwarded to the leader. The sender chooses `id`, and the reply echoes it.
struct Forward {
  static constexpr std::string_view kName = "forward";
  static constexpr u8 kFrameKind = 20;
  u64 id = 0;
  Bytes command;  // opaque here; the state machine validates it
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

/// The previous release sends an older form of `directories` too, with this type number. Receivers
/// drop it, and no new message may use the number.
inline constexpr u32 kRetiredHandshakeKind = 22;

/// The members' data directory ids as known to the sender, which expose a node that lost its disk
/// (core/node/membership/member_directories.hpp). It is the first frame that the core sends on a
/// connection; votes and acknowledgements are ignored until it has arrived.
struct Directories {
  static constexpr std::string_view kName = "directories";
  static constexpr u8 kFrameKind = 30;
  Term term{};
  LogIndex as_of{};     // index of the last membership change or directory replacement
  Term as_of_term{};    // term of that entry; 0 if the membership has never changed
  LogIndex restored{};  // the last entry of the backup from which the cluster was restored
  u64 own = 0;          // the id of the sender's directory
  bool begun = false;
  bool early = false;
  // The sender is corrupt and does not know the current term, so it cannot admit a new directory.
  bool damaged = false;
  bool asks = false;  // requests the receiver's `directories` frame
  Bytes members{};    // each member's directory id, as encode_known_directories() writes them
  SNOWFLK_FIELDS(Directories, term, as_of, as_of_term, restored, own, begun, early, damaged, asks,
                 members);
  [[nodiscard]] constexpr bool is_possible() const { return own != 0 && !members.empty(); }
};

/// A server's status text for `snowflk status`. The core ignores it.
struct Report {
  static constexpr std::string_view kName = "report";
  static constexpr u8 kFrameKind = 36;
  static constexpr std::size_t kTextBytesMax = 8192;
  bool asks = false;  // requests the receiver's report
  Bytes text{};       // at most 8192 bytes
  SNOWFLK_FIELDS(Report, asks, text);
  [[nodiscard]] constexpr bool is_possible() const { return text.size() <= kTextBytesMax; }
};

/// Describes the user-defined type that the sender replicates (core/typed/description.hpp). Sent
/// after `hello`; the key-value store does not send it.
struct ReplicatedTypeInfo {
  static constexpr std::string_view kName = "replicates";
  static constexpr u8 kFrameKind = 23;
  Bytes type;  // the type's name and commands, one per line, in the directory's active version
  SNOWFLK_FIELDS(ReplicatedTypeInfo, type);
  [[nodiscard]] constexpr bool is_possible() const { return !type.empty(); }
};

/// The newest version of the user-defined type that the sender supports
/// (core/node/membership/type_versions.hpp). Not sent if that is version 1.
struct TypeVersion {
  static constexpr std::string_view kName = "type_version";
  static constexpr u8 kFrameKind = 37;
  u32 newest = 0;
  u64 mark = 0;       // a hash of that version's commands and fields
  bool asks = false;  // requests the receiver's version
  SNOWFLK_FIELDS(TypeVersion, newest, mark, asks);
  [[nodiscard]] constexpr bool is_possible() const { return newest != 0; }
};

/// The sender's wall-clock time (core/node/replication/log_clock.hpp). A voter sends it before its
/// vote.
struct ClockReading {
  static constexpr std::string_view kName = "clock_reading";
  static constexpr u8 kFrameKind = 38;
  WallTime wall{};
  bool asks = false;  // always false
  SNOWFLK_FIELDS(ClockReading, wall, asks);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// A leader's request for a peer's wall-clock time, or the response. The response echoes `term` and
/// `asked`, so the leader can bound the age of the sample.
struct ClockProbe {
  static constexpr std::string_view kName = "clock_probe";
  static constexpr u8 kFrameKind = 39;
  Term term{};
  Instant asked{};  // request time on the leader's monotonic clock
  WallTime wall{};
  bool asks = false;
  SNOWFLK_FIELDS(ClockProbe, term, asked, wall, asks);
  [[nodiscard]] constexpr bool is_possible() const { return asked.value >= 0; }
};

/// One chunk of the leader's snapshot (§7). Chunks are numbered from 0, and the last one carries
/// the state other than keys.
struct InstallSnapshot {
  static constexpr std::string_view kName = "install_snapshot";
  static constexpr u8 kFrameKind = 13;
  Term term;                     // the leader's term
  LogIndex last_included_index;  // "the snapshot replaces all entries up through this index"
  Term last_included_term;
  u64 part = 0;
  bool done = false;
  Bytes data;  // core/node/snapshot/snapshot_chunks.hpp
  SNOWFLK_FIELDS(InstallSnapshot, term, last_included_index, last_included_term, part, done, data);
  [[nodiscard]] constexpr bool is_possible() const {
    return last_included_index.value > 0 && last_included_term.value > 0 &&
           last_included_term <= term;
  }
};
/// A snapshot chunk that carries a fragment of a state too large for one chunk. It is acknowledged
/// with `install_snapshot_reply`.
struct InstallState {
  static constexpr std::string_view kName = "install_state";
  static constexpr u8 kFrameKind = 29;
  InstallSnapshot part;
  u64 offset = 0;  // offset of this fragment in the state
  u64 hash = 0;    // hash of the whole state
  SNOWFLK_FIELDS(InstallState, part, offset, hash);
  [[nodiscard]] constexpr bool is_possible() const {
    return part.is_possible() && offset < UINT32_MAX / 2;
  }
};
struct InstallSnapshotReply {
  static constexpr std::string_view kName = "install_snapshot_reply";
  static constexpr u8 kFrameKind = 14;
  Term term;
  LogIndex last_included_index;
  u64 next_part = 0;       // the chunk that the follower expects next
  bool installed = false;  // the follower has everything up to `last_included_index`
  SNOWFLK_FIELDS(InstallSnapshotReply, term, last_included_index, next_part, installed);
  [[nodiscard]] constexpr bool is_possible() const {
    return term.value > 0 && last_included_index.value > 0;
  }
};

/// All peer messages that are not in `raft::Message`.
using Message =
    std::variant<Forward, ForwardReply, Hello, Ping, ReplicatedTypeInfo, InstallSnapshot,
                 InstallSnapshotReply, Repair, RepairReply, Rebuild, RebuildReply, DiskSpaceStatus,
                 CompareRequest, CompareReply, ComparisonResult, LastAcknowledged, InstallState,
                 FollowerBehind, NoDiskSpace, Directories, Report, TypeVersion, ClockReading,
                 ClockProbe, ValueRequest, ValueReply, OtherHistory>;

/// A log entry on the wire: its Raft metadata, the leader's timestamp and the payload.
struct Entry {
  raft::EntryInfo info;
  u64 time_ms = 0;
  Bytes payload;  // info.size bytes
  // `payload` is a view; its bytes are part of the state of the object that owns them.
  SNOWFLK_STATE(info, time_ms, SNOWFLK_NOT_STATE(payload));
};

/// A zero-copy view of an AppendEntries frame, which must outlive it. The body holds the message
/// fields, `entry_count` rows of {term u64, size u32, kind u8, time_ms u64}, and the concatenated
/// payloads. All bounds were checked during decoding.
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
            .size = trace::loaded<u32>(at + kEntryRowSizeOffset),
            .kind = static_cast<raft::EntryKind>(at[kEntryRowKindOffset])};
  }
  [[nodiscard]] u64 time_ms(u32 i) const {
    return trace::loaded<u64>(row(i) + kEntryRowTimeOffset);
  }
  /// The minimum protocol version needed to accept these entries (`raft::version_of`); 0 if every
  /// version accepts them.
  [[nodiscard]] u16 version() const { return version_; }
  [[nodiscard]] bool has_configurations() const { return has_configurations_; }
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
  /// Replaces the contents of `infos` with the metadata of all entries.
  void copy_infos(std::vector<raft::EntryInfo>& infos) const;

 private:
  friend bool decode_append_entries(Bytes body, AppendEntriesView& result);
  [[nodiscard]] const std::byte* row(u32 i) const {
    SNOWFLK_ASSERT(i < size());
    return rows_.data() + i * kEntryRowBytes;
  }

  Bytes rows_;
  Bytes payloads_;
  u16 version_ = 0;
  bool has_configurations_ = false;
};

namespace detail {

template <class RaftMessages, class OtherMessages>
struct FrameBodyVariant;
template <class... R, class... M>
struct FrameBodyVariant<std::variant<R...>, std::variant<M...>> {
  template <class T>
  using DecodedType =
      std::conditional_t<std::is_same_v<T, raft::AppendEntries>, AppendEntriesView, T>;
  using Type = std::variant<DecodedType<R>..., M...>;
};

}  // namespace detail

/// A received message: any of raft::Message or wire::Message.
using Body = detail::FrameBodyVariant<raft::Message, Message>::Type;

/// Calls visit(std::type_identity<T>{}) for the alternative T of `Body` that matches `kind`.
/// Returns false if there is none.
template <class Visit>
constexpr bool visit_frame_kind(FrameKind kind, Visit&& visit) {
  return [&]<class... T>(std::type_identity<std::variant<T...>>) {
    return ((kind == kFrameKindOf<T> && (visit(std::type_identity<T>{}), true)) || ...);
  }(std::type_identity<Body>{});
}

constexpr std::string_view name_of(FrameKind kind) {
  std::string_view name = "?";
  visit_frame_kind(kind, [&]<class T>(std::type_identity<T>) { name = T::kName; });
  return name;
}

/// All kinds, in the order of Body.
inline constexpr auto kFrameKinds = []<class... T>(std::type_identity<std::variant<T...>>) {
  return std::array{kFrameKindOf<T>...};
}(std::type_identity<Body>{});

struct Frame {
  NodeId from;
  u16 minor = 0;  // the sender's protocol version
  Body body;      // points into the decoded buffer
};

/// Validates and decodes the untrusted `bytes`, which must be exactly one frame. `minor` is the
/// receiver's protocol version; messages and entries introduced after it are rejected.
std::expected<Frame, FrameFault> decode(ClusterId cluster, Bytes bytes,
                                        u16 minor = kProtocolVersion);

/// Peeks at the message type without validating the frame. Returns nullopt if the header is
/// incomplete or the type is unknown.
std::optional<FrameKind> frame_kind(Bytes frame);

/// Peeks at the sender's protocol version. Returns nullopt if the header is incomplete.
std::optional<u16> frame_protocol_version(Bytes frame);

/// Returns the length of the first frame in `stream`, or nullopt if its header is incomplete. On an
/// error (magic, version, too_long or cluster), framing is lost and the connection must be closed.
std::expected<std::optional<u32>, FrameFault> frame_length(ClusterId cluster, Bytes stream);

// ---- Encoding ------------------------------------------------------------------------------

/// The sender of a frame.
struct Sender {
  ClusterId cluster;
  NodeId self;
  u16 minor = kProtocolVersion;
};

// Each overload appends one frame to `out`, so several frames can share a buffer. REQUIRES: the
// frame is no longer than `kFrameBytesMax`.
void encode(Sender sender, const Message& message, std::vector<std::byte>& out);
/// REQUIRES: an AppendEntries has no entries (entry_count == 0).
void encode(Sender sender, const raft::Message& message, std::vector<std::byte>& out);
/// REQUIRES: message.entry_count == entries.size() <= kEntriesPerMessageMax, and the size of each
/// payload is the one in its row.
void encode(Sender sender, const raft::AppendEntries& message, std::span<const Entry> entries,
            std::vector<std::byte>& out);

/// The size of an AppendEntries frame with `count` entries whose payloads total `payload_bytes`.
[[nodiscard]] u64 append_entries_frame_bytes(u64 count, u64 payload_bytes);

}  // namespace snowflk::wire

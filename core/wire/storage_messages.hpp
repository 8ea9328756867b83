// Peer messages for corruption repair and full disks. See frame.hpp for framing.
#pragma once

#include <string_view>
#include <tuple>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::wire {

/// Requests a copy of an entry or value that is corrupt on the sender's disk
/// (core/node/repair/block_repair.hpp).
struct Repair {
  static constexpr std::string_view kName = "repair";
  static constexpr u8 kFrameKind = 16;
  LogIndex index;  // the requested entry; 0 requests the value of `key`
  Bytes key;
  SNOWFLK_FIELDS(Repair, index, key);
  [[nodiscard]] constexpr bool is_possible() const { return index.value == 0 || key.empty(); }
};

struct RepairReply {
  static constexpr std::string_view kName = "repair_reply";
  static constexpr u8 kFrameKind = 17;
  LogIndex index{};    // echoed from the request
  bool found = false;  // the sender has an intact copy
  Term entry_term{};   // this and the next two fields are 0 if `data` is a value
  u64 time_ms = 0;
  u8 entry_kind = 0;
  Bytes data{};  // the entry's payload, or the value
  SNOWFLK_FIELDS(RepairReply, index, found, entry_term, time_ms, entry_kind, data);
  [[nodiscard]] constexpr bool is_possible() const { return data.size() <= kEntryBytesMax; }
};

/// The leader asks for the value of a key that it has lost, as of the entry `index`
/// (core/node/repair/value_restorer.hpp).
struct ValueRequest {
  static constexpr std::string_view kName = "value_request";
  static constexpr u8 kFrameKind = 40;
  static constexpr u16 kMinProtocolVersion = 7;
  LogIndex index{};
  Bytes key{};
  bool waits = false;  // The receiver can catch up. Otherwise it answers from its current state.
  SNOWFLK_FIELDS(ValueRequest, index, key, waits);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0; }
};

struct ValueReply {
  static constexpr std::string_view kName = "value_reply";
  static constexpr u8 kFrameKind = 41;
  static constexpr u16 kMinProtocolVersion = 7;
  LogIndex index{};  // echoed from the request, as is `key`
  Bytes key{};
  bool is_known = false;    // the sender knows the key's state; else the rest is unset
  bool is_current = false;  // that state is the one at `index`
  bool exists = false;
  WallTime expiry{};  // 0: none
  Bytes value{};
  SNOWFLK_FIELDS(ValueReply, index, key, is_known, is_current, exists, expiry, value);
  [[nodiscard]] constexpr bool is_possible() const { return index.value > 0 && expiry.value >= 0; }
};

/// Asks the leader for a snapshot that can replace the sender's damaged log
/// (core/node/snapshot/rebuild.hpp).
struct Rebuild {
  static constexpr std::string_view kName = "rebuild";
  static constexpr u8 kFrameKind = 18;
  u64 token = 0;    // random id of this repair
  Term last_term;   // last term in which the sender may have acknowledged entries
  u64 members = 0;  // as in `hello`; the sender cannot check it against a corrupt manifest
  SNOWFLK_FIELDS(Rebuild, token, last_term, members);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// The leader's last log entry at the time when it first saw `token`.
struct RebuildReply {
  static constexpr std::string_view kName = "rebuild_reply";
  static constexpr u8 kFrameKind = 19;
  u64 token = 0;
  Term last_log_term;
  LogIndex last_log_index;
  SNOWFLK_FIELDS(RebuildReply, token, last_log_term, last_log_index);
  [[nodiscard]] constexpr bool is_possible() const {
    return last_log_term.value > 0 && last_log_index.value > 0;
  }
};

/// Reports whether the sender's disk is full. Repeated every heartbeat interval while it is.
struct DiskSpaceStatus {
  static constexpr std::string_view kName = "room";
  static constexpr u8 kFrameKind = 24;
  bool full = false;
  SNOWFLK_FIELDS(DiskSpaceStatus, full);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// Sent by the leader every heartbeat interval to a follower that needs a snapshot, or that lags
/// because its disk is full.
struct FollowerBehind {
  static constexpr std::string_view kName = "behind";
  static constexpr u8 kFrameKind = 31;
  /// A committed entry stored by a responsive majority that has free space and excludes this
  /// follower; 0 if there is no such majority.
  LogIndex held_index;
  Term held_term;
  u64 bytes = 0;  // size of the leader's data
  SNOWFLK_FIELDS(FollowerBehind, held_index, held_term, bytes);
  [[nodiscard]] constexpr bool is_possible() const {
    return (held_index.value == 0) == (held_term.value == 0) && bytes < 1ULL << 56;
  }
};

/// Response to `behind`: for some time, the sender has lacked disk space for its missing entries.
struct NoDiskSpace {
  static constexpr std::string_view kName = "no_room";
  static constexpr u8 kFrameKind = 32;
  bool for_snapshot = false;  // the snapshot being received did not fit either
  SNOWFLK_FIELDS(NoDiskSpace, for_snapshot);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

}  // namespace snowflk::wire

// What nodes tell each other of their disks: damage, and lack of room. Bodies as in frame.hpp.
#pragma once

#include <string_view>
#include <tuple>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::wire {

/// Asks for a copy of what is damaged at the sender (core/node/repair/block_repair.hpp).
struct Repair {
  static constexpr std::string_view kName = "repair";
  static constexpr u8 kFrameKind = 16;
  static constexpr u16 kSince = 4;
  LogIndex index;  // of an entry; 0: the value of `key` is wanted
  Bytes key;
  SNOWFLK_FIELDS(Repair, index, key);
  [[nodiscard]] constexpr bool is_possible() const { return index.value == 0 || key.empty(); }
};

struct RepairReply {
  static constexpr std::string_view kName = "repair_reply";
  static constexpr u8 kFrameKind = 17;
  static constexpr u16 kSince = 4;
  LogIndex index{};    // as asked
  bool found = false;  // the sender has an intact copy
  Term entry_term{};   // these three are 0 for a value
  u64 time_ms = 0;
  u8 entry_kind = 0;
  Bytes data{};  // the entry's payload, or the value
  SNOWFLK_FIELDS(RepairReply, index, found, entry_term, time_ms, entry_kind, data);
  [[nodiscard]] constexpr bool is_possible() const { return data.size() <= kEntryBytesMax; }
};

/// Asks the leader for a snapshot that can replace the sender's damaged log
/// (core/node/snapshot/rebuild.hpp).
struct Rebuild {
  static constexpr std::string_view kName = "rebuild";
  static constexpr u8 kFrameKind = 18;
  static constexpr u16 kSince = 4;
  u64 token = 0;    // drawn for each repair
  Term last_term;   // in which the sender may have acknowledged entries
  u64 members = 0;  // as in Hello: a damaged manifest cannot confirm them
  SNOWFLK_FIELDS(Rebuild, token, last_term, members);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// The end of the leader's log when it first heard of that token.
struct RebuildReply {
  static constexpr std::string_view kName = "rebuild_reply";
  static constexpr u8 kFrameKind = 19;
  static constexpr u16 kSince = 4;
  u64 token = 0;
  Term last_log_term;
  LogIndex last_log_index;
  SNOWFLK_FIELDS(RebuildReply, token, last_log_term, last_log_index);
  [[nodiscard]] constexpr bool is_possible() const {
    return last_log_term.value > 0 && last_log_index.value > 0;
  }
};

/// Whether the sender's disk is full. A full node repeats this in each heartbeat interval.
struct Room {
  static constexpr std::string_view kName = "room";
  static constexpr u8 kFrameKind = 24;
  static constexpr u16 kSince = 4;
  bool full = false;
  SNOWFLK_FIELDS(Room, full);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

/// In each heartbeat interval, a leader sends this to a follower that needs a snapshot, or that is
/// full and lacks entries.
struct Behind {
  static constexpr std::string_view kName = "behind";
  static constexpr u8 kFrameKind = 31;
  static constexpr u16 kSince = 5;
  /// A committed entry that a majority without the follower has. Its members answer, and have room.
  /// 0: there is no such majority.
  LogIndex held_index;
  Term held_term;
  u64 bytes = 0;  // of the leader's data
  SNOWFLK_FIELDS(Behind, held_index, held_term, bytes);
  [[nodiscard]] constexpr bool is_possible() const {
    return (held_index.value == 0) == (held_term.value == 0) && bytes < 1ULL << 56;
  }
};

/// Answers Behind: for a while, the sender has had no room for the entries that it lacks.
struct NoRoom {
  static constexpr std::string_view kName = "no_room";
  static constexpr u8 kFrameKind = 32;
  static constexpr u16 kSince = 5;
  bool for_snapshot = false;  // nor for the snapshot that it was receiving
  SNOWFLK_FIELDS(NoRoom, for_snapshot);
  [[nodiscard]] static constexpr bool is_possible() { return true; }
};

}  // namespace snowflk::wire

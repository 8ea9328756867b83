// What a part of a snapshot holds on its way to another node: keys with their values, in the order
// in which they must be taken. A key may come several times; its last value counts.
//
//   row = key_bytes u32 | value_bytes u32 (UINT32_MAX: the key was deleted) | key | value
//
// From minor 5 on, UINT32_MAX - 1 stands for a value that is marked as damaged. With
// UINT32_MAX - 2, the key is followed by its deadline, a u64, or 0 for none.
// The last part holds an encoded SnapshotState instead. A large one is cut into pieces, which take
// the last few parts.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// The low half of a part's number counts from 0. The high half names its series: as long as a
/// sender only adds hints, its snapshots begin with the same parts. Series 0 makes no such promise.
constexpr u64 first_of_series(u64 part) { return part >> 32 << 32; }

/// Where a piece belongs.
struct StatePiece {
  u64 offset = 0;
  u64 hash = 0;  // of the whole state
  SNOWFLK_STATE(offset, hash);
};

struct SnapshotPart {
  u64 number = 0;
  bool done = false;
  Bytes data;
  std::optional<StatePiece> piece = std::nullopt;  // nothing: rows, or a whole state
};

/// The state of a snapshot at its sender. A copyable value.
class OutgoingState {
 public:
  void assign(Bytes state);
  /// How many parts it takes, if each has at most `piece_bytes`.
  [[nodiscard]] u64 parts(u64 piece_bytes) const;
  /// The part with this number. `first`: that of the state's first part. REQUIRES: there is such a
  /// part.
  [[nodiscard]] SnapshotPart part(u64 number, u64 first, u64 piece_bytes) const;

 private:
  std::vector<std::byte> bytes_;
  u64 hash_ = 0;
  SNOWFLK_STATE(bytes_, hash_);
};

/// What has come of the state of a snapshot. A copyable value.
///
/// A later snapshot of a series begins with the same rows, but has another state, in other parts.
/// So pieces count only while nothing else comes between them.
class IncomingState {
 public:
  /// Whether `part` is a piece of the same state.
  [[nodiscard]] bool includes(const SnapshotPart& part) const {
    return part.piece && part.piece->hash == hash_;
  }
  /// Adds a piece, or a whole state. False: it does not begin where the others end.
  [[nodiscard]] bool add(const SnapshotPart& part);
  [[nodiscard]] Bytes bytes() const { return bytes_; }
  /// Forgets all pieces. Returns how many parts they took.
  u64 forget();

 private:
  std::vector<std::byte> bytes_;
  u64 hash_ = 0;
  u64 parts_ = 0;
  SNOWFLK_STATE(bytes_, hash_, parts_);
};

struct SnapshotRow {
  Bytes key;
  std::optional<Bytes> value;  // nothing: the key was deleted, or is damaged
  bool damaged = false;
  std::optional<u64> deadline = std::nullopt;  // If it is set, the row says nothing else.
};

inline constexpr std::size_t kSnapshotRowHeadBytes = 8;

void encode(const SnapshotRow& row, std::vector<std::byte>& out);
/// Removes the first row from `part` and returns it. Nothing if `part` begins with no valid row.
std::optional<SnapshotRow> take_row(Bytes& part);

}  // namespace snowflk::node

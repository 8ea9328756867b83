// What a part of a snapshot holds on its way to another node: keys with their values, in the order
// in which they must be taken. A key may come several times; its last value counts.
//
//   row = key_bytes u32 | value_bytes u32 (UINT32_MAX: the key was deleted) | key | value
//
// From minor 5 on, UINT32_MAX - 1 stands for a value that is marked as damaged.
// The last part holds an encoded SnapshotState instead.
#pragma once

#include <optional>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::node {

/// The low half of a part's number counts from 0. The high half names its series: as long as a
/// sender only adds hints, its snapshots begin with the same parts. Series 0 makes no such promise.
constexpr u64 first_of_series(u64 part) { return part >> 32 << 32; }

struct SnapshotPart {
  u64 number = 0;
  bool done = false;
  Bytes data;
};

struct SnapshotRow {
  Bytes key;
  std::optional<Bytes> value;  // nothing: the key was deleted, or is damaged
  bool damaged = false;
};

inline constexpr std::size_t kSnapshotRowHeadBytes = 8;

void encode(const SnapshotRow& row, std::vector<std::byte>& out);
/// The row at the front of `part`, which is removed there. Nothing: these bytes are none.
std::optional<SnapshotRow> take_row(Bytes& part);

}  // namespace snowflk::node

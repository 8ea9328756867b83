// The payload of a snapshot chunk ("part") on the wire: key records, to be applied in order. A
// key may occur several times; its last value wins.
//
//   record = key_bytes u32 | value_bytes u32 (UINT32_MAX: the key was deleted) | key | value
//
// Since protocol version 5, value_bytes = UINT32_MAX - 1 marks a corrupt value. With UINT32_MAX -
// 2, the key is followed by its expiry time, a u64 (0 for none).
// The last chunk holds an encoded SnapshotState instead of records. A large state is split into
// pieces, which occupy the last few chunks.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::node {

/// A chunk number has a series id in its upper 32 bits and a counter in its lower 32 bits.
/// Incremental snapshots, which only add hint files, share a series and start with identical
/// chunks, so a transfer can resume with a newer one. Series 0 does not guarantee this.
constexpr u64 first_chunk_of_series(u64 part) { return part >> 32 << 32; }

/// Identifies one piece of a snapshot state that is split across chunks.
struct SnapshotStatePiece {
  u64 offset = 0;
  u64 hash = 0;  // hash of the whole state
  SNOWFLK_STATE(offset, hash);
};

struct SnapshotChunk {
  u64 number = 0;
  bool done = false;
  Bytes data;
  // Set only if `data` is part of a state that is split across chunks.
  std::optional<SnapshotStatePiece> piece = std::nullopt;
};

/// Splits an encoded `SnapshotState` into chunks on the sender.
class SnapshotStateSplitter {
 public:
  void assign(Bytes state);
  /// Number of chunks needed, at up to `piece_bytes` each.
  [[nodiscard]] u64 chunk_count(u64 piece_bytes) const;
  /// Returns chunk `number`, where `first` is the number of the state's first chunk.
  /// REQUIRES: the chunk exists.
  [[nodiscard]] SnapshotChunk part(u64 number, u64 first, u64 piece_bytes) const;

 private:
  std::vector<std::byte> bytes_;
  u64 hash_ = 0;
  SNOWFLK_STATE(bytes_, hash_);
};

/// Reassembles an encoded `SnapshotState` on the receiver.
///
/// A later snapshot in the same series starts with the same keys, but has a different state at
/// different chunk numbers. The pieces are therefore discarded if any other chunk intervenes.
class SnapshotStateAssembler {
 public:
  /// Whether `part` is a piece of the same state.
  [[nodiscard]] bool is_piece_of_same_state(const SnapshotChunk& part) const {
    return part.piece && part.piece->hash == hash_;
  }
  /// Appends a piece or an unsplit state. Returns false if it is not contiguous with earlier
  /// pieces.
  [[nodiscard]] bool add(const SnapshotChunk& part);
  [[nodiscard]] Bytes bytes() const { return bytes_; }
  /// Discards all pieces and returns their count.
  u64 forget();

 private:
  std::vector<std::byte> bytes_;
  u64 hash_ = 0;
  u64 piece_count_ = 0;
  SNOWFLK_STATE(bytes_, hash_, piece_count_);
};

struct SnapshotKeyRecord {
  Bytes key;
  std::optional<Bytes> value;  // unset if the key was deleted or its value is corrupt
  bool damaged = false;
  std::optional<u64> deadline = std::nullopt;  // if set, the record has only the key's expiry
};

inline constexpr std::size_t kKeyRecordHeaderBytes = 8;

void encode(const SnapshotKeyRecord& key_record, std::vector<std::byte>& out);
/// Consumes and returns the first key record of `part`, or returns nullopt if it is malformed.
std::optional<SnapshotKeyRecord> consume_key_record(Bytes& part);

}  // namespace snowflk::node

// Format of a hint file, which maps keys to the locations of their values.
//
// A snapshot is a chain of hint files. Each holds the changes since the previous one, and the last
// also holds the state other than keys. Recovery loads them in order, and need not replay the log
// before the snapshot.
//
//   hint  = chunk+ zeros
//   chunk = crc u32 | bytes u32 | kind u32 | more u32 | content[bytes]
//           crc: CRC32C of the rest of the chunk, seeded with the low half of mix64(file number)
//           more: 1 if another chunk follows, so that a truncated file is detected. Releases
//           before 0.3 write 0 and ignore it.
//   kind  = 1 rows: row* | 2 state: a snapshot_state (core/node/snapshot/snapshot_state.hpp)
//         | 3 deadlines: row*, with the key's expiry time in ms as its place; 0: no expiry
//   row   = place u64 (2^64 - 1: the key was deleted) | key_bytes u32 | key
//   place = file[28 bits] offset / 8 [27 bits] length[8 bits]      the highest bit is 0
//           file: the number of a segment, or 2^27 + the number of a merged file
//   length = exponent[4 bits] mantissa[4 bits]
//           The record has at most (16 + mantissa) << exponent units of 8 bytes.
//
// From metadata format version 2, a record below 128 bytes has exponent 15 and its size in 8-byte
// units as the mantissa, and place 1 marks a key whose value was lost to corruption. From version
// 4, that mark's offset / 8 may be 1 + crc % (2^27 - 1), with the unmasked crc of the lost record.
//
// Chunk checksums are seeded with the file number, so a chunk from another file is rejected.
#pragma once

#include <expected>
#include <optional>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

enum class ChunkKind : u8 { rows = 1, state = 2, expiries = 3 };
inline constexpr u64 kChunkHeaderBytes = 16;
inline constexpr u64 kHintRowBytes = 12;  // excluding the key
/// A chunk of rows is closed when it reaches this size.
inline constexpr u64 kChunkBytes = 64ULL << 10;

/// Appends chunks to a buffer.
class HintEncoder {
 public:
  explicit HintEncoder(u64 file) : file_(file) {}

  /// Appends a row for `key`. `packed_location` is the packed location of its value, or `kErased`.
  void row(Bytes key, u64 packed_location, std::vector<std::byte>& out,
           ChunkKind kind = ChunkKind::rows);
  /// Closes the open chunk, so that `out` can be written. More chunks must follow.
  void flush(std::vector<std::byte>& out);
  /// Call exactly one of these last: state() to end the file with a state chunk, or else finish().
  void state(Bytes state, std::vector<std::byte>& out);
  void finish(std::vector<std::byte>& out);

  /// Tombstone: the location stored for a deleted key.
  static constexpr u64 kErased = UINT64_MAX;

 private:
  void open(ChunkKind kind, std::vector<std::byte>& out);
  void close(bool has_next_chunk, std::vector<std::byte>& out);

  u64 file_ = 0;
  std::size_t open_chunk_offset_ = SIZE_MAX;  // buffer offset of the open chunk; SIZE_MAX if none
  ChunkKind kind_ = ChunkKind::rows;
  SNOWFLK_STATE(file_, open_chunk_offset_, kind_);
};

/// Reads the chunks of one file.
class HintDecoder {
 public:
  explicit HintDecoder(u64 file = 0) : file_(file) {}

  /// Consumes the next bytes of the file. For each completed chunk, calls row(key, location),
  /// state(bytes) or deadline(key, expiry in ms). Returns false on corruption.
  template <class Row, class State, class Deadline>
  bool feed(Bytes bytes, Row&& row, State&& state, Deadline&& deadline) {
    partial_chunk_.insert(partial_chunk_.end(), bytes.begin(), bytes.end());
    std::size_t offset = 0;
    while (const auto chunk = next_chunk(Bytes{partial_chunk_}.subspan(offset))) {
      if (!*chunk) return false;
      const Chunk& decoded_chunk = **chunk;
      if (decoded_chunk.kind == ChunkKind::state) state(decoded_chunk.content);
      if (decoded_chunk.kind == ChunkKind::rows && !for_each_row(decoded_chunk.content, row)) {
        return false;
      }
      if (decoded_chunk.kind == ChunkKind::expiries &&
          !for_each_row(decoded_chunk.content, deadline)) {
        return false;
      }
      last_chunk_seen_ = !decoded_chunk.has_next_chunk;
      offset += kChunkHeaderBytes + decoded_chunk.content.size();
    }
    partial_chunk_.erase(partial_chunk_.begin(),
                         partial_chunk_.begin() + static_cast<std::ptrdiff_t>(offset));
    if (partial_chunk_.size() > kChunkHeaderBytes && all_zero(partial_chunk_)) {
      partial_chunk_.resize(kChunkHeaderBytes);
    }
    return true;
  }
  template <class Row, class State>
  bool feed(Bytes bytes, Row&& row, State&& state) {
    return feed(bytes, row, state, [](Bytes, u64) {});
  }
  /// Like feed(), but only verifies the bytes. Set `is_end_of_file` if they are the last of the
  /// file.
  bool check(Bytes bytes, bool is_end_of_file) {
    return !bytes.empty() &&
           feed(bytes, [](Bytes, u64) {}, [](Bytes) {}) && (!is_end_of_file || at_end());
  }
  /// Whether the bytes so far form a complete file. Detects a lost final write, which leaves zeros.
  [[nodiscard]] bool at_end() const { return last_chunk_seen_ && all_zero(partial_chunk_); }

 private:
  struct Chunk {
    ChunkKind kind;
    bool has_next_chunk;
    Bytes content;
  };
  /// Returns nullopt if more bytes are needed or only zeros remain, and an error on corruption.
  [[nodiscard]] std::optional<std::expected<Chunk, bool>> next_chunk(Bytes bytes) const;

  template <class Row>
  static bool for_each_row(Bytes content, Row& row) {
    while (!content.empty()) {
      if (content.size() < kHintRowBytes) return false;
      const u64 packed_location = load_le<u64>(content.data());
      const u64 end = kHintRowBytes + load_le<u32>(content.data() + 8);
      if (end > content.size()) return false;
      row(content.subspan(kHintRowBytes, end - kHintRowBytes), packed_location);
      content = content.subspan(end);
    }
    return true;
  }

  u64 file_ = 0;
  std::vector<std::byte> partial_chunk_;  // buffered bytes of an incomplete chunk
  bool last_chunk_seen_ = false;
  SNOWFLK_STATE(file_, partial_chunk_, last_chunk_seen_);
};

}  // namespace snowflk::bitcask

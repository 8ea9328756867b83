// A hint: where the values of keys are, as the state machine left them.
//
// A snapshot has several. Each says what has changed since the one before, and the last one also
// has the rest of the state. So a start reads them in their order, and needs no record of the log
// before the snapshot.
//
//   hint  = chunk+ zeros
//   chunk = crc u32 | bytes u32 | kind u32 | more u32 | content[bytes]
//           crc: CRC32C of the rest of the chunk, from the low half of mix64(number of the file)
//           more: 1 if another chunk follows, so that a lost end of the file shows. Releases
//           before 0.3 write 0 and ignore it.
//   kind  = 1 rows: row* | 2 state: a snapshot_state (core/node/snapshot/snapshot_state.hpp)
//         | 3 deadlines: row*, with the deadline in milliseconds as the place; 0: the key has none
//   row   = place u64 (2^64 - 1: the key was deleted) | key_bytes u32 | key
//   place = file[28 bits] offset / 8 [27 bits] length[8 bits]      the highest bit is 0
//           file: the number of a segment, or 2^27 + the number of a merged file
//   length = exponent[4 bits] mantissa[4 bits]
//           The record has at most (16 + mantissa) << exponent units of 8 bytes.
//
// From version 2 of the metadata on, a record below 128 bytes has the exponent 15 and its number of
// units as the mantissa, and the place 1 marks a key whose value is damaged.
//
// The checksum of a chunk starts from the file's number, so a chunk of another file is refused.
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

enum class ChunkKind : u8 { rows = 1, state = 2, deadlines = 3 };
inline constexpr u64 kChunkHeadBytes = 16;
inline constexpr u64 kHintRowBytes = 12;  // and the key
/// A chunk with rows is closed once it has as many bytes.
inline constexpr u64 kChunkBytes = 64ULL << 10;

/// Appends chunks to a buffer.
class HintEncoder {
 public:
  explicit HintEncoder(u64 file) : file_(file) {}

  /// `place`: the packed location of the value, or kErased.
  void row(Bytes key, u64 place, std::vector<std::byte>& out, ChunkKind kind = ChunkKind::rows);
  /// Closes the open chunk, so that `out` can be written. More chunks must follow.
  void flush(std::vector<std::byte>& out);
  /// Each of these two ends the hint.
  void state(Bytes state, std::vector<std::byte>& out);
  void finish(std::vector<std::byte>& out);

  /// The place of a key that was deleted.
  static constexpr u64 kErased = UINT64_MAX;

 private:
  void open(ChunkKind kind, std::vector<std::byte>& out);
  void close(bool more, std::vector<std::byte>& out);

  u64 file_ = 0;
  std::size_t begun_at_ = SIZE_MAX;  // of the open chunk; SIZE_MAX: none
  ChunkKind kind_ = ChunkKind::rows;
  SNOWFLK_STATE(file_, begun_at_, kind_);
};

/// Reads the chunks of one file.
class HintDecoder {
 public:
  explicit HintDecoder(u64 file = 0) : file_(file) {}

  /// Takes the next bytes of the file. Calls row(key, place), state(bytes) and
  /// deadline(key, milliseconds) for what they complete. False: they are damaged.
  template <class Row, class State, class Deadline>
  bool feed(Bytes bytes, Row&& row, State&& state, Deadline&& deadline) {
    waiting_.insert(waiting_.end(), bytes.begin(), bytes.end());
    std::size_t at = 0;
    while (const auto chunk = next_chunk(Bytes{waiting_}.subspan(at))) {
      if (!*chunk) return false;
      const Chunk& read = **chunk;
      if (read.kind == ChunkKind::state) state(read.content);
      if (read.kind == ChunkKind::rows && !each_row(read.content, row)) return false;
      if (read.kind == ChunkKind::deadlines && !each_row(read.content, deadline)) return false;
      may_end_ = !read.more;
      at += kChunkHeadBytes + read.content.size();
    }
    waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(at));
    if (waiting_.size() > kChunkHeadBytes && all_zero(waiting_)) waiting_.resize(kChunkHeadBytes);
    return true;
  }
  template <class Row, class State>
  bool feed(Bytes bytes, Row&& row, State&& state) {
    return feed(bytes, row, state, [](Bytes, u64) {});
  }
  /// The same for a reader that needs no content. `ends`: the file ends with these bytes.
  bool check(Bytes bytes, bool ends) {
    return !bytes.empty() && feed(bytes, [](Bytes, u64) {}, [](Bytes) {}) && (!ends || at_end());
  }
  /// Whether the bytes so far were a whole hint. A lost write leaves zeros in place of chunks.
  [[nodiscard]] bool at_end() const { return may_end_ && all_zero(waiting_); }

 private:
  struct Chunk {
    ChunkKind kind;
    bool more;
    Bytes content;
  };
  /// Nothing: more bytes are needed, or only zeros are left. An error: they are damaged.
  [[nodiscard]] std::optional<std::expected<Chunk, bool>> next_chunk(Bytes bytes) const;

  template <class Row>
  static bool each_row(Bytes content, Row& row) {
    while (!content.empty()) {
      if (content.size() < kHintRowBytes) return false;
      const u64 place = load_le<u64>(content.data());
      const u64 end = kHintRowBytes + load_le<u32>(content.data() + 8);
      if (end > content.size()) return false;
      row(content.subspan(kHintRowBytes, end - kHintRowBytes), place);
      content = content.subspan(end);
    }
    return true;
  }

  u64 file_ = 0;
  std::vector<std::byte> waiting_;
  bool may_end_ = false;
  SNOWFLK_STATE(file_, waiting_, may_end_);
};

}  // namespace snowflk::bitcask

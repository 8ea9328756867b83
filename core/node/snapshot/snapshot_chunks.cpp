#include "core/node/snapshot/snapshot_chunks.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::node {
namespace {

constexpr u32 kDeletedKeyMarker = UINT32_MAX;
constexpr u32 kCorruptValueMarker = UINT32_MAX - 1;
constexpr u32 kKeyExpiryMarker = UINT32_MAX - 2;

}  // namespace

void SnapshotStateSplitter::assign(Bytes state) {
  bytes_.assign(state.begin(), state.end());
  hash_ = hash64(state, 0);
}

u64 SnapshotStateSplitter::chunk_count(u64 piece_bytes) const {
  SNOWFLK_ASSERT(piece_bytes > 0);
  return bytes_.empty() ? 1 : (bytes_.size() - 1) / piece_bytes + 1;
}

SnapshotChunk SnapshotStateSplitter::part(u64 number, u64 first, u64 piece_bytes) const {
  if (chunk_count(piece_bytes) == 1) return {.number = number, .done = true, .data = bytes_};
  const u64 offset = (number - first) * piece_bytes;
  const Bytes rest = Bytes{bytes_}.subspan(offset);
  return {.number = number,
          .done = rest.size() <= piece_bytes,
          .data = rest.first(std::min<u64>(rest.size(), piece_bytes)),
          .piece = SnapshotStatePiece{.offset = offset, .hash = hash_}};
}

bool SnapshotStateAssembler::add(const SnapshotChunk& part) {
  SNOWFLK_ASSERT(part.done || part.piece);
  const SnapshotStatePiece piece = part.piece.value_or(SnapshotStatePiece{});
  if (piece.offset != bytes_.size()) return false;
  bytes_.insert(bytes_.end(), part.data.begin(), part.data.end());
  hash_ = piece.hash;
  piece_count_ += 1;
  return true;
}

u64 SnapshotStateAssembler::forget() { return std::exchange(*this, {}).piece_count_; }

void encode(const SnapshotKeyRecord& key_record, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(!key_record.value || (!key_record.deadline && !key_record.damaged));
  const std::size_t at = out.size();
  out.resize(at + kKeyRecordHeaderBytes);
  bitcask::store_le<u32>(out.data() + at, static_cast<u32>(key_record.key.size()));
  const u32 missing_value_marker = key_record.damaged ? kCorruptValueMarker : kDeletedKeyMarker;
  const u32 value_bytes =
      key_record.value ? static_cast<u32>(key_record.value->size()) : missing_value_marker;
  bitcask::store_le<u32>(out.data() + at + 4, key_record.deadline ? kKeyExpiryMarker : value_bytes);
  out.insert(out.end(), key_record.key.begin(), key_record.key.end());
  if (key_record.value) out.insert(out.end(), key_record.value->begin(), key_record.value->end());
  if (!key_record.deadline) return;
  out.resize(out.size() + sizeof(u64));
  bitcask::store_le<u64>(out.data() + out.size() - sizeof(u64), *key_record.deadline);
}

std::optional<SnapshotKeyRecord> consume_key_record(Bytes& part) {
  if (part.size() < kKeyRecordHeaderBytes) return std::nullopt;
  const u64 key_bytes = bitcask::load_le<u32>(part.data());
  const u32 value_bytes = bitcask::load_le<u32>(part.data() + 4);
  const bool has_value = value_bytes < kKeyExpiryMarker;
  const u64 deadline_bytes = value_bytes == kKeyExpiryMarker ? sizeof(u64) : 0;
  const u64 end = kKeyRecordHeaderBytes + key_bytes + (has_value ? value_bytes : deadline_bytes);
  if (end > part.size()) return std::nullopt;
  SnapshotKeyRecord key_record{.key = part.subspan(kKeyRecordHeaderBytes, key_bytes),
                               .value = std::nullopt,
                               .damaged = value_bytes == kCorruptValueMarker};
  if (has_value) key_record.value = part.subspan(kKeyRecordHeaderBytes + key_bytes, value_bytes);
  if (deadline_bytes != 0) {
    key_record.deadline = bitcask::load_le<u64>(part.data() + end - deadline_bytes);
  }
  part = part.subspan(end);
  return key_record;
}

}  // namespace snowflk::node

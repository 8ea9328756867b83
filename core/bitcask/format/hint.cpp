#include "core/bitcask/format/hint.hpp"

#include "core/base/hash.hpp"

namespace snowflk::bitcask {
namespace {

u32 chunk_crc(u64 file, Bytes after_crc) {
  return crc32c(after_crc, static_cast<u32>(mix64(file)));
}

}  // namespace

void HintEncoder::open(ChunkKind kind, std::vector<std::byte>& out) {
  kind_ = kind;
  begun_at_ = out.size();
  out.resize(out.size() + kChunkHeadBytes);
}

void HintEncoder::row(Bytes key, u64 place, std::vector<std::byte>& out, ChunkKind kind) {
  if (kind != kind_) flush(out);
  if (begun_at_ == SIZE_MAX) open(kind, out);
  const std::size_t at = out.size();
  out.resize(at + kHintRowBytes);
  store_le<u64>(out.data() + at, place);
  store_le<u32>(out.data() + at + 8, static_cast<u32>(key.size()));
  out.insert(out.end(), key.begin(), key.end());
  if (out.size() - begun_at_ >= kChunkBytes) flush(out);
}

void HintEncoder::state(Bytes state, std::vector<std::byte>& out) {
  flush(out);
  open(ChunkKind::state, out);
  out.insert(out.end(), state.begin(), state.end());
  finish(out);
}

void HintEncoder::flush(std::vector<std::byte>& out) {
  if (begun_at_ != SIZE_MAX) close(true, out);
}

void HintEncoder::finish(std::vector<std::byte>& out) {
  if (begun_at_ == SIZE_MAX) open(ChunkKind::rows, out);
  close(false, out);
}

void HintEncoder::close(bool more, std::vector<std::byte>& out) {
  const MutableBytes chunk = MutableBytes{out}.subspan(begun_at_);
  store_le<u32>(chunk.data() + 4, static_cast<u32>(chunk.size() - kChunkHeadBytes));
  store_le<u32>(chunk.data() + 8, static_cast<u32>(kind_));
  store_le<u32>(chunk.data() + 12, more ? 1 : 0);
  store_le<u32>(chunk.data(), chunk_crc(file_, chunk.subspan(4)));
  begun_at_ = SIZE_MAX;
}

std::optional<std::expected<HintDecoder::Chunk, bool>> HintDecoder::next_chunk(Bytes bytes) const {
  if (bytes.size() < kChunkHeadBytes || all_zero(bytes.first(kChunkHeadBytes))) return std::nullopt;
  const u64 end = kChunkHeadBytes + load_le<u32>(bytes.data() + 4);
  const u32 kind = load_le<u32>(bytes.data() + 8);
  if (kind == 0 || kind > static_cast<u32>(ChunkKind::deadlines)) return std::unexpected(false);
  if (bytes.size() < end) return std::nullopt;
  if (load_le<u32>(bytes.data()) != chunk_crc(file_, bytes.subspan(4, end - 4))) {
    return std::unexpected(false);
  }
  return Chunk{.kind = static_cast<ChunkKind>(kind),
               .more = load_le<u32>(bytes.data() + 12) != 0,
               .content = bytes.subspan(kChunkHeadBytes, end - kChunkHeadBytes)};
}

}  // namespace snowflk::bitcask

#include "core/bitcask/format/pending.hpp"

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/envelope.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kPendingMagic = 0x4e455046;  // "FPEN"

/// Keeps leftovers, and values that imitate an entry, from passing as entries.
u32 pending_mask(u32 seed, u64 offset) { return static_cast<u32>(mix64(u64{seed} << 32 | offset)); }

std::optional<PendingHeader> decode_pending_header(Bytes file) {
  const auto envelope = open_envelope(kPendingMagic, file);
  if (!envelope || envelope->size() != kPendingHeaderBytes) return std::nullopt;
  const std::byte* const cursor = envelope->data();
  const u32 kind = load_le<u32>(cursor + 52);
  if (kind == 0 || kind > UINT8_MAX) return std::nullopt;
  return PendingHeader{.term = {load_le<u64>(cursor + 16)},
                       .first = {load_le<u64>(cursor + 24)},
                       .last = {load_le<u64>(cursor + 32)},
                       .time = {load_le<i64>(cursor + 40)},
                       .seed = load_le<u32>(cursor + 48),
                       .kind = static_cast<u8>(kind)};
}

}  // namespace

void encode_pending_header(const PendingHeader& header, MutableBytes out) {
  SNOWFLK_ASSERT(out.size() == kPendingHeaderBytes);
  store_le<u64>(out.data() + 16, header.term.value);
  store_le<u64>(out.data() + 24, header.first.value);
  store_le<u64>(out.data() + 32, header.last.value);
  store_le<i64>(out.data() + 40, header.time.value);
  store_le<u32>(out.data() + 48, header.seed);
  store_le<u32>(out.data() + 52, header.kind);
  seal_envelope(kPendingMagic, out);
}

void seal_pending_entry(MutableBytes entry, u32 seed, u64 offset) {
  SNOWFLK_ASSERT(entry.size() % kPayloadAlign == 0);
  const Bytes payload = entry.subspan(kPendingEntryHeaderBytes);
  SNOWFLK_ASSERT(payload.size() >= kPendingPayloadBytesMin);
  store_le<u32>(entry.data(), static_cast<u32>(payload.size()));
  store_le<u32>(entry.data() + 4, crc32c(payload) ^ pending_mask(seed, offset));
}

std::vector<PendingEntry> decode_pending(Bytes file, Term term, LogIndex last_index) {
  const auto header = decode_pending_header(file);
  if (!header || header->term != term) return {};
  if (last_index < header->first || last_index > header->last) return {};
  std::vector<PendingEntry> entries;
  for (u64 offset = kPendingHeaderBytes; offset + kPendingEntryHeaderBytes <= file.size();) {
    const u32 size = load_le<u32>(file.data() + offset);
    const u64 payload_offset = offset + kPendingEntryHeaderBytes;
    if (size < kPendingPayloadBytesMin || size > file.size() - payload_offset) break;
    const u32 crc = crc32c(file.subspan(payload_offset, size));
    if ((crc ^ pending_mask(header->seed, offset)) != load_le<u32>(file.data() + offset + 4)) break;
    entries.push_back(
        {.row =
             {.term = term, .time = header->time, .size = size, .crc = crc, .kind = header->kind},
         .payload_offset = payload_offset});
    offset = payload_offset + align_up(size, kPayloadAlign);
  }
  return entries;
}

std::optional<FoundFile> newest_pending_file(std::span<const FoundFile> files) {
  std::optional<FoundFile> latest;
  for (const FoundFile& found : files) {
    if (found.file.kind != FileKind::pending) continue;
    if (!latest || latest->file < found.file) latest = found;
  }
  return latest;
}

}  // namespace snowflk::bitcask

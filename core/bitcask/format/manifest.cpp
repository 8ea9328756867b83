// Encodes and decodes the manifest.
#include "core/bitcask/format/manifest.hpp"

#include <algorithm>
#include <functional>
#include <span>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/format/envelope.hpp"
#include "core/bitcask/format/record.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kManifestMagic = 0x4e414d46;  // "FMAN"
/// The newest manifest format version. Version 0 lacks the snapshot fields.
constexpr u16 kManifestFormat = 1;
// envelope 16 | generation 8 | cluster 8 | node 4 | count 4 | snapshot 8 | merged files 4 | hints 4
// | keys 4 | mean key bytes 4 | members 4 | reserved 4
constexpr u64 kManifestFieldBytes = 72;
static_assert(kEnvelopeBytes + 2 * 8 + 2 * 4 + 3 * 8 + 2 * 4 == kManifestFieldBytes);
// Member ids take 4 bytes each, and the array is padded to a multiple of 8.
constexpr u64 members_bytes(u64 count) { return align_up(count * sizeof(u32), 8); }
// segment 8 | incarnation 8 | base index 8 | flags 4 | reserved 4
constexpr u64 kRowBytes = 32;
static_assert(3 * 8 + 2 * 4 == kRowBytes);
constexpr u32 kObsoleteSegmentFlag = 1;
constexpr u32 kCompacted = 2;
// In version 1, after the segments: incarnation 8 | sequence 8 | chain 8 | last index 8 | last
// durable batch (incarnation 8 | sequence 8)
constexpr u64 kStartBytes = 48;
// The row of a merged file or hint file: file number (8 bytes), file size (8 bytes).
constexpr u64 kFileBytes = 16;

bool is_member_list(const std::vector<NodeId>& members) {
  if (!members.empty() && members.front().nobody()) return false;
  return std::ranges::adjacent_find(members, std::greater_equal<>{}) == members.end();
}

// Segment numbers start at 1, and must fit in a `RecordLocation`.
bool in_range(const ManifestSegment& row) {
  return row.segment > 0 && row.segment < kMergedBit && row.incarnation.value > 0 &&
         counters_in_range({row.incarnation.value, row.base_index});
}

bool is_valid_file_entry(const ManifestFile& file) {
  return file.number > 0 && file.number < kMergedBit && counters_in_range({file.bytes});
}

void store_files(std::span<const ManifestFile> files, std::byte*& at) {
  for (const ManifestFile& file : files) {
    store_le<u64>(at, file.number);
    store_le<u64>(at + 8, file.bytes);
    at += kFileBytes;
  }
}

/// Returns false if one of the files is invalid.
bool load_files(const std::byte*& at, u64 count, std::vector<ManifestFile>& files) {
  for (u64 i = 0; i < count; ++i, at += kFileBytes) {
    files.push_back({.number = load_le<u64>(at), .bytes = load_le<u64>(at + 8)});
    if (!is_valid_file_entry(files.back())) return false;
  }
  return true;
}

/// Encodes the snapshot fields of version 1. `at` points just past the segment rows.
void store_snapshot(const Manifest& manifest, std::byte* at) {
  store_le<u64>(at, manifest.start.incarnation.value);
  store_le<u64>(at + 8, manifest.start.sequence);
  store_le<u64>(at + 16, manifest.start.chain);
  store_le<u64>(at + 24, manifest.start.last_index.value);
  store_le<u64>(at + 32, manifest.witnessed.incarnation.value);
  store_le<u64>(at + 40, manifest.witnessed.sequence);
  at += kStartBytes;
  store_files(manifest.merged, at);
  store_files(manifest.hints, at);
}

bool load_snapshot(const std::byte* at, u64 merged, u64 hints, Manifest& manifest) {
  manifest.start = {.incarnation = {load_le<u64>(at)},
                    .sequence = load_le<u64>(at + 8),
                    .chain = load_le<u64>(at + 16),
                    .last_index = {load_le<u64>(at + 24)}};
  manifest.witnessed = {.incarnation = {load_le<u64>(at + 32)}, .sequence = load_le<u64>(at + 40)};
  at += kStartBytes;
  const LogStart& start = manifest.start;
  return load_files(at, merged, manifest.merged) && load_files(at, hints, manifest.hints) &&
         counters_in_range({manifest.snapshot.value, start.incarnation.value, start.sequence}) &&
         start.last_index <= manifest.snapshot;
}

bool ordered(const std::vector<ManifestSegment>& rows) {
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (rows[i].segment <= rows[i - 1].segment) return false;
    if (rows[i].incarnation < rows[i - 1].incarnation) return false;
  }
  return true;
}

}  // namespace

void encode_manifest(const Manifest& manifest, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(ordered(manifest.segments));
  SNOWFLK_ASSERT(is_member_list(manifest.members));
  SNOWFLK_ASSERT(manifest.members.size() <= Manifest::kMembersMax);
  const bool has_snapshot = manifest.snapshot != LogIndex{};
  SNOWFLK_ASSERT(has_snapshot || (manifest.merged.empty() && manifest.hints.empty()));
  const u64 files = manifest.merged.size() + manifest.hints.size();
  const u64 rows_at = kManifestFieldBytes + members_bytes(manifest.members.size());
  const u64 rows_end = rows_at + manifest.segments.size() * kRowBytes;
  out.clear();
  out.resize(rows_end + (has_snapshot ? kStartBytes + files * kFileBytes : 0));
  std::byte* at = out.data();
  store_le<u64>(at + 16, manifest.generation);
  store_le<u64>(at + 24, manifest.identity.cluster.value);
  store_le<u32>(at + 32, manifest.identity.node.value);
  store_le<u32>(at + 36, static_cast<u32>(manifest.segments.size()));
  store_le<u64>(at + 40, manifest.snapshot.value);
  store_le<u32>(at + 48, static_cast<u32>(manifest.merged.size()));
  store_le<u32>(at + 52, static_cast<u32>(manifest.hints.size()));
  store_le<u32>(at + 56, manifest.key_count.keys);
  store_le<u32>(at + 60, manifest.key_count.mean_bytes);
  store_le<u32>(at + 64, static_cast<u32>(manifest.members.size()));
  for (std::size_t i = 0; i < manifest.members.size(); ++i) {
    store_le<u32>(at + kManifestFieldBytes + i * sizeof(u32), manifest.members[i].value);
  }
  at += rows_at;
  for (const ManifestSegment& row : manifest.segments) {
    store_le<u64>(at, row.segment);
    store_le<u64>(at + 8, row.incarnation.value);
    store_le<u64>(at + 16, row.base_index);
    store_le<u32>(at + 24,
                  (row.doomed ? kObsoleteSegmentFlag : 0) | (row.compacted ? kCompacted : 0));
    at += kRowBytes;
  }
  if (has_snapshot) store_snapshot(manifest, at);
  seal_envelope(kManifestMagic, out, has_snapshot ? kManifestFormat : u16{0});
}

std::expected<Manifest, HeaderError> decode_manifest(Bytes bytes) {
  const auto opened = open_envelope(kManifestMagic, bytes, kManifestFormat);
  if (!opened) return std::unexpected(opened.error());
  if (opened->size() < kManifestFieldBytes) return std::unexpected(HeaderError::damaged);
  const std::byte* at = opened->data();
  const u64 count = load_le<u32>(at + 36);
  const u64 members = load_le<u32>(at + 64);
  const u64 rows_at = kManifestFieldBytes + members_bytes(members);
  const bool has_snapshot = envelope_version(*opened) > 0;
  const u64 merged = has_snapshot ? load_le<u32>(at + 48) : 0;
  const u64 hints = has_snapshot ? load_le<u32>(at + 52) : 0;
  const u64 snapshot_bytes = has_snapshot ? kStartBytes + (merged + hints) * kFileBytes : 0;
  if (members > Manifest::kMembersMax ||
      opened->size() != rows_at + count * kRowBytes + snapshot_bytes) {
    return std::unexpected(HeaderError::damaged);
  }
  Manifest manifest{
      .generation = load_le<u64>(at + 16),
      .identity = {.cluster = {load_le<u64>(at + 24)}, .node = {load_le<u32>(at + 32)}},
      .members = {},
      .segments = {},
      .snapshot = {has_snapshot ? load_le<u64>(at + 40) : 0},
      .key_count = {.keys = load_le<u32>(at + 56), .mean_bytes = load_le<u32>(at + 60)}};
  for (u64 i = 0; i < members; ++i) {
    manifest.members.push_back({load_le<u32>(at + kManifestFieldBytes + i * sizeof(u32))});
  }
  manifest.segments.reserve(count);
  for (u64 row = 0; row < count; ++row) {
    const std::byte* from = at + rows_at + row * kRowBytes;
    const u32 flags = load_le<u32>(from + 24);
    manifest.segments.push_back({.segment = load_le<u64>(from),
                                 .incarnation = {load_le<u64>(from + 8)},
                                 .base_index = load_le<u64>(from + 16),
                                 .doomed = (flags & kObsoleteSegmentFlag) != 0,
                                 .compacted = (flags & kCompacted) != 0});
  }
  const std::byte* const rows_end = at + rows_at + count * kRowBytes;
  if (has_snapshot && !load_snapshot(rows_end, merged, hints, manifest)) {
    return std::unexpected(HeaderError::damaged);
  }
  if (!counters_in_range({manifest.generation}) ||
      !std::ranges::all_of(manifest.segments, in_range) || !ordered(manifest.segments) ||
      !is_member_list(manifest.members)) {
    return std::unexpected(HeaderError::damaged);
  }
  return manifest;
}

u32 manifest_crc(Bytes bytes) { return crc32c(bytes); }

}  // namespace snowflk::bitcask

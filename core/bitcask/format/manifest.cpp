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
// The fixed fields before the member ids; manifest.hpp shows their layout.
constexpr u64 kManifestFieldBytes = 72;
static_assert(kEnvelopeBytes + 2 * 8 + 2 * 4 + 3 * 8 + 2 * 4 == kManifestFieldBytes);
// Member ids take 4 bytes each, and the array is padded to a multiple of 8.
constexpr u64 members_bytes(u64 count) { return align_up(count * sizeof(u32), 8); }
// One segment's row: segment number, incarnation, base index (u64 each), flags, reserved (u32).
constexpr u64 kSegmentRowBytes = 32;
static_assert(3 * 8 + 2 * 4 == kSegmentRowBytes);
constexpr u32 kObsoleteSegmentFlag = 1;
constexpr u32 kCompactedSegmentFlag = 2;
// Version 1 stores the LogStart (four u64) and the last durable BatchId (two) after the segments.
constexpr u64 kLogStartBytes = 48;
// The row of a merged file or hint file: file number (8 bytes), file size (8 bytes).
constexpr u64 kFileRowBytes = 16;

bool is_valid_member_list(const std::vector<NodeId>& members) {
  if (!members.empty() && members.front().nobody()) return false;
  return std::ranges::adjacent_find(members, std::greater_equal<>{}) == members.end();
}

// Segment numbers start at 1, and must fit in a `RecordLocation`.
bool is_valid_manifest_segment(const ManifestSegment& row) {
  return row.segment > 0 && row.segment < kMergedBit && row.incarnation.value > 0 &&
         counters_in_range({row.incarnation.value, row.base_index});
}

bool is_valid_file_entry(const ManifestFile& file) {
  return file.number > 0 && file.number < kMergedBit && counters_in_range({file.bytes});
}

void store_files(std::span<const ManifestFile> files, std::byte*& cursor) {
  for (const ManifestFile& file : files) {
    store_le<u64>(cursor, file.number);
    store_le<u64>(cursor + 8, file.bytes);
    cursor += kFileRowBytes;
  }
}

/// Returns false if one of the files is invalid.
bool load_files(const std::byte*& cursor, u64 count, std::vector<ManifestFile>& files) {
  for (u64 i = 0; i < count; ++i, cursor += kFileRowBytes) {
    files.push_back({.number = load_le<u64>(cursor), .bytes = load_le<u64>(cursor + 8)});
    if (!is_valid_file_entry(files.back())) return false;
  }
  return true;
}

/// Encodes the snapshot fields of version 1. `cursor` points just past the segment rows.
void store_snapshot(const Manifest& manifest, std::byte* cursor) {
  store_le<u64>(cursor, manifest.start.incarnation.value);
  store_le<u64>(cursor + 8, manifest.start.sequence);
  store_le<u64>(cursor + 16, manifest.start.chain);
  store_le<u64>(cursor + 24, manifest.start.last_index.value);
  store_le<u64>(cursor + 32, manifest.witnessed.incarnation.value);
  store_le<u64>(cursor + 40, manifest.witnessed.sequence);
  cursor += kLogStartBytes;
  store_files(manifest.merged, cursor);
  store_files(manifest.hints, cursor);
}

bool load_snapshot(const std::byte* cursor, u64 merged, u64 hints, Manifest& manifest) {
  manifest.start = {.incarnation = {load_le<u64>(cursor)},
                    .sequence = load_le<u64>(cursor + 8),
                    .chain = load_le<u64>(cursor + 16),
                    .last_index = {load_le<u64>(cursor + 24)}};
  manifest.witnessed = {.incarnation = {load_le<u64>(cursor + 32)},
                        .sequence = load_le<u64>(cursor + 40)};
  cursor += kLogStartBytes;
  const LogStart& start = manifest.start;
  return load_files(cursor, merged, manifest.merged) && load_files(cursor, hints, manifest.hints) &&
         counters_in_range({manifest.snapshot.value, start.incarnation.value, start.sequence}) &&
         start.last_index <= manifest.snapshot;
}

bool segments_are_sorted(const std::vector<ManifestSegment>& rows) {
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (rows[i].segment <= rows[i - 1].segment) return false;
    if (rows[i].incarnation < rows[i - 1].incarnation) return false;
  }
  return true;
}

}  // namespace

void encode_manifest(const Manifest& manifest, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(segments_are_sorted(manifest.segments));
  SNOWFLK_ASSERT(is_valid_member_list(manifest.members));
  SNOWFLK_ASSERT(manifest.members.size() <= Manifest::kMembersMax);
  const bool has_snapshot = manifest.snapshot != LogIndex{};
  SNOWFLK_ASSERT(has_snapshot || (manifest.merged.empty() && manifest.hints.empty()));
  const u64 files = manifest.merged.size() + manifest.hints.size();
  const u64 rows_offset = kManifestFieldBytes + members_bytes(manifest.members.size());
  const u64 rows_end = rows_offset + manifest.segments.size() * kSegmentRowBytes;
  out.clear();
  out.resize(rows_end + (has_snapshot ? kLogStartBytes + files * kFileRowBytes : 0));
  std::byte* cursor = out.data();
  store_le<u64>(cursor + 16, manifest.generation);
  store_le<u64>(cursor + 24, manifest.identity.cluster.value);
  store_le<u32>(cursor + 32, manifest.identity.node.value);
  store_le<u32>(cursor + 36, static_cast<u32>(manifest.segments.size()));
  store_le<u64>(cursor + 40, manifest.snapshot.value);
  store_le<u32>(cursor + 48, static_cast<u32>(manifest.merged.size()));
  store_le<u32>(cursor + 52, static_cast<u32>(manifest.hints.size()));
  store_le<u32>(cursor + 56, manifest.key_count.keys);
  store_le<u32>(cursor + 60, manifest.key_count.mean_key_bytes);
  store_le<u32>(cursor + 64, static_cast<u32>(manifest.members.size()));
  for (std::size_t i = 0; i < manifest.members.size(); ++i) {
    store_le<u32>(cursor + kManifestFieldBytes + i * sizeof(u32), manifest.members[i].value);
  }
  cursor += rows_offset;
  for (const ManifestSegment& row : manifest.segments) {
    store_le<u64>(cursor, row.segment);
    store_le<u64>(cursor + 8, row.incarnation.value);
    store_le<u64>(cursor + 16, row.base_index);
    store_le<u32>(cursor + 24, (row.is_obsolete_segment ? kObsoleteSegmentFlag : 0) |
                                   (row.compacted ? kCompactedSegmentFlag : 0));
    cursor += kSegmentRowBytes;
  }
  if (has_snapshot) store_snapshot(manifest, cursor);
  seal_envelope(kManifestMagic, out, has_snapshot ? kManifestFormat : u16{0});
}

std::expected<Manifest, HeaderError> decode_manifest(Bytes bytes) {
  const auto envelope = open_envelope(kManifestMagic, bytes, kManifestFormat);
  if (!envelope) return std::unexpected(envelope.error());
  if (envelope->size() < kManifestFieldBytes) return std::unexpected(HeaderError::damaged);
  const std::byte* cursor = envelope->data();
  const u64 count = load_le<u32>(cursor + 36);
  const u64 members = load_le<u32>(cursor + 64);
  const u64 rows_offset = kManifestFieldBytes + members_bytes(members);
  const bool has_snapshot = envelope_version(*envelope) > 0;
  const u64 merged = has_snapshot ? load_le<u32>(cursor + 48) : 0;
  const u64 hints = has_snapshot ? load_le<u32>(cursor + 52) : 0;
  const u64 snapshot_bytes = has_snapshot ? kLogStartBytes + (merged + hints) * kFileRowBytes : 0;
  if (members > Manifest::kMembersMax ||
      envelope->size() != rows_offset + count * kSegmentRowBytes + snapshot_bytes) {
    return std::unexpected(HeaderError::damaged);
  }
  Manifest manifest{
      .generation = load_le<u64>(cursor + 16),
      .identity = {.cluster = {load_le<u64>(cursor + 24)}, .node = {load_le<u32>(cursor + 32)}},
      .members = {},
      .segments = {},
      .snapshot = {has_snapshot ? load_le<u64>(cursor + 40) : 0},
      .key_count = {.keys = load_le<u32>(cursor + 56),
                    .mean_key_bytes = load_le<u32>(cursor + 60)}};
  for (u64 i = 0; i < members; ++i) {
    manifest.members.push_back({load_le<u32>(cursor + kManifestFieldBytes + i * sizeof(u32))});
  }
  manifest.segments.reserve(count);
  for (u64 row = 0; row < count; ++row) {
    const std::byte* row_data = cursor + rows_offset + row * kSegmentRowBytes;
    const u32 flags = load_le<u32>(row_data + 24);
    manifest.segments.push_back({.segment = load_le<u64>(row_data),
                                 .incarnation = {load_le<u64>(row_data + 8)},
                                 .base_index = load_le<u64>(row_data + 16),
                                 .is_obsolete_segment = (flags & kObsoleteSegmentFlag) != 0,
                                 .compacted = (flags & kCompactedSegmentFlag) != 0});
  }
  const std::byte* const rows_end = cursor + rows_offset + count * kSegmentRowBytes;
  if (has_snapshot && !load_snapshot(rows_end, merged, hints, manifest)) {
    return std::unexpected(HeaderError::damaged);
  }
  if (!counters_in_range({manifest.generation}) ||
      !std::ranges::all_of(manifest.segments, is_valid_manifest_segment) ||
      !segments_are_sorted(manifest.segments) || !is_valid_member_list(manifest.members)) {
    return std::unexpected(HeaderError::damaged);
  }
  return manifest;
}

u32 manifest_crc(Bytes bytes) { return crc32c(bytes); }

}  // namespace snowflk::bitcask

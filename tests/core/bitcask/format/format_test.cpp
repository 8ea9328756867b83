// The file formats round-trip, and decoding arbitrary bytes is safe.
#include "core/base/crc32c.hpp"
#include "core/base/prng.hpp"
#include "core/bitcask/format/batch.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/recovery/log_analysis.hpp"
#include "core/bitcask/recovery/scan.hpp"
#include "core/bitcask/testing/memory_disk.hpp"
#include "tests/catch.hpp"
#include "tests/support/property.hpp"

namespace snowflk::bitcask {
namespace {

FileBytes noise(Prng& prng, u64 size) {
  FileBytes bytes(size);
  for (std::byte& byte : bytes) byte = static_cast<std::byte>(prng.below(256));
  return bytes;
}

TEST_CASE("file names are read back, and no other spelling is accepted") {
  for (const FileId file :
       {FileId{FileKind::meta, 0}, FileId{FileKind::meta, 1}, FileId{FileKind::manifest, 17},
        FileId{FileKind::manifest_new, 18}, FileId{FileKind::segment, 0xab}}) {
    CHECK(parse_file_name(file_name(file)) == file);
  }
  CHECK(file_name({FileKind::segment, 0xab}) == "seg-00000000000000ab.log");
  for (const char* name :
       {"", "meta.", "meta.2", "meta.01", "MANIFEST.", "MANIFEST.new", "seg-.log", "seg-ab.log",
        "seg-00000000000000AB.log", "seg-00000000000000ab.log~", "MANIFEST.99999999999999999999999",
        "seg-.lo"}) {
    INFO(name);
    CHECK_FALSE(parse_file_name(name).has_value());
  }
}

TEST_CASE("a location fits in 63 bits and covers the record, with at most a sixteenth more") {
  testing::check_property("pack and unpack", [](u64 seed) {
    Prng prng(seed, 0, 0);
    const u64 segment = prng.below(1ULL << kSegmentBits);
    const u64 offset = prng.below(kSegmentBytesMax / 8) * 8;
    const u32 bytes =
        static_cast<u32>(1 + prng.below(RecordLocation::kLengthMax >> prng.below(20)));
    const auto location = RecordLocation::of(segment, offset, bytes);
    RC_ASSERT(RecordLocation::unpack(location.pack()) == location);
    RC_ASSERT((location.pack() >> 63) == 0);
    RC_ASSERT(location.length >= bytes);
    RC_ASSERT(location.is_sized());
    const bool is_record = bytes <= 2U << 20;  // the maximum size of a key plus its value
    RC_ASSERT(!is_record || location.length <= align_up(bytes, 8) + bytes / 16 + 8);
  });
}

TEST_CASE("a location has the exact size of a small record, unless an earlier format has held it") {
  for (u32 bytes = kRecordHeaderBytes; bytes < 128; bytes += kRecordAlign) {
    const auto location = RecordLocation::of(5, 4096, bytes);
    CHECK(RecordLocation::unpack(location.pack()).length == bytes);
    const u64 earlier = 5ULL << 35 | 512 << 8;  // Before format 2, the length code was 0.
    CHECK(location.pack() >> 8 == earlier >> 8);
    CHECK(RecordLocation::unpack(earlier) == RecordLocation{5, 4096, 128});
    CHECK(RecordLocation::unpack(earlier).pack() == earlier);
    CHECK_FALSE(RecordLocation::unpack(earlier).is_sized());
  }
  const u64 larger = RecordLocation::of(5, 4096, 1000).pack();
  CHECK(larger == (5ULL << 35 | 512 << 8 | 0x30));
}

// An empty value is distinct from a missing one.
TEST_CASE("a record is read back, even if it is empty or followed by other bytes") {
  std::vector<std::byte> bytes;
  encode_record(as_bytes("key"), as_bytes(""), bytes);
  encode_record(as_bytes(""), as_bytes("value"), bytes);
  const auto first = decode_record(bytes);
  REQUIRE(first.has_value());
  CHECK(as_text(first->key) == "key");
  CHECK(first->value.empty());
  const auto second = decode_record(Bytes{bytes}.subspan(first->bytes));
  REQUIRE(second.has_value());
  CHECK(as_text(second->value) == "value");
}

TEST_CASE("a record is valid only at its own place") {
  std::vector<std::byte> bytes(kPayloadPrefixBytes);
  encode_record(as_bytes("key"), as_bytes("one"), bytes);
  const u64 second = bytes.size();
  encode_record(as_bytes("key"), as_bytes("two"), bytes);
  const std::vector<std::byte> plain = bytes;
  mask_payload(bytes, 3, 8192);
  const Bytes records{bytes};
  const auto at = [&](u64 from, u64 segment, u64 offset) {
    return decode_record(records.subspan(from), location_mask(segment, offset));
  };
  CHECK(as_text(at(second, 3, 8192 + second)->value) == "two");
  // The disk returns the older value of the same key in place of the newer one.
  CHECK(at(kPayloadPrefixBytes, 3, 8192 + second).error() == RecordError::checksum);
  CHECK(at(second, 4, 8192 + second).error() == RecordError::checksum);
  CHECK(decode_record(records.subspan(second)).error() == RecordError::checksum);
  mask_payload(bytes, 3, 8192);
  CHECK(bytes == plain);
}

TEST_CASE("masking twice restores any bytes") {
  rc::check([](const std::vector<u8>& noise, bool records) {
    std::vector<std::byte> bytes;
    for (const u8 byte : noise) bytes.push_back(std::byte{byte});
    bytes.resize(bytes.size() / 8 * 8);
    if (records) encode_record(as_bytes("key"), as_bytes("value"), bytes);
    const std::vector<std::byte> plain = bytes;
    mask_records(bytes, 1, 4096);
    mask_records(bytes, 1, 4096);
    RC_ASSERT(bytes == plain);
  });
}

// Batch sizes near sector and block boundaries must not be mishandled.
TEST_CASE("batches of every size around the boundaries are read back") {
  std::vector<u64> sizes;
  for (u64 at = 0; at <= 5000; at += at < 1200 ? 1 : 37) sizes.push_back(at);
  for (const u64 edge :
       {kChecksumsPerSector * kDiskSectorBytes, 2 * kChecksumsPerSector * kDiskSectorBytes}) {
    for (u64 at = edge - 1100; at <= edge + 1100; at += 61) sizes.push_back(at);
  }
  for (const u64 size : sizes) {
    const FileBytes payload(align_up(size, kPayloadAlign), std::byte{7});
    const EntryRow row{.term = {1},
                       .time = {5},
                       .size = static_cast<u32>(size),
                       .crc = crc32c(Bytes{payload}.first(size)),
                       .kind = 2};
    BatchHeader header{.sequence = 1, .first_index = 9, .term = {1}, .flags = kRecoveryBatchFlag};
    std::vector<std::byte> bytes;
    encode_batch(header, {.entries = {&row, 1}, .derived = {}, .payloads = payload, .records = {}},
                 {.segment = 0, .offset = 0, .seed = 77}, bytes);
    INFO("payload of " << size);
    REQUIRE(bytes.size() == header.blocks * kBlockBytes);
    const Bytes head = Bytes{bytes}.first(kDiskSectorBytes);
    REQUIRE(decode_header_sector(head, 77, 0) == header);
    CHECK_FALSE(decode_header_sector(head, 78, 0).has_value());
    CHECK(verify_body(header, bytes, head, 77) == BodyState::intact);
    std::vector<EntryRow> entries;
    std::vector<DerivedRow> derived;
    REQUIRE(decode_tables(header, bytes, entries, derived));
    CHECK(entries.front() == row);
    CHECK(crc32c(Bytes{bytes}.subspan(payload_offset(header), size)) == row.crc);
  }
}

TEST_CASE("the newest generation of metadata wins, from whichever file it is read") {
  MetaSlots slots;
  for (auto& file : slots.slots) file.fill(std::unexpected(HeaderError::blank));
  CHECK(choose_meta(slots).kind == MetaChoice::Kind::blank);
  FileBytes slot(kMetaSlotBytes);
  const Meta meta{.generation = 6,
                  .identity = {{7}, {1}},
                  .term = {4},
                  .vote = {2},
                  .incarnation = {1},
                  .manifest = 3,
                  .manifest_crc = 5};
  encode_meta(meta, slot);
  REQUIRE(decode_meta(slot, 0) == meta);
  CHECK_FALSE(decode_meta(slot, 1).has_value());
  slots.slots[1][0] = meta;
  CHECK_FALSE(choose_meta(slots).proven);
  Meta older = meta;
  older.generation = 5;
  slots.slots[1][1] = older;
  CHECK(choose_meta(slots).meta == meta);
  CHECK(choose_meta(slots).proven);
}

// Release 0.1 could store a vote in the second generation.
TEST_CASE("a missing metadata file does not prove that the first generation is the newest") {
  MetaSlots slots;
  for (auto& file : slots.slots) file.fill(std::unexpected(HeaderError::blank));
  slots.slots[0][1] = Meta{.generation = 1};
  CHECK(choose_meta(slots).proven);
  slots.slots[0][0] = std::unexpected(HeaderError::damaged);
  CHECK_FALSE(choose_meta(slots).proven);
}

TEST_CASE("a manifest comes back as it was written, with the members it was made for") {
  const Manifest manifest{
      .generation = 3,
      .identity = {{7}, {1}},
      .members = {{1}, {4}, {9}},
      .segments = {
          {.segment = 2, .incarnation = {1}, .base_index = 0, .is_obsolete_segment = true},
          {.segment = 5, .incarnation = {2}, .base_index = 40, .is_obsolete_segment = false}}};
  FileBytes bytes;
  encode_manifest(manifest, bytes);
  const auto back = decode_manifest(bytes);
  REQUIRE(back.has_value());
  CHECK(back->generation == 3);
  CHECK(back->members == manifest.members);
  CHECK(back->segments == manifest.segments);
}

// Found by fuzzing: the generation after the largest possible one would have been 0.
TEST_CASE("an impossibly large number is refused, even under a valid checksum") {
  FileBytes slot(kMetaSlotBytes);
  const auto good = [&](const Meta& meta) {
    encode_meta(meta, slot);
    return decode_meta(slot, meta.generation % 2).has_value();
  };
  CHECK(good({.generation = kCountMax}));
  CHECK_FALSE(good({.generation = kCountMax + 1}));
  CHECK_FALSE(good({.generation = UINT64_MAX}));
  CHECK_FALSE(good({.generation = 1, .term = {kCountMax + 1}}));
  CHECK_FALSE(good({.generation = 1, .incarnation = {kCountMax + 1}}));
  CHECK_FALSE(good({.generation = 1, .manifest = kCountMax + 1}));

  FileBytes bytes;
  Manifest manifest;
  manifest.segments = {{.segment = 1, .incarnation = {1}, .base_index = kCountMax}};
  encode_manifest(manifest, bytes);
  CHECK(decode_manifest(bytes).has_value());
  manifest.segments[0].base_index += 1;
  encode_manifest(manifest, bytes);
  CHECK_FALSE(decode_manifest(bytes).has_value());

  std::vector<std::byte> batch;
  const auto head_of = [&](BatchHeader header) {
    encode_batch(header, {}, {.segment = 0, .offset = 0, .seed = 9}, batch);
    return decode_header_sector(Bytes{batch}.first(kDiskSectorBytes), 9, 0).has_value();
  };
  const BatchHeader header{.sequence = 2, .term = {1}};
  CHECK(head_of(header));
  for (u64 BatchHeader::* const count :
       {&BatchHeader::sequence, &BatchHeader::commit, &BatchHeader::trunc_from,
        &BatchHeader::last_retained_sequence}) {
    BatchHeader large = header;
    large.*count = kCountMax + 1;
    CHECK_FALSE(head_of(large));
  }
}

TEST_CASE("a file of a newer format version is recognised as newer") {
  FileBytes slot(kMetaSlotBytes);
  encode_meta({.generation = 2, .identity = {}, .term = {}, .vote = {}, .incarnation = {}}, slot);
  for (u16 format = 0; format <= kMetaFormat + 1; ++format) {
    store_le<u16>(slot.data() + 8, format);
    const u32 length = load_le<u32>(slot.data() + 12);
    store_le<u32>(slot.data() + 4, crc32c(Bytes{slot}.subspan(8, length - 8)));
    const auto read = decode_meta(slot, 0);
    REQUIRE(read.has_value() == (format <= kMetaFormat));
    if (!read) CHECK(read.error() == HeaderError::newer);
  }
}

TEST_CASE("any bytes are checked without a crash") {
  testing::check_property(
      "noise is judged",
      [](u64 seed) {
        Prng prng(seed, 0, 0);
        const FileBytes bytes = noise(prng, prng.below(3 * kBlockBytes));
        static_cast<void>(decode_record(bytes));
        static_cast<void>(decode_manifest(bytes));
        static_cast<void>(decode_segment_header(bytes));
        MetaSlots slots;
        read_meta_file(bytes, 0, slots);
        read_meta_file(bytes, 1, slots);
        static_cast<void>(choose_meta(slots));
      },
      200);
}

// Valid checksums around absurd numbers: only an attacker would write them.
TEST_CASE("contradictory batches under valid checksums are checked without a crash") {
  testing::check_property(
      "absurd batches are judged",
      [](u64 seed) {
        Prng prng(seed, 0, 0);
        const SegmentHeader segment{
            .identity = {{7}, {1}}, .segment = 1, .incarnation = {1}, .bytes = kSegmentBytesMin};
        const u32 checksum_seed = segment_seed(segment);
        FileBytes file = noise(prng, kSegmentBytesMin);
        if (prng.chance({1, 2})) std::fill(file.begin(), file.end(), std::byte{0});
        for (int i = 0; i < 6; ++i) {
          BatchHeader header{.sequence = 1 + prng.below(4), .durable_upto = 0, .term = {2}};
          header.segment_id_low_bits = 1;
          const FileBytes records = noise(prng, prng.below(80) * 8);
          std::vector<std::byte> batch;
          const u64 rows = prng.below(4);
          std::vector<EntryRow> entries(rows);
          for (EntryRow& row : entries) {
            row = {.term = {prng.below(4)}, .size = static_cast<u32>(prng.next()), .kind = 2};
          }
          encode_batch(header,
                       {.entries = entries, .derived = {}, .payloads = records, .records = {}},
                       {.segment = 1, .offset = 0, .seed = checksum_seed}, batch);
          // Overwrites a header field and recomputes the checksum.
          const u64 field = 8 + 4 * prng.below(26);
          store_le<u32>(batch.data() + field,
                        static_cast<u32>(prng.chance({1, 2}) ? prng.below(4) : prng.next()));
          store_le<u32>(batch.data() + 4,
                        crc32c(Bytes{batch}.subspan(8, kDiskSectorBytes - 8), checksum_seed));
          const u64 block = 2 + prng.below(14 - batch.size() / kBlockBytes + 1);
          std::copy(batch.begin(), batch.end(),
                    file.begin() + static_cast<std::ptrdiff_t>(block * kBlockBytes));
        }
        SegmentScan scan{
            .header = segment, .header_copies = 2, .regions = {}, .entries = {}, .derived = {}};
        SegmentScanner scanner(segment);
        const Bytes log = Bytes{file}.subspan(kSegmentHeaderBytes);
        const u64 cut = prng.below(log.size());
        scanner.feed(log.first(cut), scan);
        scanner.feed(log.subspan(cut), scan);
        scanner.finish(scan);
        u64 at = kSegmentHeaderBytes;
        for (const SegmentRegion& region : scan.regions) {
          RC_ASSERT(region.offset == at);
          at += region.bytes;
        }
        RC_ASSERT(at == segment.bytes);
        const LogAnalysis judgement = analyze_log({&scan, 1});
        ReconstructedLog built;
        if (!judgement.corruption) static_cast<void>(build_log({&scan, 1}, judgement, built));
      },
      400);
}

}  // namespace
}  // namespace snowflk::bitcask

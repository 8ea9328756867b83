#include "sim/systems/full/check/storage/snapshot_completeness.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/check/storage/manifest_files.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

bool manifest_lists_file(const bitcask::Manifest& manifest, bitcask::FileId file) {
  if (file.kind == bitcask::FileKind::merged) return lists_snapshot_file(manifest, file);
  return std::ranges::any_of(
      manifest.segments, [&](const bitcask::ManifestSegment& manifest_segment) {
        return manifest_segment.segment == file.number && !manifest_segment.is_obsolete_segment;
      });
}

/// Only large records are checked for duplicate hint entries. A small record's entry is
/// legitimately written again once the node has learned its size.
bool is_large_record(u64 packed_location) {
  const auto location = bitcask::RecordLocation::unpack(packed_location);
  return !location.is_lost() && location.length > bitcask::RecordLocation::kUnsizedLength;
}

/// Describes what is wrong with the snapshot, or returns an empty string.
std::string snapshot_defect(const bitcask::Manifest& manifest, const Disk& disk) {
  bitcask::Keydir keys;
  std::optional<bitcask::FileId> file_with_duplicate;
  for (const bitcask::ManifestFile& hint : manifest.hints) {
    const bitcask::FileId file{bitcask::FileKind::hint, hint.number};
    const std::vector<std::byte> bytes = disk.bytes_at(file, 0, hint.bytes);
    bitcask::HintDecoder decoder{hint.number};
    const auto apply_hint_entry = [&](Bytes key, u64 location) {
      const auto previous_location =
          location == bitcask::HintEncoder::kErased ? keys.erase(key) : keys.put(key, location);
      // The first hint file may repeat an entry if a keydir table was split during the write.
      if (previous_location == location && is_large_record(location) &&
          hint != manifest.hints.front()) {
        file_with_duplicate = file;
      }
    };
    const bool is_complete =
        decoder.feed(bytes, apply_hint_entry, [](Bytes) {}) && decoder.at_end();
    if (!is_complete || disk.is_unsynced(file, 0)) {
      return file_name(file) + " is incomplete or not durable";
    }
  }
  if (manifest.key_count.keys != 0 && keys.size() != manifest.key_count.keys) {
    return fmt::format("its hint files have {} keys, expected {}", keys.size(),
                       manifest.key_count.keys);
  }
  if (file_with_duplicate) {
    return file_name(*file_with_duplicate) +
           " has a duplicate entry for a key, so a snapshot transfer would send that record twice";
  }
  std::string defect;
  keys.for_each([&](Bytes, u64 packed_location) {
    const auto location = bitcask::RecordLocation::unpack(packed_location);
    const bitcask::FileId file = bitcask::data_file(location.segment);
    if (location.is_lost()) return;
    if (!manifest_lists_file(manifest, file)) {
      defect = "a key points into " + file_name(file) + ", which the manifest does not list";
    }
    if (disk.is_unsynced(file, location.offset)) {
      defect = "a value in " + file_name(file) + " is not durable";
    }
  });
  return defect;
}

}  // namespace

Finding check_snapshot_complete(const Host& host, CheckedProperties& checked) {
  if (!has_intact_files(host.disk)) {
    return checked.skip("whole_snapshot", SkipReason::damaged_disk);
  }
  checked.note("whole_snapshot");
  const bitcask::Manifest& manifest = full_node(host).store().durable_manifest();
  const std::string defect = snapshot_defect(manifest, host.disk);
  if (defect.empty()) return std::nullopt;
  return violation_of("whole_snapshot",
                      fmt::format("node {} has taken a snapshot up to entry {}, but {}",
                                  host.id.value, manifest.snapshot.value, defect));
}

}  // namespace snowflk::sim

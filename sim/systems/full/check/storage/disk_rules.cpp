#include "sim/systems/full/check/storage/disk_rules.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/checkers/raft/persistent_state.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {

Finding check_disk_rules(const Host& host, const node::Effects& effects,
                         CheckedProperties& checked) {
  if (has_event<node::SnapshotTaken>(effects.events)) {
    if (Finding finding = check_snapshot_complete(host, checked)) return finding;
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    for (const auto check : {check_metadata_write_order, check_repair_write}) {
      if (Finding finding = check(host, op, checked)) return finding;
    }
  }
  return std::nullopt;
}

namespace {

auto read_meta_slot(const Disk& disk, bitcask::FileId file, u64 slot, u16 format) {
  std::array<std::byte, bitcask::kDiskSectorBytes> bytes{};
  disk.peek(file, slot * bitcask::kMetaSlotBytes, bytes);
  return bitcask::decode_meta(bytes, slot, format);
}

bool has_durable_vote(const Disk& disk, Term term, NodeId candidate) {
  for (u64 slot_number = 0; slot_number < 2 * bitcask::kMetaFiles; ++slot_number) {
    const bitcask::FileId file{bitcask::FileKind::meta, slot_number / 2};
    const auto meta = read_meta_slot(disk, file, slot_number % 2, UINT16_MAX);
    if (!meta || disk.is_unsynced(file, slot_number % 2 * bitcask::kMetaSlotBytes)) continue;
    if (meta->term > term || (meta->term == term && meta->vote == candidate)) return true;
  }
  return false;
}

}  // namespace

Finding check_vote_is_durable(const Host& host, const StepView& view) {
  for (const node::Send& send : view.sends) {
    const auto vote = vote_in_message(send, view.node);
    if (!vote || has_durable_vote(host.disk, vote->first, vote->second)) continue;
    if (!has_intact_files(host.disk)) return std::nullopt;
    return violation_of("vote_once", "node " + text_of(host.id) + " sent its vote of term " +
                                         std::to_string(vote->first.value) + " at " +
                                         text_of(view.at) + ", before it was durable");
  }
  return std::nullopt;
}

Finding check_metadata_write_order(const Host& host, const bitcask::DiskOp& op,
                                   CheckedProperties& checked) {
  const auto* write = std::get_if<bitcask::Write>(&op.action);
  if (write == nullptr || write->file.kind != bitcask::FileKind::meta) return std::nullopt;
  const Disk& disk = host.disk;
  const u64 slot = write->offset / bitcask::kMetaSlotBytes;
  const u64 other_slot = 1 - slot;
  if (!has_intact_files(disk)) return checked.skip("metadata_in_turn", SkipReason::damaged_disk);
  checked.note("metadata_in_turn");
  if (!disk.is_unsynced(write->file, other_slot * bitcask::kMetaSlotBytes)) return std::nullopt;
  const auto new_meta = bitcask::decode_meta(write->bytes, slot, UINT16_MAX);
  const auto previous_meta = read_meta_slot(disk, write->file, other_slot, UINT16_MAX);
  if (!new_meta || !previous_meta || previous_meta->generation + 1 != new_meta->generation) {
    return std::nullopt;
  }
  return violation_of("metadata_in_turn",
                      "node " + text_of(host.id) + " wrote generation " +
                          std::to_string(new_meta->generation) + " to " +
                          bitcask::file_name(write->file) + " before generation " +
                          std::to_string(previous_meta->generation) + " was durable");
}

bool is_too_new_for(const Host& host, u16 version) {
  for (u64 file = 0; file < bitcask::kMetaFiles; ++file) {
    for (u64 slot = 0; slot < 2; ++slot) {
      const auto meta = read_meta_slot(host.disk, {bitcask::FileKind::meta, file}, slot,
                                       node::meta_format_of(version));
      if (!meta && meta.error() == bitcask::HeaderError::newer) return true;
    }
  }
  return false;
}

Finding check_repair_write(const Host& host, const bitcask::DiskOp& op,
                           CheckedProperties& checked) {
  if (full_node(host).store().damage_scan() == nullptr || op.lane != bitcask::Lane::log) {
    return std::nullopt;
  }
  const auto* write = std::get_if<bitcask::Write>(&op.action);
  if (write == nullptr || write->file.kind == bitcask::FileKind::meta) return std::nullopt;
  checked.note("patch_restores");
  std::vector<std::byte> on_disk(write->bytes.size());
  host.disk.peek(write->file, write->offset, on_disk);
  const std::vector<DiskDamage> damages = host.disk.damages();
  for (u64 at = 0; at < on_disk.size(); ++at) {
    if (on_disk[at] == write->bytes[at] || on_disk[at] == std::byte{0}) {
      continue;  // A torn write leaves zeros.
    }
    const u64 offset = write->offset + at;
    const auto covers_offset = [&](const DiskDamage& damage) {
      const bool alters_bytes = damage.kind == DamageKind::flipped_bit ||
                                damage.kind == DamageKind::garbage ||
                                damage.kind == DamageKind::range;
      return alters_bytes && damage.file == write->file && damage.offset <= offset &&
             offset < damage.offset + damage.bytes;
    };
    if (std::ranges::any_of(damages, covers_offset)) continue;
    return violation_of("patch_restores", "a repair of node " + text_of(host.id) +
                                              " changed byte " + std::to_string(offset) + " of " +
                                              bitcask::file_name(write->file) +
                                              ", which was intact");
  }
  return std::nullopt;
}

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

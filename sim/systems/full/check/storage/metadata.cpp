#include "sim/systems/full/check/storage/metadata.hpp"

#include <array>
#include <vector>

#include "core/node/membership/member_directories.hpp"
#include "sim/check/raft/persistent_state.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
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

}  // namespace snowflk::sim

#include "sim/systems/full/node/store_files.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/testing/image.hpp"
#include "core/raft/messages.hpp"
#include "sim/base/text/raft_text.hpp"
#include "sim/systems/raft/node_options.hpp"

namespace snowflk::sim {

std::optional<u64> vote_slot(const Disk& disk) {
  bitcask::MetaSlots slots;
  for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
    bitcask::read_meta_file(disk.bytes_without_faults({bitcask::FileKind::meta, number}), number,
                            slots);
  }
  const auto choice = bitcask::choose_meta(slots);
  if (choice.kind != bitcask::MetaChoice::Kind::found || !choice.proven) return std::nullopt;
  if (choice.meta.vote.nobody()) return std::nullopt;
  return bitcask::meta_slot_offset(choice.meta.generation);
}

std::optional<bitcask::LogEndRecord> recorded_log_end(const Disk& disk, u64 directory,
                                                      CrashKind crash) {
  const bool loses_power = crash == CrashKind::machine;
  if (loses_power && !disk.has_durable_name(bitcask::kLogEndFile)) return std::nullopt;
  std::vector<std::byte> bytes(bitcask::kLogEndBytes);
  disk.peek(bitcask::kLogEndFile, 0, bytes);
  bitcask::LogEndSlots found = bitcask::decode_log_end(bytes, directory);
  for (std::size_t slot = 0; slot < bitcask::kLogEndSlots; ++slot) {
    if (loses_power && disk.is_unsynced(bitcask::kLogEndFile, slot * bitcask::kLogEndSlotBytes)) {
      found.slots[slot].reset();
    }
  }
  return found.newest();
}

// Assumes that the LOG_END file is up to date, which the `log_end_recorded` property checks.
bool is_detectable(const Disk& disk, const RangeDamaged& range, u64 directory) {
  if (range.file.kind != bitcask::FileKind::segment) {
    return !disk.is_only_proof_of_lost_tail(range.file);
  }
  if (range.fault == RangeFault::truncated) return true;  // The segment header stores the size.
  const auto end = recorded_log_end(disk, directory);
  return end && std::pair{range.file.number, range.offset} <= std::pair{end->segment, end->offset};
}

std::optional<SectorFaultInjected> inject_bad_metadata_sector(Disk& disk, Prng& prng) {
  const bitcask::FileId file{bitcask::FileKind::meta, prng.below(bitcask::kMetaFiles)};
  const u64 slot = prng.below(bitcask::kMetaBytes / bitcask::kMetaSlotBytes);
  // Only the first sector of a metadata slot holds data, but a read may cover the other sectors
  // too.
  const bool hits_first_sector = prng.chance({1, 2});
  const auto sector = static_cast<u8>(hits_first_sector ? 1U : 1U << prng.below(kSectorsPerPage));
  return disk.inject_sector_fault_at(SectorFaultKind::bad_sector, file,
                                     slot * bitcask::kMetaSlotBytes, sector, false);
}

std::optional<FileLost> lose_directory_id_file(Disk& disk, Prng& prng) {
  const bitcask::FileId file{bitcask::FileKind::ids, prng.below(bitcask::kIdsFiles)};
  if (disk.has_lost_file() || !disk.lose_file(file)) return std::nullopt;
  return FileLost{.file = file};
}

namespace {

using bitcask::FileId;
using bitcask::FileKind;

std::vector<bitcask::FoundFile> files_of_kind(const Disk& disk, FileKind kind) {
  std::vector<bitcask::FoundFile> files;
  disk.list(files);
  std::erase_if(files, [&](const auto& listed) { return listed.file.kind != kind; });
  return files;
}

std::vector<std::byte> read_entire_file(const Disk& disk, FileId file) {
  for (const auto& [other, size] : files_of_kind(disk, file.kind)) {
    if (other == file) return disk.bytes_at(file, 0, size);
  }
  return {};
}

/// Picks an offset near a change in byte value, to avoid the padding that fills most of a file.
u64 random_non_padding_offset(Bytes bytes, Prng& prng) {
  const Bytes rest = bytes.subspan(prng.below(bytes.size()) >> prng.below(4));
  const auto found = std::ranges::adjacent_find(rest, std::ranges::not_equal_to{});
  const u64 change_offset = found == rest.end() ? 0 : static_cast<u64>(&*found - bytes.data());
  return std::min<u64>(change_offset + prng.below(128), bytes.size() - 1);
}

}  // namespace

FileId pick_random_file(const Disk& disk, Prng& prng) {
  for (;;) {
    const auto kind = static_cast<FileKind>(prng.below(static_cast<u64>(FileKind::hint_copy) + 1));
    const auto files = files_of_kind(disk, kind);
    if (!files.empty()) return files[prng.below(files.size())].file;
  }
}

std::optional<FileId> redundant_copy_of(const Disk& disk, FileId file) {
  FileId copy = file;
  if (file.kind == FileKind::meta || file.kind == FileKind::ids) copy.number = 1 - file.number;
  if (file.kind == FileKind::hint) copy.kind = FileKind::hint_copy;
  if (file.kind == FileKind::hint_copy) copy.kind = FileKind::hint;
  if (copy == file || read_entire_file(disk, copy) != read_entire_file(disk, file)) {
    return std::nullopt;
  }
  return copy;
}

std::string damage_file(FileId file, Prng& prng, Disk& disk) {
  const std::string name = bitcask::file_name(file);
  std::vector<std::byte> bytes = read_entire_file(disk, file);
  const u64 damage_choice = prng.below(6);
  if (damage_choice == 0 || bytes.empty()) {
    disk.lose_file(file);
    return name + " is lost";
  }
  const u64 offset = random_non_padding_offset(bytes, prng);
  const auto same_kind_files = files_of_kind(disk, file.kind);
  const FileId other = same_kind_files[prng.below(same_kind_files.size())].file;
  std::string description;
  if (damage_choice == 1) {
    bytes.resize(prng.chance({1, 2}) ? offset : offset / kPageBytes * kPageBytes);
    description = fmt::format("is truncated to {} bytes", bytes.size());
  } else if (damage_choice == 2 && other != file) {
    bytes = read_entire_file(disk, other);
    description = "is overwritten with the contents of " + bitcask::file_name(other);
  } else if (damage_choice == 3 && file.kind != FileKind::segment) {
    // Excludes segments: a zeroed log tail looks as if it was never written
    // (docs/build-on/FORMAT.md).
    std::ranges::fill(MutableBytes{bytes}.subspan(offset), std::byte{0});
    description = fmt::format("is zeroed from byte {} on", offset);
  } else {
    bytes[offset] ^= std::byte{1} << prng.below(8);
    description = fmt::format("has a flipped bit in byte {}", offset);
  }
  disk.lose_file(file);
  disk.put(file, bytes);
  return name + ' ' + description;
}

void preload_directory(NodeId node, const StartingLog& start, const WorldOptions& options,
                       Disk& disk) {
  std::vector<std::vector<std::byte>> payloads(start.entry_terms.size());
  std::vector<bitcask::ImageEntry> entries;
  for (std::size_t i = 0; i < payloads.size(); ++i) {
    if (const auto text = start.members.find(i + 1); text != start.members.end()) {
      parse_configuration(text->second, initial_member_count(options)).value().encode(payloads[i]);
      entries.push_back({.term = start.entry_terms[i],
                         .kind = static_cast<u8>(raft::EntryKind::configuration),
                         .time = {},
                         .payload = payloads[i]});
      continue;
    }
    payloads[i] = preloaded_entry_payload(LogIndex{i + 1});
    entries.push_back(bitcask::ImageEntry{.term = start.entry_terms[i],
                                          .kind = static_cast<u8>(raft::EntryKind::command),
                                          .time = {},
                                          .payload = payloads[i]});
  }
  bitcask::StoreOptions store;
  store.cluster = ClusterId{kSimulatedClusterId};
  store.node = node;
  store.members = initial_members(options);
  store.segment_bytes = options.node.segment_bytes;
  store.batch_bytes_max = options.node.batch_bytes_max;
  store.cache_bytes = options.node.value_cache_bytes;
  store.bootstrap = true;
  store.first_format = node::meta_format_of(lowest_initial_version(options));
  store.segment_per_entry = options.node.compacts_on_request;
  const bitcask::ImageLog log{.term = start.term,
                              .vote = start.voted_for,
                              .commit = start.commit_index,
                              .entries = entries};
  for (const bitcask::ImageFile& file : bitcask::make_image(store, log)) {
    disk.put(file.file, file.bytes);
  }
}

}  // namespace snowflk::sim

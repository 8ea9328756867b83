#include "sim/systems/full/check/storage/file_damage.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

namespace snowflk::sim {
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

}  // namespace snowflk::sim

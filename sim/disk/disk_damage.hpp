// The damage to durable bytes of a disk. It may excuse a node from taking part.
#pragma once

#include <string_view>

#include "core/base/state.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::sim {

enum class DamageKind : u8 {
  turned_bit,
  garbage,  // a sector that a power cut left neither old nor new
  bad_sector,
  stale_read,
  stale_once,
  misdirected_read,
  misdirected_write,
  lost_file,
  wiped,        // all files
  rolled_back,  // likewise
  dropped,      // by the node itself, for room; the check drop_leaves_majority judges that
  range,        // zeroed, stale or cut off
};
constexpr std::string_view phrase_of(DamageKind kind) {
  switch (kind) {
    case DamageKind::turned_bit: return "a flipped bit";
    case DamageKind::garbage: return "a power cut left garbage";
    case DamageKind::bad_sector: return "a bad sector";
    case DamageKind::stale_read: return "reads as before its last write";
    case DamageKind::stale_once: return "reads once as before its last write";
    case DamageKind::misdirected_read: return "reads as another place";
    case DamageKind::misdirected_write: return "was hit by a misdirected write";
    case DamageKind::lost_file: return "the file is lost";
    case DamageKind::wiped: return "all files are gone";
    case DamageKind::rolled_back: return "all files are an older copy";
    case DamageKind::dropped: return "the node has dropped its data for room";
    case DamageKind::range: return "a range is zeroed, stale or cut off";
  }
  return "";
}

/// Whether the file holds votes or ids, which no peer can repair.
constexpr bool is_metadata(bitcask::FileId file) {
  return file.kind == bitcask::FileKind::meta || file.kind == bitcask::FileKind::ids;
}

/// `bytes` bytes of a file from `offset` on; both are 0 for a lost file and a wiped disk.
struct DiskDamage {
  DamageKind kind = DamageKind::turned_bit;
  bitcask::FileId file;  // by its present name
  u64 offset = 0;
  u64 bytes = 0;
  SNOWFLK_STATE(kind, file, offset, bytes);
  friend constexpr bool operator==(const DiskDamage&, const DiskDamage&) = default;
};

}  // namespace snowflk::sim

// Records of injected disk corruption. Checkers use them to decide whether a node is justified in
// refusing to run.
#pragma once

#include <string_view>

#include "core/base/state.hpp"
#include "core/io/disk.hpp"

namespace snowflk::sim {

enum class DamageKind : u8 {
  flipped_bit,
  garbage,  // a sector garbled by a power loss
  bad_sector,
  stale_read,
  stale_once,
  misdirected_read,
  misdirected_write,
  lost_file,
  wiped,        // all files removed
  rolled_back,  // all files replaced by an older copy
  dropped,      // deleted by the node to free space; checked by drop_leaves_majority
  range,        // a byte range that is zeroed, stale or truncated
};
constexpr std::string_view fault_phrase(DamageKind kind) {
  switch (kind) {
    case DamageKind::flipped_bit: return "a flipped bit";
    case DamageKind::garbage: return "a sector was garbled by a power loss";
    case DamageKind::bad_sector: return "a bad sector";
    case DamageKind::stale_read: return "reads return stale data";
    case DamageKind::stale_once: return "one read returns stale data";
    case DamageKind::misdirected_read: return "reads return data from the wrong disk page";
    case DamageKind::misdirected_write: return "corrupted by a misdirected write";
    case DamageKind::lost_file: return "the file is lost";
    case DamageKind::wiped: return "the data directory was wiped";
    case DamageKind::rolled_back: return "the data directory was rolled back to an older copy";
    case DamageKind::dropped: return "the node deleted its data to free disk space";
    case DamageKind::range: return "a byte range was zeroed, made stale or truncated";
  }
  return "";
}

/// Whether the file holds votes or ids, which no peer can repair.
constexpr bool is_metadata(bitcask::FileId file) {
  return file.kind == bitcask::FileKind::meta || file.kind == bitcask::FileKind::ids;
}

/// A corrupted byte range. `offset` and `bytes` are 0 for a lost file or a wiped disk.
struct DiskDamage {
  DamageKind kind = DamageKind::flipped_bit;
  bitcask::FileId file;  // the file's current name
  u64 offset = 0;
  u64 bytes = 0;
  SNOWFLK_STATE(kind, file, offset, bytes);
  friend constexpr bool operator==(const DiskDamage&, const DiskDamage&) = default;
};

}  // namespace snowflk::sim

// The damage to durable bytes of a disk. It may excuse a node from taking part.
#pragma once

#include <string_view>

#include "core/base/state.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::sim {

enum class HarmKind : u8 {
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
};
constexpr std::string_view phrase_of(HarmKind kind) {
  switch (kind) {
    case HarmKind::turned_bit: return "a flipped bit";
    case HarmKind::garbage: return "a power cut left garbage";
    case HarmKind::bad_sector: return "a bad sector";
    case HarmKind::stale_read: return "reads as before its last write";
    case HarmKind::stale_once: return "reads once as before its last write";
    case HarmKind::misdirected_read: return "reads as another place";
    case HarmKind::misdirected_write: return "was hit by a misdirected write";
    case HarmKind::lost_file: return "the file is lost";
    case HarmKind::wiped: return "all files are gone";
    case HarmKind::rolled_back: return "all files are an older copy";
    case HarmKind::dropped: return "the node has dropped its data for room";
  }
  return "";
}

/// `bytes` bytes of a file from `offset` on; both are 0 for a lost file and a wiped disk.
struct Harm {
  HarmKind kind = HarmKind::turned_bit;
  bitcask::FileId file;  // by its present name
  u64 offset = 0;
  u64 bytes = 0;
  SNOWFLK_STATE(kind, file, offset, bytes);
  friend constexpr bool operator==(const Harm&, const Harm&) = default;
};

}  // namespace snowflk::sim

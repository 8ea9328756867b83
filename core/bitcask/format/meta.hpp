// The metadata: Raft's hard state and a pointer to the current manifest. It is mirrored in two
// files with two slots each.
//
// Generation g is written to slot g % 2 of both files, which leaves g - 1 intact in the other slot.
// Only one generation is in flight at a time. Recovery uses the highest valid one.
//
//   meta.N = slot[2]                    8192 bytes
//   slot   = envelope "FMET" |          version N - 3 once protocol version N is active, else 0
//     16  generation u64     1, 2, 3 …
//     24  cluster u64
//     32  term u64           currentTerm
//     40  incarnation u64    number of times that the directory has been opened
//     48  manifest u64       the generation of the valid manifest
//     56  node u32
//     60  vote u32           votedFor; 0: none
//     64  manifest_crc u32   CRC32C of that manifest's bytes
//     68  flags u32          1: the directory has an id
//     72  zeros to 4096
#pragma once

#include <array>
#include <expected>
#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kMetaSlotBytes = kBlockBytes;
inline constexpr u64 kMetaBytes = 2 * kMetaSlotBytes;
inline constexpr u64 kMetaFiles = 2;

/// The newest metadata format version that this program supports. Any release can read format 0;
/// each later format corresponds to a protocol version (core/node/membership/versions.hpp).
inline constexpr u16 kMetaFormat = 4;

struct Meta {
  u64 generation = 0;  // incremented by each update, from 1
  Identity identity{};
  Term term{};
  NodeId vote{};
  Incarnation incarnation{};
  u64 manifest = 0;      // the generation of the current manifest
  u32 manifest_crc = 0;  // CRC of the current manifest
  bool has_ids = false;  // the directory has an id (directory_ids.hpp)
  u16 format = 0;        // format version; older programs reject the directory
  SNOWFLK_STATE(generation, identity, term, vote, incarnation, manifest, manifest_crc, has_ids,
                format);
  friend constexpr bool operator==(const Meta&, const Meta&) = default;
};

[[nodiscard]] constexpr u64 meta_slot_offset(u64 generation) {
  return (generation % 2) * kMetaSlotBytes;
}

/// REQUIRES: slot.size() == kMetaSlotBytes; meta.generation > 0.
void encode_meta(const Meta& meta, MutableBytes slot);
/// Decodes one slot from untrusted bytes. A generation that does not match the slot's `parity` is
/// treated as corrupt. `newest` is the newest format version to accept.
std::expected<Meta, HeaderError> decode_meta(Bytes slot, u64 parity, u16 newest = kMetaFormat);

/// The content of the two files: [file][slot].
struct MetaSlots {
  std::array<std::array<std::expected<Meta, HeaderError>, 2>, kMetaFiles> slots;
};
/// Decodes both slots of metadata file number `file`. `bytes` may be short or empty.
void read_meta_file(Bytes bytes, u64 file, MetaSlots& out, u16 newest = kMetaFormat);

struct MetaChoice {
  enum class Kind : u8 {
    found,
    blank,     // never written: all slots are zero or missing
    damaged,   // some slot was written, but none is valid
    newer,     // written by a newer release
    conflict,  // two valid slots of one generation differ
  };
  Kind kind = Kind::blank;
  Meta meta;  // the newest generation, if `kind` is found or conflict
  /// True if no later generation can have become durable, because in at least one file the slot
  /// that it would occupy still holds the previous generation. If false, a later term and vote may
  /// have been lost.
  bool proven = false;
};
MetaChoice choose_meta(const MetaSlots& slots);

/// Whether `file` alone would suffice if its mirror were lost. It may be one generation behind
/// `newest`, as after a crash.
bool is_usable_without_mirror(const MetaSlots& slots, u64 file, u64 newest);

}  // namespace snowflk::bitcask

// Metadata: the hard state and the name of the current manifest, in two equal files with two slots
// each.
//
// Generation g goes into the slot of its parity in both files, so g - 1 stays intact in the other
// slot of both. One generation is in flight at a time. At start the highest valid one wins.
//
//   meta.N = slot[2]                    8192 bytes
//   slot   = envelope "FMET" |          version N - 3 once the log has begun minor N, else 0
//     16  generation u64     1, 2, 3 …
//     24  cluster u64
//     32  term u64           currentTerm
//     40  incarnation u64    how often a node was started on the directory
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

/// The newest format of this program. Format 0 is that of directories whose log any version can
/// read; later ones came with the versions that core/node/membership/versions.hpp tells apart.
inline constexpr u16 kMetaFormat = 3;

struct Meta {
  u64 generation = 0;  // 1, 2, 3 …
  Identity identity{};
  Term term{};
  NodeId vote{};
  Incarnation incarnation{};
  u64 manifest = 0;      // the generation of the current manifest
  u32 manifest_crc = 0;  // of its bytes
  bool has_ids = false;  // the directory was made with an id, or has got one (directory_ids.hpp)
  u16 format = 0;        // programs that know only earlier ones refuse the directory
  SNOWFLK_STATE(generation, identity, term, vote, incarnation, manifest, manifest_crc, has_ids,
                format);
  friend constexpr bool operator==(const Meta&, const Meta&) = default;
};

[[nodiscard]] constexpr u64 meta_slot_offset(u64 generation) {
  return (generation % 2) * kMetaSlotBytes;
}

/// REQUIRES: slot.size() == kMetaSlotBytes; meta.generation > 0.
void encode_meta(const Meta& meta, MutableBytes slot);
/// Any bytes are allowed. A valid slot in the place of the other parity counts as damaged.
/// `newest`: the newest format that the reader knows.
std::expected<Meta, HeaderFault> decode_meta(Bytes slot, u64 parity, u16 newest = kMetaFormat);

/// The content of the two files: [file][slot].
struct MetaSlots {
  std::array<std::array<std::expected<Meta, HeaderFault>, 2>, kMetaFiles> slots;
};
/// `bytes`: the content of the file, which may be short or empty.
void read_meta_file(Bytes bytes, u64 file, MetaSlots& out, u16 newest = kMetaFormat);

struct MetaChoice {
  enum class Kind : u8 {
    found,
    blank,     // never written: all slots are zero or missing
    damaged,   // something was written, nothing can be read
    newer,     // a later version wrote it
    conflict,  // two valid slots of one generation differ
  };
  Kind kind = Kind::blank;
  Meta meta;  // if found or conflict: the newest
  /// No later generation can have been durable: in some file the slot where it would be is
  /// readable, and holds the one before. Otherwise the term and vote of a later generation may be
  /// lost.
  bool proven = false;
};
MetaChoice choose_meta(const MetaSlots& slots);

/// Whether `file` would be enough if the other one were lost. A crash may have left it one
/// generation behind `newest`.
bool is_sound(const MetaSlots& slots, u64 file, u64 newest);

}  // namespace snowflk::bitcask

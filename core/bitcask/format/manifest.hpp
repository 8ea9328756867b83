// The manifest: which files count, and the last entry of the snapshot in them. Each change
// writes a whole new one, under a new number. It takes effect once the metadata names it.
//
//   manifest = envelope "FMAN" |         version 1 if there is a snapshot, else 0
//     16  generation u64
//     24  cluster u64
//     32  node u32
//     36  count u32
//     40  snapshot_index u64   the last entry that the snapshot includes; 0: there is none
//     48  merged u32           how many merged files
//     52  hints u32            how many hints
//     56  keys u32             of the snapshot; 0: none, or not known
//     60  key_bytes u32        their mean size in the keydir
//     64  members u32          at most 64
//     68  reserved u32         0
//     72  member[members] u32  the founders, ascending; then zeros to a multiple of 8
//         row[count]
//         start file[merged] file[hints]      only in version 1
//
//   row =
//      0  segment u64      ascending; 1 to 2^27 - 1; never used twice
//      8  incarnation u64  never falling
//     16  base_index u64   the last index of the log when the segment was made
//     24  flags u32        1: doomed. Its content is void, and its file is being removed
//                          2: compacted. Its entries have left the log; its records still count
//     28  reserved u32     0
//
//   start =                where the log begins
//      0  incarnation u64  of the first batch that is left; 0: nothing has left the log
//      8  sequence u64     of the batch before it
//     16  chain u64        after the batch before it
//     24  last_index u64   of the log before it; at most snapshot_index
//     32  witnessed_incarnation u64   a batch that was durable when the snapshot was listed
//     40  witnessed_sequence u64
//
//   file = number u64 | bytes u64             segments, merged files and hints share one counter
#pragma once

#include <expected>
#include <vector>

#include <algorithm>
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

struct ManifestSegment {
  u64 segment = 0;
  Incarnation incarnation;
  u64 base_index = 0;      // the log's last index when the segment was made
  bool doomed = false;     // nothing in it counts; its removal may not be durable yet
  bool compacted = false;  // its entries are no part of the log any more; its records still count
  u64 bytes = 0;           // of the file. Not written: the directory tells it
  SNOWFLK_STATE(segment, incarnation, base_index, doomed, compacted, bytes);
  friend bool operator==(const ManifestSegment&, const ManifestSegment&) = default;
};

/// A file that is neither log nor metadata.
struct ManifestFile {
  u64 number = 0;
  u64 bytes = 0;
  SNOWFLK_STATE(number, bytes);
  friend bool operator==(const ManifestFile&, const ManifestFile&) = default;
};

/// A batch, by its identity. (0, 0): none.
struct BatchId {
  Incarnation incarnation{};
  u64 sequence = 0;
  SNOWFLK_STATE(incarnation, sequence);
  friend constexpr auto operator<=>(const BatchId&, const BatchId&) = default;
};

/// What came before the first batch of the log that is left.
struct LogStart {
  Incarnation incarnation{};  // of that first batch; 0: nothing was compacted
  u64 sequence = 0;           // of the batch before it; 0: it is the first of its incarnation
  u64 chain = 0;              // after the batch before it
  LogIndex last_index{};      // of the log before it
  SNOWFLK_STATE(incarnation, sequence, chain, last_index);
  friend bool operator==(const LogStart&, const LogStart&) = default;
};

/// The keys of a snapshot.
struct KeyCount {
  u32 keys = 0;  // 0: none, or not known
  u32 mean_bytes = 0;
  SNOWFLK_STATE(keys, mean_bytes);
};

struct Manifest {
  /// A decoded manifest with more is refused.
  static constexpr u64 kMembersMax = 64;

  u64 generation = 0;
  Identity identity;
  /// The members of the cluster when the directory was made, ascending. With other members, a
  /// majority might not overlap the earlier ones.
  std::vector<NodeId> members;
  std::vector<ManifestSegment> segments;  // ascending by segment; incarnations never fall

  /// The state after this entry is in the hints and in the records that they name; 0: there is no
  /// snapshot.
  LogIndex snapshot{};
  LogStart start{};
  BatchId witnessed{};  // durable when the snapshot was listed, as all batches before it
  std::vector<ManifestFile> merged{};  // ascending by number
  std::vector<ManifestFile> hints{};   // in the order in which they must be read
  KeyCount key_count{};
  SNOWFLK_STATE(generation, identity, members, segments, snapshot, start, witnessed, merged, hints,
                key_count);

  [[nodiscard]] bool lists(const ManifestFile& hint) const {
    return std::ranges::find(hints, hint) != hints.end();
  }
};

/// Replaces `out` by the manifest's bytes.
void encode_manifest(const Manifest& manifest, std::vector<std::byte>& out);
/// Any bytes are allowed.
std::expected<Manifest, HeaderFault> decode_manifest(Bytes bytes);
/// The checksum of a manifest's bytes, which the metadata stores.
u32 manifest_crc(Bytes bytes);

}  // namespace snowflk::bitcask

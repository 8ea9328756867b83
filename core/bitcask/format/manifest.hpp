// The manifest: which files count, and the last entry of the snapshot in them. Each change
// writes a whole new one, under a new number. It takes effect once the metadata names it.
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

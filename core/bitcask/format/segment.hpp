// Format of a segment header: the owning node, the segment's number and size, and a checksum salt.
//
// There are two equal copies, a block each. Both are durable before a manifest lists the segment.
//
//   segment = header header batch* zeros          the two headers are equal, a block each
//
//   header = envelope "FSEG" |
//     16  cluster u64
//     24  segment u64
//     32  incarnation u64
//     40  bytes u64        of the file; a multiple of 4096 in [64 KiB, 1 GiB]
//     48  node u32
//     52  unit u16         512
//     54  block u16        4096
//     56  salt u64
//     64  zeros to 4096
//
//   seed = CRC32C of salt u64 | cluster u64 | segment u64 | incarnation u64 | node u32
#pragma once

#include <expected>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

/// The cluster and node that own a data directory.
struct Identity {
  ClusterId cluster;
  NodeId node;
  SNOWFLK_STATE(cluster, node);
  friend constexpr bool operator==(const Identity&, const Identity&) = default;
};

struct SegmentHeader {
  Identity identity;
  u64 segment = 0;  // segment number; never reused within a directory
  Incarnation incarnation;
  u64 bytes = 0;  // file size
  u64 salt = 0;   // secret, so that clients cannot forge a batch inside a value
  SNOWFLK_STATE(identity, segment, incarnation, bytes, salt);
  friend constexpr bool operator==(const SegmentHeader&, const SegmentHeader&) = default;
};

/// Why the header of a file in the directory cannot be used.
SNOWFLK_ENUM(HeaderError,
             blank,    // all zero
             damaged,  // the checksum or a field is wrong
             newer     // written by a later version of this program
);

/// REQUIRES: out.size() == kSegmentHeaderBytes.
void encode_segment_header(const SegmentHeader& header, MutableBytes out);
/// A decoded segment header, and how many of its two copies are intact.
struct DecodedSegmentHeader {
  SegmentHeader header;
  unsigned copies = 0;
};
std::expected<DecodedSegmentHeader, HeaderError> decode_segment_header(Bytes bytes);

/// Returns the CRC seed for the segment's batches. It makes a batch from another segment or
/// directory fail verification here.
[[nodiscard]] u32 segment_seed(const SegmentHeader& header);

/// Returns the header reassigned to another node or cluster. The salt is adjusted to preserve the
/// CRC seed, so the segment's batches need no rewriting.
[[nodiscard]] SegmentHeader with_owner(const SegmentHeader& header, const Identity& owner);

}  // namespace snowflk::bitcask

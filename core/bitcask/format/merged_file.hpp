// A merged file: records that a merge has copied, one after the other.
//
//   merged file = header record* zeros        the header has a block
//
//   header = envelope "FMRG" | cluster u64 | number u64 | node u32
//
// The checksum of a record is masked with its place, as in a segment (record.hpp). A start does not
// read the file: the hints name each record in it that counts.
#pragma once

#include <expected>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kMergedHeaderBytes = kBlockBytes;

struct MergedHeader {
  Identity identity;
  u64 number = 0;  // of the file
  friend constexpr bool operator==(const MergedHeader&, const MergedHeader&) = default;
};

/// Appends kMergedHeaderBytes to `out`.
void encode_merged_header(const MergedHeader& header, std::vector<std::byte>& out);
/// Any bytes are allowed.
std::expected<MergedHeader, HeaderFault> decode_merged_header(Bytes bytes);

}  // namespace snowflk::bitcask

// Format of a merged file: the live records copied by a merge, back to back.
//
//   merged file = header record* zeros        the header takes one block
//
//   header = envelope "FMRG" | cluster u64 | number u64 | node u32
//
// As in a segment, each record's checksum is masked with its location (record.hpp). Recovery does
// not read merged files, because the hint files locate every live record in them.
#pragma once

#include <expected>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kMergedHeaderBytes = kBlockBytes;

struct MergedHeader {
  Identity identity;
  u64 number = 0;  // file number
  friend constexpr bool operator==(const MergedHeader&, const MergedHeader&) = default;
};

/// Appends the encoded header, `kMergedHeaderBytes` long, to `out`.
void encode_merged_header(const MergedHeader& header, std::vector<std::byte>& out);
/// Decodes and validates a merged file's header. Safe on arbitrary input.
std::expected<MergedHeader, HeaderError> decode_merged_header(Bytes bytes);

}  // namespace snowflk::bitcask

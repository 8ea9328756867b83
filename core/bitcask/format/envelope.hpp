// The common prefix of all small structures on disk: magic, checksum, version, length.
//
//   envelope =
//      0  magic u32
//      4  crc u32       CRC32C of the bytes after it, up to `length`
//      8  version u16   0, unless the structure says otherwise
//     10  reserved u16  0
//     12  length u32    of the structure, envelope included
//     16  fields
//
// This prefix never changes, so an old release can tell a newer format from a corrupt file.
#pragma once

#include <expected>

#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kEnvelopeBytes = 16;

/// Writes the prefix of a structure of `bytes.size()` bytes, prefix included, whose fields are
/// already in place. REQUIRES: bytes.size() >= kEnvelopeBytes.
void seal_envelope(u32 magic, MutableBytes bytes, u16 version = kFormatVersion);
/// Returns the structure at the start of `bytes`, including the prefix. Fails if it is blank or
/// corrupt, or if its version exceeds `max_version`.
std::expected<Bytes, HeaderError> open_envelope(u32 magic, Bytes bytes,
                                                u16 max_version = kFormatVersion);
/// The version of a structure that open_envelope() has returned.
u16 envelope_version(Bytes envelope);

}  // namespace snowflk::bitcask

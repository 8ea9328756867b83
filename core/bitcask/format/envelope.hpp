// The common prefix of all small structures on disk: magic, checksum, version, length.
//
//   magic u32 | crc32c u32 (of all that follows) | version u16 | reserved u16 | length u32 | fields
//
// This prefix is the same in every version, so that a newer file is recognised as newer.
#pragma once

#include <expected>

#include "core/base/types.hpp"
#include "core/bitcask/format/segment.hpp"

namespace snowflk::bitcask {

inline constexpr u64 kEnvelopeBytes = 16;

/// Writes the prefix of a structure of `bytes.size()` bytes, prefix included, whose fields are
/// already in place. REQUIRES: bytes.size() >= kEnvelopeBytes.
void seal_envelope(u32 magic, MutableBytes bytes, u16 version = kFormatVersion);
/// The structure at the start of `bytes`, prefix included, if its checksum is right and its version
/// at most `newest`.
std::expected<Bytes, HeaderFault> open_envelope(u32 magic, Bytes bytes,
                                                u16 newest = kFormatVersion);
/// The version of a structure that open_envelope() has returned.
u16 envelope_version(Bytes opened);

}  // namespace snowflk::bitcask

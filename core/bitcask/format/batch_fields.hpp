// The offsets of the fields in a batch's header. Written by batch.cpp, read by batch_decode.cpp.
#pragma once

#include "core/bitcask/format/batch.hpp"

namespace snowflk::bitcask::field {

inline constexpr u32 kMagic = 0x54414246;  // "FBAT"

inline constexpr u64 kMagicOffset = 0;
inline constexpr u64 kCrcOffset = 4;
inline constexpr u64 kSequenceOffset = 8;
inline constexpr u64 kDurableUptoOffset = 16;
inline constexpr u64 kFirstIndexOffset = 24;
inline constexpr u64 kTermOffset = 32;
inline constexpr u64 kCommitOffset = 40;
inline constexpr u64 kTruncFromOffset = 48;
inline constexpr u64 kChainOffset = 56;
inline constexpr u64 kRetainedIncarnationOffset = 64;
inline constexpr u64 kRetainedSequenceOffset = 72;
inline constexpr u64 kSegmentLowOffset = 80;
inline constexpr u64 kVoteOffset = 84;
inline constexpr u64 kEntryCountOffset = 88;
inline constexpr u64 kDerivedCountOffset = 92;
inline constexpr u64 kPayloadBytesOffset = 96;
inline constexpr u64 kDerivedBytesOffset = 100;
inline constexpr u64 kBlockCountOffset = 104;
inline constexpr u64 kFlagsOffset = 108;
inline constexpr u64 kReservedOffset = 110;
static_assert(kReservedOffset + 2 == kBatchHeaderBytes);

/// The header CRC covers the sector from this offset to its end.
inline constexpr u64 kCrcCoverageOffset = 8;

}  // namespace snowflk::bitcask::field

// Size limits for peer frames and client requests. See docs/build-on/FORMAT.md, "Wire".
#pragma once

#include "core/base/types.hpp"

namespace snowflk::wire {

inline constexpr u32 kFrameBytesMax = 8U << 20;  // header and body
inline constexpr u32 kEntriesPerMessageMax = 4096;
inline constexpr u32 kEntryBytesMax = 4U << 20;  // the payload of one entry
/// The largest index or term accepted in a frame. The limit rules out overflow.
inline constexpr u64 kCountMax = 1ULL << 62;

// RESP. The first four limits match Redis 6.2 (networking.c), whose bulk strings may reach 512 MiB.
inline constexpr u32 kInlineBytesMax = 64U << 10;  // one line: an inline command or a length prefix
inline constexpr u32 kArgumentsMax = 1U << 20;
inline constexpr u32 kUnauthenticatedArgumentsMax = 10;
inline constexpr u32 kUnauthenticatedBulkBytesMax = 16U << 10;
inline constexpr u32 kBulkBytesMax = 8U << 20;
inline constexpr u32 kRequestBytesMax = 32U << 20;  // one whole request, as it was sent
inline constexpr u32 kReplyDepthMax = 16;           // maximum array nesting in a parsed reply

static_assert(kBulkBytesMax < kRequestBytesMax);
static_assert(kInlineBytesMax < kRequestBytesMax);

}  // namespace snowflk::wire
